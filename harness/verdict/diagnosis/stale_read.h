// Which cause a stale read points to, by the role that its node reported before and after it. Pure; any thread.

#pragma once

#include <chrono>
#include <optional>
#include <string>

#include "harness/verdict/diagnosis/cause.h"
#include "harness/verdict/diagnosis/clues.h"

namespace ordeal::harness {

struct StaleRead {
  std::string node;  // that served it
  std::chrono::nanoseconds called{0};
  std::string acknowledged_by{};  // the node that acknowledged the newer value; empty: unknown
};

// nullopt: the facts fit no cause, or the newer value was lost, so that the read is not to blame.
std::optional<Guess> guess_from_read(const StaleRead& read, const Clues& clues);

}  // namespace ordeal::harness
