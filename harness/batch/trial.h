// Repeats a recorded run as a batch, and counts how often it fails. Main thread only.

#pragma once

#include <filesystem>
#include <functional>
#include <map>
#include <string>

#include "harness/batch/run_batch.h"
#include "harness/batch/import/recorded_run.h"
#include "harness/report/model/rate.h"

namespace ordeal::harness {

struct ReplayTally {
  Rate rate;                                // among the conclusive runs before any interruption
  int inconclusive = 0;                     // all other runs
  int harness_failures = 0;                 // included in `inconclusive`
  std::map<std::string, int> fingerprints;  // how often each occurred
  std::map<std::string, int> symptoms;      // likewise
  std::string last_reason;                  // of an inconclusive run

  // If `like` is a symptom (symptom.h), only failures that have it count.
  void add(const RunOutcome& outcome, const std::string& like = "");
};

struct ReplayOptions {
  BatchOptions batch{};
  std::filesystem::path binary;     // empty: the target's own
  std::filesystem::path directory;  // keeps each run that did not pass, under its number
  int times = 1;
  bool vary_seed = false;  // each run gets another workload
  std::string like{};      // see ReplayTally::add()
  std::function<bool(const ReplayTally&)> is_enough = [](const ReplayTally&) { return false; };
  RunHandler finished = [](const RunSpec&, const RunOutcome&) {};
};

ReplayTally replay(const RecordedRun& recorded, const ReplayOptions& options);

}  // namespace ordeal::harness
