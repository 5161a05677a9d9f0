#include "harness/study/shrink/same_bug.h"

#include <algorithm>

namespace ordeal::harness {

bool shows_same_bug(const FailedRun& candidate, const FailedRun& original) {
  const Results &found = candidate.results, &wanted = original.results;
  const RunFailure& first = first_failure(wanted);
  if (!is_same_failure(found, wanted)) return false;
  if (first.kind == FailureKind::outage)
    return !found.outage || !wanted.outage || found.outage->lagging.empty() == wanted.outage->lagging.empty();
  if (first.kind != FailureKind::inconsistency) return true;
  if (found.broken_rule && wanted.broken_rule && found.broken_rule->rule != wanted.broken_rule->rule) return false;
  // The check may differ: without the reads of a step, only the final read notices a lost write.
  return std::ranges::any_of(
      found.failures, [&](const RunFailure& one) { return one.kind == first.kind && one.anomaly == first.anomaly; });
}

Tally trial_of_candidate(Test candidate, const FailedRun& original, TrialOptions options) {
  candidate.policy.stops_at_crash |=
      first_failure(original.results).kind == FailureKind::crash && original.results.failures.size() == 1;
  options.counts = [&](const RunSpec& run, const Results& results) {
    return shows_same_bug({RunDirectory(run.directory), results}, original);
  };
  return trial(candidate, std::nullopt, options);
}

}  // namespace ordeal::harness
