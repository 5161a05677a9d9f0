#include "harness/verdict/diagnosis/failures.h"

#include <algorithm>
#include <functional>
#include <set>
#include <tuple>

#include "checker/pipeline/check_kind.h"
#include "harness/record/logs/crash_signature.h"
#include "harness/verdict/diagnosis/symptom.h"

namespace ordeal::harness {
namespace {

using checker::CheckKind;
using checker::Verdict;

CheckKind check_of(const Violation& violation) {
  return checker::check_kind(violation.finding.check);
}

// A long line is cut differently in an alarm and in a crash report.
bool quotes_alarm(const Violation& report, const Violation& alarm) {
  std::string_view text = alarm.lines.front();
  text = text.substr(text.starts_with("...") ? 3 : 0, 200);
  return report.anomaly == alarm.anomaly || std::ranges::any_of(report.lines, [&](const std::string& line) {
           return line.find(text) != std::string::npos || line_signature(line) == alarm.anomaly;
         });
}

bool is_of_lost_key(const checker::Finding& finding, const RunStages& stages) {
  return finding.witness && stages.read_back &&
         std::ranges::count(stages.read_back->lost_keys, finding.witness->key) > 0;
}

// A cluster that served again after a crash has survived it.
bool is_during(const Violation& outage, std::chrono::nanoseconds time) {
  constexpr std::chrono::seconds margin(1);
  return outage.moments.size() != 2 ||
         (outage.moments[0].time - margin <= time && time <= outage.moments[1].time + margin);
}

// A minority of crashed followers explains only why those nodes do not serve.
bool crash_explains_outage(const Violation& crash, CheckKind outage, const RunStages& stages) {
  if (outage == CheckKind::availability || outage == CheckKind::steps) return !crash.was_follower;
  // Healing restarts a crashed node, so only a later crash explains why the cluster does not recover.
  const auto is_down = [&](const NodeRecovery& one) {
    return one.ended || std::ranges::any_of(stages.exits, [&](const NodeExit& exit) {
             return !exit.expected && exit.node == one.node && exit.time >= stages.healed;
           });
  };
  const auto own = std::ranges::find(stages.recoveries, crash.node, &NodeRecovery::node);
  if (crash.time < stages.healed && (own == stages.recoveries.end() || !own->ended)) return false;
  const auto serves_or_is_down = [&](const NodeRecovery& one) {
    return one.after || !one.excused.empty() || is_down(one);
  };
  const bool affects_only_those =
      outage != CheckKind::final_write && std::ranges::all_of(stages.recoveries, serves_or_is_down);
  return !crash.was_follower || affects_only_those ||
         2 * std::ranges::count_if(stages.recoveries, is_down) >= std::ssize(stages.recoveries);
}

// The relation has no cycles.
bool follows_from(const Violation& effect, const Violation& cause, const RunStages& stages) {
  using enum CheckKind;
  const CheckKind of_effect = check_of(effect), of_cause = check_of(cause);
  if (of_effect == of_cause) return false;
  if (of_effect == log_alarms) return (of_cause == exits || of_cause == sanitizers) && quotes_alarm(cause, effect);
  if (of_effect == exits) return of_cause == sanitizers && cause.node == effect.node;
  if (of_effect == read_back && effect.anomaly == lost_write_anomaly)
    return of_cause == operations && (cause.anomaly == lost_write_anomaly || is_of_lost_key(cause.finding, stages));
  if (effect.finding.verdict == Verdict::invalid)
    return of_effect == steps && cause.finding.verdict == Verdict::invalid &&
           (of_cause == operations || of_cause == status || of_cause == raft);
  if (!is_outage(effect.finding) && of_effect != operations) return false;  // a stalled watch is an outage here
  if (of_cause == exits)
    return is_during(effect, cause.time.value()) && crash_explains_outage(cause, of_effect, stages);
  if (!is_outage(cause.finding) || of_effect == liveness) return false;
  return of_cause == liveness || of_cause == final_write || of_effect == steps;
}

// Versions up to 0.3.0 named a run after its first violation in this order.
auto former_order(const Violation* violation) {
  using enum CheckKind;
  const CheckKind kind = check_of(*violation);
  return std::tuple(kind == sanitizers, violation->finding.verdict != Verdict::invalid,
                    kind != raft && kind != log_alarms && kind != status, kind == steps);
}

class FailureFinder {
 public:
  FailureFinder(const Results& results, const Violations& violations, const std::vector<FaultSpan>& faults,
                const RunStages& stages)
      : results_(results), faults_(faults), stages_(stages) {
    for (const checker::Finding& finding : results.findings) {
      if (finding.verdict < Verdict::unavailable) continue;
      const auto found = violations.find(finding.check);
      const bool is_listed = found != violations.end() && !found->second.empty();
      for (const Violation& one : is_listed ? found->second : std::vector{violation_in(finding)}) add(one);
    }
    const bool has_loss = std::ranges::any_of(all_, [](const Violation& one) {
      return check_of(one) == CheckKind::read_back && one.anomaly == lost_write_anomaly;
    });
    // A read that misses a lost write looks stale, and later writes hide most losses from the final reads.
    for (Violation& one : all_) {
      if (has_loss && one.anomaly == stale_read_anomaly) one.anomaly = lost_write_anomaly;
    }
  }

