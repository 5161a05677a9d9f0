#include "harness/verdict/diagnosis/symptom.h"

#include <algorithm>

#include "checker/pipeline/check_kind.h"
#include "harness/record/logs/crash_signature.h"
#include "harness/verdict/diagnosis/fingerprint.h"

namespace ordeal::harness {

namespace {

checker::CheckKind check_named_by(const std::string& fingerprint) {
  return checker::check_kind(fingerprint.substr(0, fingerprint.find('/')));
}

std::string symptom_in_earlier_results(const Results& results) {
  using enum checker::CheckKind;
  const std::string& fingerprint = results.fingerprint;
  const checker::CheckKind kind = check_named_by(fingerprint);
  const bool has_stalled = is_outage({fingerprint.substr(0, fingerprint.find('/')), results.verdict});
  const auto crash = std::ranges::find(results.exits, false, &NodeExit::expected);
  if (crash != results.exits.end() && (has_stalled || kind == exits || kind == log_alarms))
    return "crash/" + crash_signature(*crash);
  return has_stalled ? outage_symptom : fingerprint.substr(0, fingerprint.rfind('/'));
}

}  // namespace

bool is_outage(const checker::Finding& finding) {
  using enum checker::CheckKind;
  const checker::CheckKind kind = checker::check_kind(finding.check);
  return kind == liveness || kind == availability || kind == convergence ||
         (finding.verdict == checker::Verdict::unavailable &&
          (kind == steps || kind == read_back || kind == final_write));
}

std::vector<RunFailure> failures_in(const Results& results) {
  if (!results.failures.empty() || results.fingerprint.empty()) return results.failures;
  std::vector<RunFailure> failures{{results.fingerprint, symptom_in_earlier_results(results), results.verdict}};
  for (const auto& [fingerprint, summary] : results.other_fingerprints)
    failures.push_back({fingerprint, fingerprint.substr(0, fingerprint.rfind('/')), results.verdict, summary});
  return failures;
}

std::string symptom_of(const Results& results) {
  return results.fingerprint.empty() ? "" : failures_in(results).front().symptom;
}

Urgency urgency_of(const RunFailure& failure) {
  using enum checker::CheckKind;
  const checker::CheckKind kind = check_named_by(failure.fingerprint);
  if (kind == exits || failure.symptom.starts_with("crash/")) return Urgency::crash;
  if (kind == log_alarms || kind == sanitizers) return Urgency::alarm;
  return failure.verdict == checker::Verdict::invalid ? Urgency::safety_violation : Urgency::other;
}

std::string anomaly_of_symptom(const std::string& symptom) {
  using enum checker::CheckKind;
  if (symptom.empty() || symptom == outage_symptom || symptom.starts_with("crash/")) return symptom;
  const checker::CheckKind kind = check_named_by(symptom);
  const bool is_about_data =
      kind == operations || kind == status || kind == raft || kind == read_back || kind == final_write;
  return is_about_data ? inconsistency_anomaly : symptom;
}

bool is_same_failure(const Results& repetition, const Results& original) {
  if (original.fingerprint.empty()) return repetition.fingerprint.empty();
  const RunFailure wanted = failures_in(original).front();
  const std::string anomaly = anomaly_of_symptom(wanted.symptom);
  const auto both_fail = [](const checker::Finding& a, const checker::Finding& b) {
    const checker::CheckKind kind = checker::check_kind(a.check);
    return a.check == b.check && a.verdict == checker::Verdict::invalid && b.verdict == a.verdict &&
           kind != checker::CheckKind::log_alarms && kind != checker::CheckKind::sanitizers;
  };
  const bool share_check =
      std::ranges::find_first_of(repetition.findings, original.findings, both_fail) != repetition.findings.end();
  const auto was_named_so = [&](const std::string& former) {
    return original.failures.empty() && equal_except_for_fault(former, wanted.fingerprint);
  };
  return std::ranges::any_of(failures_in(repetition), [&](const RunFailure& failure) {
    if (failure.is_known && !wanted.is_known && failure.symptom != wanted.symptom) return false;
    return (anomaly_of_symptom(failure.symptom) == anomaly && (anomaly != inconsistency_anomaly || share_check)) ||
           std::ranges::any_of(failure.former_fingerprints, was_named_so);
  });
}

}  // namespace ordeal::harness
