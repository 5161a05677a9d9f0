#include "harness/verdict/describe_decision.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "harness/verdict/diagnosis/fingerprint.h"

namespace ordeal::harness {
namespace {

using checker::Finding;
using checker::Verdict;

// The summary and the witness of the first violation, and the details of all.
Finding joined_evidence(const std::vector<const Violation*>& violations) {
  Finding finding = violations.front()->evidence;
  finding.details.clear();
  for (const Violation* one : violations) {
    finding.verdict = worse(finding.verdict, one->verdict);
    std::ranges::remove_copy(one->evidence.details, std::back_inserter(finding.details), finding.summary);
  }
  return finding;
}

Finding finding_of_check(Finding obligation, const Decision& decision, const RunEvidence& evidence) {
  constexpr std::size_t most_details = 20;
  std::vector<const Violation*> standing, unproven;
  const Excuse* doubt = nullptr;
  for (std::size_t at = 0; at < evidence.violations.size(); ++at) {
    const Violation& violation = evidence.violations[at];
    const Excuse* excuse = decision.excuses[at];
    if (violation.check != obligation.check) continue;
    if (excuse == nullptr) {
      standing.push_back(&violation);
    } else if (excuse->verdict != Verdict::valid) {
      unproven.push_back(&violation);
      if (doubt == nullptr || excuse->verdict > doubt->verdict) doubt = excuse;
    } else if (obligation.details.size() < most_details) {
      obligation.details.push_back(fmt::format("expected because {}: {}", excuse->reason, violation.evidence.summary));
    }
  }
  if (!standing.empty()) return joined_evidence(standing);
  if (doubt == nullptr || doubt->verdict < obligation.verdict) return obligation;
  Finding finding = joined_evidence(unproven);
  finding.verdict = doubt->verdict;
  finding.details.insert(finding.details.begin(), finding.summary);
  if (!doubt->note.empty()) finding.details.push_back(doubt->note);
  finding.summary = "inconclusive because " + doubt->reason + (doubt->covers_safety ? ": " + finding.summary : "");
  return finding;
}

RunFailure run_failure_of(const Decision::Failure& decided, const std::vector<FaultSpan>& faults,
                          const Results& results) {
  const Violation& cause = *decided.cause;
  const std::optional<SeenViolation>& seen = results.seen_online;
  const auto time = cause.time.value_or(seen && seen->check == cause.check ? seen->time : results.load_ended);
  // A sanitizer finds a bug whatever has triggered it.
  const std::string_view fault =
      cause.kind() == checker::CheckKind::sanitizers ? "any-fault" : fault_class_at(time, faults);
  RunFailure failure = named_failure(cause.check, cause.anomaly, fault, cause.verdict);
  failure.summary = cause.evidence.summary;
  for (const Violation* member : decided.members) {
    failure.verdict = worse(failure.verdict, member->verdict);
    if (member->check != cause.check && std::ranges::count(failure.explains, member->check) == 0)
      failure.explains.push_back(member->check);
    // The final reads show the extent of a loss.
    if (member->kind() == checker::CheckKind::read_back && member->anomaly == cause.anomaly)
      failure.summary = member->evidence.summary;
  }
  return failure;
}

}  // namespace

void describe_decision(const Decision& decision, const RunEvidence& evidence, const std::vector<FaultSpan>& faults,
                       const MatchKnown& match_known, Results& results) {
  results.verdict = decision.verdict;
  for (const Finding& obligation : evidence.obligations)
    results.findings.push_back(finding_of_check(obligation, decision, evidence));
  for (const Decision::Failure& decided : decision.failures)
    match_known(*decided.cause, results.failures.emplace_back(run_failure_of(decided, faults, results)));
  std::ranges::stable_sort(results.failures, {},
                           [](const RunFailure& failure) { return std::pair(failure.is_known, urgency_of(failure)); });
  if (results.failures.empty()) return;
  const RunFailure& first = results.failures.front();
  results.fingerprint = first.fingerprint;
  for (const RunFailure& other : std::span(results.failures).subspan(1))
    results.other_fingerprints.emplace(other.fingerprint, other.summary);
  std::size_t leading = 0;  // in the finding of that check
  while (evidence.violations[leading].check != first.check || decision.excuses[leading] != nullptr) ++leading;
  if (evidence.violations[leading].anomaly != first.anomaly) results.title = first.summary;
}

}  // namespace ordeal::harness
