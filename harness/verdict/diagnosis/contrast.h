// Finds what a failed run did that passed runs did not. Pure; any thread.
//
// Most lines of a log are routine, and a passed run has them too. What remains before the failure is little, and tends
// to include its cause:
//
//   trait                          this run   passed runs
//   became leader in term *        3 times    312 of 312          routine
//   no snapshot found for peer *   once       0 of 312            unusual
//   declined snapshot *            5,124      40, at most 6 times unusual, as a flood

#pragma once

#include <chrono>
#include <string>
#include <vector>

#include "harness/record/results/run_failure.h"
#include "harness/verdict/diagnosis/passed_runs.h"

namespace ordeal::harness {

// Sets `unusual`, `uncommon` and `compared_with` from the traits that began no later than `time`.
void add_contrast(std::vector<Trait> traits, const PassedRuns& passed, std::chrono::nanoseconds time,
                  RunFailure& failure);

}  // namespace ordeal::harness