  std::vector<RunFailure> failures() const {
    std::vector<RunFailure> failures;
    std::set<std::pair<std::string, std::string>> named;
    for (const Violation& one : all_) {
      const auto is_cause = [&](const Violation& other) { return follows_from(one, other, stages_); };
      if (std::ranges::none_of(all_, is_cause) && named.emplace(one.finding.check, one.anomaly).second)
        failures.push_back(failure_of(one));
    }
    return failures;
  }

 private:
  // An alarm may repeat thousands of times, whereas each crash has a node and a time of its own.
  void add(const Violation& violation) {
    const auto is_same = [&](const Violation& other) {
      return other.finding.check == violation.finding.check && other.anomaly == violation.anomaly;
    };
    if (check_of(violation) != CheckKind::log_alarms || std::ranges::none_of(all_, is_same)) all_.push_back(violation);
  }

  // Its repetitions and their consequences, in the order of the findings.
  std::vector<const Violation*> explained_by(const Violation& cause) const {
    std::vector<const Violation*> members;
    for (std::size_t before = SIZE_MAX; std::exchange(before, members.size()) != members.size();) {
      for (const Violation& one : all_) {
        const auto is_cause = [&](const Violation* member) { return follows_from(one, *member, stages_); };
        const bool repeats = one.finding.check == cause.finding.check && one.anomaly == cause.anomaly;
        if (std::ranges::count(members, &one) == 0 && (repeats || std::ranges::any_of(members, is_cause)))
          members.push_back(&one);
      }
    }
    std::ranges::sort(members);
    return members;
  }

  RunFailure failure_of(const Violation& cause) const {
    const std::string& check = cause.finding.check;
    const std::optional<SeenViolation>& seen = results_.seen_online;
    const std::chrono::nanoseconds time =
        check_of(cause) == CheckKind::raft && results_.broken_rule
            ? results_.broken_rule->time
            : cause.time.value_or(seen && seen->check == check ? seen->time : results_.load_ended);
    RunFailure failure{.fingerprint = fingerprint_of(check, cause.anomaly, time, faults_),
                       .verdict = cause.finding.verdict,
                       .summary = cause.finding.summary};
    failure.symptom = check_of(cause) == CheckKind::exits ? "crash/" + cause.anomaly
                      : is_outage(cause.finding)          ? outage_symptom
                                                 : failure.fingerprint.substr(0, failure.fingerprint.rfind('/'));
    const std::vector<const Violation*> members = explained_by(cause);
    for (const Violation* member : members) {
      const checker::Finding& finding = member->finding;
      failure.verdict = checker::worse(failure.verdict, finding.verdict);
      if (finding.check != check && std::ranges::count(failure.explains, finding.check) == 0)
        failure.explains.push_back(finding.check);
      if (check_of(*member) == CheckKind::read_back && member->anomaly == cause.anomaly)
        failure.summary = finding.summary;
    }
    std::set<std::string> former{former_fingerprint(cause),
                                 former_fingerprint(*std::ranges::min(members, {}, former_order))};
    former.erase(failure.fingerprint);
    failure.former_fingerprints = {former.begin(), former.end()};
    return failure;
  }

  std::string former_fingerprint(const Violation& violation) const {
    const checker::Finding& finding = violation.finding;
    const std::chrono::nanoseconds time = results_.broken_rule   ? results_.broken_rule->time
                                          : finding.witness      ? finding.witness->completion.time
                                          : results_.seen_online ? results_.seen_online->time
                                                                 : results_.load_ended;
    return fingerprint_of(finding.check, violation.former_anomaly, time, faults_);
  }

  const Results& results_;
  const std::vector<FaultSpan>& faults_;
  const RunStages& stages_;
  std::vector<Violation> all_;
};

}  // namespace

void add_failures(Results& results, const Violations& violations, const std::vector<FaultSpan>& faults,
                  const RunStages& stages, const std::vector<std::string>& known) {
  results.failures = FailureFinder(results, violations, faults, stages).failures();
  for (RunFailure& failure : results.failures)
    failure.is_known = std::ranges::any_of(known, [&](const std::string& one) { return is_listed_as(one, failure); });
  std::ranges::stable_sort(results.failures, {},
                           [](const RunFailure& failure) { return std::pair(failure.is_known, urgency_of(failure)); });
  for (const RunFailure& failure : results.failures) {
    if (results.fingerprint.empty()) {
      results.fingerprint = failure.fingerprint;
    } else {
      results.other_fingerprints.emplace(failure.fingerprint, failure.summary);
    }
  }
}

}  // namespace ordeal::harness
