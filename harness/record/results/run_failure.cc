#include "harness/record/results/run_failure.h"
#include "harness/record/results/step_failure.h"

#include <fmt/format.h>

namespace ordeal::harness {
namespace {

constexpr std::string_view outage_symptom = "outage", crash_prefix = "crash/";

FailureKind kind_of_failure(const RunFailure& failure) {
  using enum checker::CheckKind;
  const checker::CheckKind check = checker::check_kind(failure.check);
  if (check == exits) return FailureKind::crash;
  const std::optional<StepFailure> step = check == steps ? step_failure_named(failure.anomaly) : std::nullopt;
  // An operation that fails is a bug of its own, which a known outage must not hide.
  if (step && is_refused_request(*step)) return FailureKind::other;
  if (is_outage(check, failure.verdict)) return FailureKind::outage;
  if (check == log_alarms || check == sanitizers) return FailureKind::alarm;
  if (step == StepFailure::states_differ) return FailureKind::states_differ;
  const bool lists_wrong_members = check == audit && failure.anomaly.ends_with("-members");
  if (step == StepFailure::members_differ || lists_wrong_members) return FailureKind::members_differ;
  const bool is_rebuild = step == StepFailure::restore_changes_state || step == StepFailure::recover_changes_state;
  const bool is_about_data = is_rebuild || check == audit || check == operations || check == status || check == raft ||
                             check == read_back || check == final_write;
  return is_about_data ? FailureKind::inconsistency : FailureKind::other;
}

std::string symptom_of_failure(const RunFailure& failure) {
  if (failure.kind == FailureKind::crash) return std::string(crash_prefix) + failure.anomaly;
  return failure.kind == FailureKind::outage ? std::string(outage_symptom) : failure.without_fault();
}

}  // namespace

std::string RunFailure::without_fault() const {
  return anomaly.empty() ? check : check + "/" + anomaly;
}

bool is_outage(checker::CheckKind check, checker::Verdict verdict) {
  using enum checker::CheckKind;
  return check == liveness || check == availability || check == convergence ||
         (verdict == checker::Verdict::unavailable && (check == steps || check == read_back || check == final_write));
}

RunFailure named_failure(const std::string& check, const std::string& anomaly, std::string_view fault,
                         checker::Verdict verdict) {
  RunFailure failure{.verdict = verdict, .check = check, .anomaly = anomaly};
  failure.fingerprint = fmt::format("{}/{}", failure.without_fault(), fault);
  failure.kind = kind_of_failure(failure);
  failure.symptom = symptom_of_failure(failure);
  return failure;
}

void complete_stored(RunFailure& failure) {
  const std::size_t first = failure.fingerprint.find('/'), last = failure.fingerprint.rfind('/');
  failure.check = failure.fingerprint.substr(0, first);
  failure.anomaly = first == last ? "" : failure.fingerprint.substr(first + 1, last - first - 1);
  // Versions up to 0.3.0 named some crashes after the outage or the alarm that came with them.
  failure.kind = failure.symptom.starts_with(crash_prefix) ? FailureKind::crash
                 : failure.symptom == outage_symptom       ? FailureKind::outage
                                                           : kind_of_failure(failure);
  // Versions up to 0.5.0 named a step by the words of its YAML.
  if (failure.is_failed_step() && failure.anomaly.starts_with("same-state")) failure.kind = FailureKind::states_differ;
  if (failure.is_failed_step() && failure.anomaly.starts_with("await-same-members"))
    failure.kind = FailureKind::members_differ;
  if (failure.symptom.empty()) failure.symptom = symptom_of_failure(failure);
}

Urgency urgency_of(const RunFailure& failure) {
  if (failure.kind == FailureKind::crash) return Urgency::crash;
  if (failure.kind == FailureKind::alarm) return Urgency::alarm;
  return failure.verdict == checker::Verdict::invalid ? Urgency::safety_violation : Urgency::other;
}

bool fingerprint_matches(std::string_view pattern, std::string_view fingerprint) {
  return pattern.ends_with('*') ? fingerprint.starts_with(pattern.substr(0, pattern.size() - 1))
                                : fingerprint == pattern;
}

bool may_match_check(std::string_view pattern, const std::string& check) {
  return pattern.starts_with(check + "/") || fingerprint_matches(pattern, check);
}

}  // namespace ordeal::harness
