// Decides whether a candidate of the shrinker shows the bug of the original run. Every search runs its candidates
// through trial_of_candidate(), which starts child processes and so needs the main thread.

#pragma once

#include "harness/batch/trial.h"
#include "harness/record/directory/run_directory.h"

namespace ordeal::harness {

struct FailedRun {
  const RunDirectory& directory;  // still exists, with the logs of the nodes
  const Results& results;
};

// Stricter than is_same_failure(): a search tries many tests, so it would drift to the bug that is easiest to trigger.
bool shows_same_bug(const FailedRun& candidate, const FailedRun& original);

// If the original is a crash, a run ends at its first crash.
Tally trial_of_candidate(Test candidate, const FailedRun& original, TrialOptions options);

}  // namespace ordeal::harness
