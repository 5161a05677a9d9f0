// Diagnoses a failed run from its directory. Any thread.

#pragma once

#include <string>
#include <vector>

#include "harness/report/diagnosis/causality.h"
#include "harness/report/model/history_digest.h"
#include "harness/report/model/results.h"
#include "harness/run/directory/run_folder.h"

namespace ordeal::harness {

// Sentences that each begin with "Experiment: ", "Guess: " or "Observed: ". `results` has its fingerprint, and the
// cluster began with `nodes` voters. Reads the history twice if the run has failed. Prints a warning if
// experiments.json is invalid.
std::vector<std::string> find_suspects(const Results& results, const HistoryDigest& digest, const RunFolder& folder,
                                       int nodes);

Causality causality_in(const RunFolder& folder);  // empty if the run has no such file

}  // namespace ordeal::harness
