// Diagnoses a failed run from its directory. Any thread.

#pragma once

#include <string>
#include <vector>

#include "harness/record/directory/run_directory.h"
#include "harness/record/events/history_digest.h"
#include "harness/record/results/results.h"
#include "harness/verdict/diagnosis/causality.h"
#include "harness/verdict/diagnosis/experiments.h"

namespace ordeal::harness {

// Sentences that each begin with "Experiment: ", "Guess: " or "Observed: ". `results` has its fingerprint, and the
// cluster began with `nodes` voters. Reads the history twice if the run has failed. Prints a warning if
// experiments.json is invalid.
std::vector<std::string> find_suspects(const Results& results, const HistoryDigest& digest, const RunDirectory& folder,
                                       int nodes);

// Empty if the run has no such file.
Experiments experiments_in(const RunDirectory& folder);
Causality causality_in(const RunDirectory& folder);

}  // namespace ordeal::harness
