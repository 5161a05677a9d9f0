// Shrinks a failed run: reproduces the failure, runs the candidates of rate_search.h, and measures how often the result
// fails. Main thread only, because it starts child processes.

#pragma once

#include <chrono>
#include <filesystem>
#include <functional>
#include <optional>
#include <string>

#include "harness/batch/run_batch.h"
#include "harness/batch/trial.h"
#include "harness/record/directory/recorded_run.h"
#include "harness/record/results/rate.h"

namespace ordeal::harness {

struct ShrinkOptions {
  BatchOptions batch;
  std::filesystem::path directory;  // for the runs; removed at the end
  std::chrono::nanoseconds budget;  // for everything; only one run, and its control run, may end later
  std::function<void(const std::string& line)> report;
  std::filesystem::path control{};  // a correct build, on which every accepted candidate must pass; empty: none
  bool is_regression = false;       // the result is a scenario that fails with new seeds
  bool may_simulate = true;         // search in the simulator, if a failure from real time also shows there
};

// A plan or a scenario that fails as the run did.
struct Shrunk {
  std::size_t size = 0, size_before = 0;  // in faults, or in steps
  Rate rate;
  std::string text;           // of its file, with the rate in a comment
  int passes_for_fix = 0;     // of a regression test: this many passes in a row are unlikely without a fix
  bool is_simulated = false;  // the rate was measured in the simulator
};

// Both are empty if the failure is too rare, which has then been reported.
struct ShrunkRun {
  std::optional<Shrunk> plan{};      // for a run of a plan
  std::optional<Shrunk> scenario{};  // for a plan, only if one fixed schedule of its faults also fails
  std::string too_rare{};            // the reported reason, if that is why both are empty
};

// The reason, with a hint; empty: the run can be shrunk. It must have failed.
std::string why_not_shrunk(const RecordedRun& run, bool has_control = false);

// True if there is no control build.
bool passes_on_control(Test test, const ShrinkOptions& options);

// `run` was read from `directory`. Throws ConfigError if it did not fail, or with why_not_shrunk().
ShrunkRun shrink_run(const RunDirectory& directory, const RecordedRun& run, const ShrinkOptions& options);

}  // namespace ordeal::harness
