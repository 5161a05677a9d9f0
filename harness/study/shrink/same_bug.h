// Decides whether a candidate of the shrinker shows the bug of the original run. Every search runs its candidates
// through trial_of_candidate(), which starts child processes and so needs the main thread.

#pragma once

#include "harness/batch/trial.h"
#include "harness/record/directory/run_directory.h"

namespace ordeal::harness {

// Stricter than is_same_failure(): a search tries many tests, so it would drift to the bug that is easiest to trigger.
bool shows_same_bug(const Results& found, const Results& wanted, const RunDirectory& original);

// If the original is a crash, a run ends at its first crash.
Tally trial_of_candidate(Test test, const RunDirectory& original, const Results& wanted, TrialOptions options);

}  // namespace ordeal::harness
