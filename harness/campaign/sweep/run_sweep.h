// Executes a sweep outside a campaign. Then it repeats each kind of failure in real time, writes sweep.html, and prints
// the result. Main thread only.

#pragma once

#include <chrono>
#include <optional>

#include "harness/batch/run_batch.h"
#include "harness/campaign/sweep/sweep.h"

namespace ordeal::harness {

struct SweepLimits {
  BatchOptions batch{};
  std::optional<std::chrono::steady_clock::time_point> deadline{};  // also of the repetitions in real time
  bool keeps_going = false;                                         // after a failure
};

ExitCode run_sweep(const SweepSubject& subject, const SweepOptions& options,
                   const SweepLimits& limits);  // throws ConfigError

}  // namespace ordeal::harness
