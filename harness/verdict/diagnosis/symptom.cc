#include "harness/verdict/diagnosis/symptom.h"

#include <algorithm>

#include "checker/pipeline/check_kind.h"
#include "harness/record/logs/crash_signature.h"

namespace ordeal::harness {

std::string symptom_of(const Results& results) {
  using enum checker::CheckKind;
  const std::string& fingerprint = results.fingerprint;
  if (fingerprint.empty()) return "";
  const std::string check = fingerprint.substr(0, fingerprint.find('/'));
  const checker::CheckKind kind = checker::check_kind(check);
  const bool is_outage = kind == liveness || kind == availability || kind == convergence || kind == final_write ||
                         (kind == steps && results.verdict == checker::Verdict::unavailable);
  // A crash explains an outage or an alarm, but no inconsistency.
  const auto crash = std::ranges::find(results.exits, false, &NodeExit::expected);
  if (crash != results.exits.end() && (is_outage || kind == exits || kind == log_alarms))
    return "crash/" + crash_signature(*crash);
  if (is_outage) return outage_symptom;
  const auto finding = std::ranges::find(results.findings, check, &checker::Finding::check);
  if (kind == log_alarms && finding != results.findings.end() && !finding->details.empty()) {
    const std::string& alarm = finding->details.front();  // FILE:LINE: TEXT
    return check + "/" + line_signature(alarm.substr(alarm.find(' ') + 1));
  }
  return fingerprint.substr(0, fingerprint.rfind('/'));
}

std::string anomaly_of_symptom(const std::string& symptom) {
  using enum checker::CheckKind;
  if (symptom.empty() || symptom == outage_symptom || symptom.starts_with("crash/")) return symptom;
  const checker::CheckKind kind = checker::check_kind(symptom.substr(0, symptom.find('/')));
  return kind == operations || kind == status || kind == raft ? inconsistency_anomaly : symptom;
}

bool is_same_failure(const Results& one, const Results& other) {
  const std::string anomaly = anomaly_of_symptom(symptom_of(one));
  if (anomaly != anomaly_of_symptom(symptom_of(other))) return false;
  const auto both_fail = [](const checker::Finding& a, const checker::Finding& b) {
    return a.check == b.check && a.verdict == checker::Verdict::invalid && b.verdict == a.verdict;
  };
  return anomaly != inconsistency_anomaly ||
         std::ranges::find_first_of(one.findings, other.findings, both_fail) != one.findings.end();
}

}  // namespace ordeal::harness
