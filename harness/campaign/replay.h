// Plays a recorded run again and again, several at a time, and counts how often it fails. Only for the main thread,
// since it starts child processes.

#pragma once

#include <filesystem>
#include <functional>
#include <map>
#include <string>

#include "harness/batch/run_outcome.h"
#include "harness/campaign/rate.h"
#include "harness/campaign/recorded_run.h"

namespace ordeal::harness {

struct Replay {
  int number = 0;  // begins at 1
  std::filesystem::path folder;
  PlayedRun run;
};

struct ReplayTally {
  Rate rate;                                // among the runs that prove something
  int silent = 0;                           // how many runs proved nothing
  int harness_failures = 0;                 // included in `silent`
  std::map<std::string, int> fingerprints;  // how often each occurred
  std::string why_silent;                   // the reason of the last silent run

  // If `like` is a fingerprint, only failures of that kind count as failures.
  void add(const PlayedRun& run, const std::string& like = "");
  int started() const { return rate.runs + silent; }
};

struct ReplayOptions {
  std::filesystem::path program;  // the path of ordeal
  std::filesystem::path binary;   // the nodes' program; empty: the target's own
  std::filesystem::path folder;   // keeps each failure in a folder with its number; the other runs are removed
  int times = 1;
  int jobs = 1;              // how many at the same time
  bool other_seeds = false;  // each run gets another workload
  std::string like{};        // count only failures that resemble this fingerprint; empty: count all
  // Called after each run; true: no more are needed; empty: always play `times` runs.
  std::function<bool(const ReplayTally&)> enough{};
  std::function<void(const Replay&, const ReplayTally&)> ended{};  // may be empty
  std::function<bool()> interrupted;                               // true: stop at once
};

ReplayTally replay(const RecordedRun& run, const ReplayOptions& options);

}  // namespace ordeal::harness
