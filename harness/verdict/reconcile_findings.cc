#include "harness/verdict/reconcile_findings.h"

#include <algorithm>

#include "checker/pipeline/check_kind.h"
#include "harness/verdict/diagnosis/fingerprint.h"
#include "harness/verdict/diagnosis/symptom.h"

namespace ordeal::harness {
namespace {

using checker::CheckKind;
using checker::Finding;
using checker::Verdict;

// Heartbeats that cross a partition can keep a correct cluster waiting for an unreachable node.
void allow_for_udp(Finding& finding) {
  const std::string reason = "a node uses UDP, which passes every network fault without namespaces";
  if (checker::check_kind(finding.check) == CheckKind::exercised) finding.not_checked.push_back(reason);
  if (finding.verdict != Verdict::unavailable || !is_outage(finding)) return;
  finding.verdict = Verdict::not_exercised;
  finding.details.insert(finding.details.begin(), finding.summary);
  finding.summary = "inconclusive because " + reason;
}

// The availability check sees only the history, in which the probes of a step do not appear.
void limit_availability(const RunStages& stages, Finding& finding) {
  if (std::ranges::count(stages.steps, Verdict::unavailable, &ExecutedStep::verdict) > 0) {
    finding = checker::skipped_finding(finding.check, "the step that found the outage has measured it");
  } else if (stages.intent && !stages.intent->has_load && !finding.skipped) {
    finding.summary = "no write of a step waited beyond the limit; there was no load between the steps";
  }
}

}  // namespace

void reconcile_findings(const RunStages& stages, const std::vector<FaultSpan>& faults, std::vector<Finding>& findings) {
  const auto is_invalid = [&](CheckKind kind) {
    return std::ranges::any_of(findings, [&](const Finding& finding) {
      return checker::check_kind(finding.check) == kind && finding.verdict == Verdict::invalid;
    });
  };
  const bool has_network_fault = std::ranges::any_of(faults, [](const FaultSpan& fault) {
    return fault.kind == nemesis::Partition::name || fault.kind == nemesis::Packets::name;
  });
  for (Finding& finding : findings) {
    const CheckKind kind = checker::check_kind(finding.check);
    if (stages.udp_passed && has_network_fault) allow_for_udp(finding);
    if (kind == CheckKind::operations && is_invalid(CheckKind::read_back) && finding.witness &&
        std::ranges::count(stages.read_back->lost_keys, finding.witness->key) > 0)
      call_it_lost_write(finding);
    if (finding.verdict != Verdict::valid) continue;
    if (kind == CheckKind::availability) limit_availability(stages, finding);
    if (kind == CheckKind::read_back && !finding.skipped && is_invalid(CheckKind::operations))
      finding.not_checked.emplace_back("the values that were read are part of the history, which failed its check");
  }
}

}  // namespace ordeal::harness
