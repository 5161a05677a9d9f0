// Enforces a memory limit on work that does not measure its own memory. Has its own thread; one owner.

#pragma once

#include <cstddef>
#include <functional>
#include <thread>

namespace ordeal::harness {

// Until the returned thread is destroyed, it samples `in_use`. If that is above `limit`, it calls `exceeded` once,
// which must end the process because the work continues meanwhile.
[[nodiscard]] std::jthread guard_memory(std::function<std::size_t()> in_use, std::size_t limit,
                                        std::function<void()> exceeded);

}  // namespace ordeal::harness
