// Runs the experiments of ablation.h on a failed run, and adds their results to its directory and its reports. Main
// thread only, because it starts child processes.

#pragma once

#include <chrono>
#include <filesystem>
#include <functional>
#include <string>

#include "harness/batch/run_batch.h"
#include "harness/record/directory/run_directory.h"
#include "harness/verdict/diagnosis/experiments.h"

namespace ordeal::harness {

struct ExplainOptions {
  BatchOptions batch;
  std::filesystem::path binary{};   // empty: the recorded one
  std::filesystem::path directory;  // for the runs; removed at the end
  std::chrono::nanoseconds budget;
  int runs = 10;  // see AblationOptions
  bool real_time = false;
  std::function<void(const std::string& line)> report;
};

// For a deterministic run, measures the causality curve instead (causality_run.h), unless `real_time` is set.
// Starts from the shrunk scenario if there is one. Stores nothing if no replay was conclusive. Throws ConfigError if
// the run did not fail, or if the binary has changed.
Experiments explain_run(const RunDirectory& folder, const ExplainOptions& options);

}  // namespace ordeal::harness
