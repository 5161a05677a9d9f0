// Finds the commit that introduced the failure of a run: measures the failure rate at the bad commit, verifies the good
// commit, and then builds and replays the commits that Git chooses. Main thread only.

#pragma once

#include <filesystem>
#include <functional>
#include <string>
#include <vector>

#include "harness/batch/make_build.h"
#include "harness/batch/run_batch.h"
#include "harness/record/directory/recorded_run.h"
#include "harness/record/results/rate.h"

namespace ordeal::harness {

struct BisectOptions {
  std::string good{}, bad{};
  BuildRecipe recipe{};    // its repository, command and binary
  std::string replaces{};  // the path in the target that the built file replaces; empty: the binary
  double confidence = 95;  // in percent
  int max_replays = 100;   // of one commit
  BatchOptions batch{};
  std::filesystem::path directory{};  // absolute; keeps the build logs and the replays that did not pass
  std::function<void(const std::string& line)> report{};
};

struct Bisection {
  std::string problem{};                  // why no single commit was found; empty: one was
  std::vector<std::string> candidates{};  // hash and subject, the newest first; at most 20
  Rate rate{};                            // at the bad commit
  int passes = 0;                         // that each good commit had
  double confidence = 0;                  // in percent: that no bad commit was taken for good
};

// The run has failed. Throws ConfigError like GitBisect.
Bisection bisect_run(const RecordedRun& run, const BisectOptions& options);

}  // namespace ordeal::harness
