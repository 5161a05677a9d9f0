#include "harness/study/shrink/same_bug.h"

#include <algorithm>

#include "harness/verdict/diagnosis/passed_runs.h"

namespace ordeal::harness {
namespace {

// A smaller test may lose lines that came by chance, but does not replace them with others.
bool logs_other_lines(const RunFailure& found, const RunFailure& wanted, const PassedRuns& passed) {
  const auto is_telling = [&](const std::string& text) { return is_log_template(text) && passed.is_unusual(text); };
  const auto is_shared = [&](const std::string& text) {
    return is_telling(text) && std::ranges::count(found.uncommon, text) > 0;
  };
  return 2 * std::ranges::count_if(wanted.uncommon, is_shared) <
         std::min(std::ranges::count_if(wanted.uncommon, is_telling),
                  std::ranges::count_if(found.uncommon, is_telling));
}

}  // namespace

bool shows_same_bug(const Results& found, const Results& wanted, const RunDirectory& original) {
  const RunFailure& first = first_failure(wanted);
  if (!is_same_failure(found, wanted)) return false;
  const RunFailure& own = *std::ranges::max_element(found.failures, {}, [&](const RunFailure& one) {
    return std::pair(one.family() == first.family(), one.anomaly == first.anomaly);
  });
  if (logs_other_lines(own, first, passed_runs_near(original.path(), wanted.target))) return false;
  if (own.circumstance && first.circumstance && own.circumstance != first.circumstance) return false;
  if (first.kind == FailureKind::outage)
    return !found.outage || !wanted.outage || found.outage->lagging.empty() == wanted.outage->lagging.empty();
  if (first.kind != FailureKind::inconsistency) return true;
  if (found.broken_rule && wanted.broken_rule && found.broken_rule->rule != wanted.broken_rule->rule) return false;
  // The check may differ: without the reads of a step, only the final read notices a lost write.
  return own.anomaly == first.anomaly;
}

Tally trial_of_candidate(Test test, const RunDirectory& original, const Results& wanted, TrialOptions options) {
  test.policy.stops_at_crash |= first_failure(wanted).kind == FailureKind::crash && wanted.failures.size() == 1;
  options.counts = [&](const RunSpec&, const RunOutcome& outcome) {
    return shows_same_bug(*outcome.results, wanted, original);
  };
  return trial(test, std::nullopt, options);
}

}  // namespace ordeal::harness
