// Chooses the runs that confirm what crash images have shown. Pure; any thread.
//
// Many images show the same symptom, and a run costs as much as dozens of them. So the candidates of one symptom run
// one after another, until one has failed or three have not.

#pragma once

#include <functional>
#include <vector>

#include "harness/campaign/sweep/attempts.h"
#include "harness/campaign/sweep/journal.h"

namespace ordeal::harness {

// Of the attempts at the points of a survey, those that its images suggest, each with its symptom.
std::vector<SweepAttempt> candidates_among(const std::vector<SweepAttempt>& attempts, const ImageResults& images);

// The candidates that have run, and for each undecided symptom the next one. `result_of` returns nullptr for an attempt
// that has not ended.
std::vector<SweepAttempt> confirmations(const std::vector<SweepAttempt>& candidates,
                                        const std::function<const SweepResult*(const SweepAttempt&)>& result_of);

}  // namespace ordeal::harness
