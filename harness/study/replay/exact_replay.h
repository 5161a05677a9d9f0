// Repeats a deterministic run, and verifies each repetition by its digest. Main thread only.

#pragma once

#include "harness/batch/trial.h"
#include "harness/record/directory/recorded_run.h"
#include "harness/verdict/diagnosis/causality.h"

namespace ordeal::harness {

struct ExactTally {
  Tally outcomes{};
  int runs = 0, identical = 0;
  std::string divergence{};      // the first one
  std::filesystem::path kept{};  // the replay that diverged, or else the first
  std::string error{};           // of the last replay that did not reach its end
};

// Keeps the directory of the first replay, and of the first that diverges. `test` comes from read_simulated_run().
ExactTally replay_exactly(const RunDirectory& original, const Test& test, TrialOptions options);

// Changes causality.json, and writes the reports of the run again.
void update_causality(const RunDirectory& folder, const std::function<void(Causality&)>& change);
void add_to_causality(const ExactTally& tally, Causality& causality);

}  // namespace ordeal::harness
