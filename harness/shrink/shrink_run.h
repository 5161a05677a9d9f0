// Shrinks a run that failed, by playing smaller plans (smaller_plan.h) and scenarios (fewer_steps.h). Only for the main
// thread, since it starts child processes.

#pragma once

#include <chrono>
#include <filesystem>
#include <functional>
#include <optional>
#include <string>

#include "harness/campaign/rate.h"
#include "harness/campaign/recorded_run.h"

namespace ordeal::harness {

struct ShrinkOptions {
  std::filesystem::path program;  // the path of ordeal
  std::filesystem::path binary;   // the nodes' program; empty: the target's own
  std::filesystem::path folder;   // for the runs; removed at the end
  int jobs = 1;                   // how many at the same time
  // For trying smaller ones. Finding a first one that fails, and measuring the last, may take longer.
  std::chrono::nanoseconds budget = std::chrono::minutes(10);
  std::function<void(const std::string& line)> say;
  std::function<bool()> interrupted;
};

// A plan or a scenario that fails as the run did.
struct Shrunk {
  std::size_t size = 0, size_before = 0;  // in faults, or in steps
  Rate rate;
  std::string text;  // of its file, with the rate in a comment
};

// Both are empty if the run does not fail often enough to compare; the user was told so by `say`.
struct ShrunkRun {
  std::optional<Shrunk> plan{};      // of a run that played one
  std::optional<Shrunk> scenario{};  // of a plan only if its faults fail as steps, too
};

// The reason, with its cure; empty: it can be shrunk.
std::string why_not_shrunk(const RecordedRun& run);

// Throws ConfigError with why_not_shrunk().
ShrunkRun shrink_run(const RecordedRun& run, const ShrinkOptions& options);

}  // namespace ordeal::harness
