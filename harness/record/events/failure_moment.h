// A moment at which a failure showed. Plain values; any thread.

#pragma once

#include <chrono>
#include <string>

namespace ordeal::harness {

struct FailureMoment {
  std::chrono::nanoseconds time{0};
  std::string text{};  // empty: an operation or an exit, which reports describe themselves
};

}  // namespace ordeal::harness
