// Diagnoses a failed run from its directory. Any thread.

#pragma once

#include <string>
#include <vector>

#include "harness/record/directory/run_directory.h"
#include "harness/record/events/history_digest.h"
#include "harness/record/results/results.h"
#include "harness/spec/plan/plan.h"
#include "harness/verdict/diagnosis/causality.h"
#include "harness/verdict/diagnosis/experiments.h"

namespace ordeal::harness {

// Sets the `suspects` of a failed run, which each begin with "Experiment: ", "Guess: " or "Observed: ", and the
// circumstances and unusual traits of its failures. Reads the history and the logs twice. Prints a warning if
// experiments.json is invalid.
void diagnose(Results& results, const HistoryDigest& digest, const RunDirectory& folder, const Plan& plan);
// Only the unusual traits, by the runs that have passed until now (passed_runs.h).
void compare_with_passed_runs(Results& results, const HistoryDigest& digest, const RunDirectory& folder,
                              const Plan& plan);

// Empty if the run has no such file.
Experiments experiments_in(const RunDirectory& folder);
Causality causality_in(const RunDirectory& folder);

}  // namespace ordeal::harness
