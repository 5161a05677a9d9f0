// Repeats a deterministic run, and verifies each repetition by its digest. Main thread only.

#pragma once

#include "harness/batch/trial.h"
#include "harness/report/diagnosis/causality.h"

namespace ordeal::harness {

// Whether the run was deterministic, reached its end, and comes from this machine.
bool can_replay_exactly(const RunFolder& folder);

// Unlike read_recorded_run(), returns the inputs as they were. Throws ConfigError if the run did not reach its end.
RecordedRun read_simulated_run(const RunFolder& folder, bool must_be_complete = true);

struct ExactTally {
  int runs = 0, passed = 0, failed = 0, identical = 0;
  std::string divergence{};      // the first one
  std::filesystem::path kept{};  // the replay that diverged, or else the first
  std::string error{};           // of the last replay that did not reach its end
};

// Keeps the directory of the first replay, and of the first that diverges. Ignores the options that select runs.
ExactTally replay_exactly(const RunFolder& original, const ReplayOptions& options);

// Changes causality.json, and writes the reports of the run again.
void update_causality(const RunFolder& folder, const std::function<void(Causality&)>& change);
void add_to_causality(const ExactTally& tally, Causality& causality);

}  // namespace ordeal::harness
