#include "harness/verdict/decide.h"

#include <algorithm>
#include <cassert>
#include <set>
#include <utility>

#include "harness/record/logs/crash_signature.h"
#include "harness/record/results/run_failure.h"

namespace ordeal::harness {
namespace {

using checker::CheckKind;
using checker::Verdict;

bool has_logged(const Violation& violation, std::string_view text) {
  return std::ranges::any_of(violation.lines, [&](const std::string& line) { return line.find(text) != line.npos; });
}

bool covers(const Excuse& excuse, const Violation& violation) {
  const auto is_logged = [&](const std::string& message) { return has_logged(violation, message); };
  return excuse.checks.contains(violation.kind()) && excuse.interval.contains(violation.interval.to) &&
         (excuse.nodes.empty() || excuse.nodes.contains(violation.node)) &&
         (excuse.covers_safety || violation.verdict == Verdict::unavailable) &&
         (excuse.messages.empty() || std::ranges::any_of(excuse.messages, is_logged));
}

// A long line is cut differently in an alarm and in a crash report.
bool quotes_alarm(const Violation& report, const Violation& alarm) {
  const std::string_view text = alarm.lines.front();
  return report.anomaly == alarm.anomaly || has_logged(report, text.substr(text.starts_with("...") ? 3 : 0, 200)) ||
         std::ranges::count(report.lines, alarm.anomaly, line_signature) > 0;
}

// A cluster that served again after a crash has survived it.
bool is_during(const Violation& outage, const Violation& crash) {
  constexpr std::chrono::seconds margin(1);
  return outage.interval.from - margin <= crash.interval.from && crash.interval.from - margin <= outage.interval.to;
}

// A wrong value that stays is also missing a write. A stale read, however, does not explain a loss.
bool explains_loss(const Violation& cause, const Violation& loss) {
  return cause.anomaly == lost_write_anomaly ||
         (cause.anomaly != stale_read_anomaly && std::ranges::find_first_of(cause.keys, loss.keys) != cause.keys.end());
}

// The relation has no cycles.
bool follows_from(const Violation& effect, const Violation& cause) {
  using enum CheckKind;
  if (effect.check == cause.check) return false;
  const CheckKind of_effect = effect.kind(), of_cause = cause.kind();
  if (of_effect == log_alarms) return (of_cause == exits || of_cause == sanitizers) && quotes_alarm(cause, effect);
  if (of_effect == exits) return of_cause == sanitizers && cause.node == effect.node;
  if (effect.verdict == Verdict::invalid) {
    if (cause.verdict != Verdict::invalid) return false;
    if (of_effect == audit) {
      const bool shares_key = std::ranges::find_first_of(cause.keys, effect.keys) != cause.keys.end();
      return of_cause == operations && ((cause.anomaly == lost_write_anomaly && effect.anomaly == "missing-write") ||
                                        (shares_key && cause.anomaly != stale_read_anomaly));
    }
    if (of_effect == read_back) return of_cause == operations && explains_loss(cause, effect);
    return of_effect == steps && (of_cause == operations || of_cause == status || of_cause == raft);
  }
  if (!is_outage(of_effect, effect.verdict) && of_effect != operations) return false;  // such as a stalled watch
  if (of_cause == exits) return is_during(effect, cause) && cause.explains.contains(of_effect);
  if (!is_outage(of_cause, cause.verdict) || of_effect == liveness) return false;
  return of_cause == liveness || of_cause == final_write || of_effect == steps;
}

std::vector<const Violation*> explained_by(const Violation& cause, const std::vector<const Violation*>& standing) {
  std::vector<const Violation*> members, others;
  for (const Violation* one : standing)
    (one->check == cause.check && one->anomaly == cause.anomaly ? members : others).push_back(one);
  for (std::size_t next = 0; next < members.size(); ++next) {
    std::erase_if(others, [&](const Violation* one) {
      const bool follows = follows_from(*one, *members[next]);
      if (follows) members.push_back(one);
      return follows;
    });
  }
  std::ranges::sort(members);
  return members;
}

}  // namespace

const Excuse* find_excuse(const Violation& violation, std::span<const Excuse> excuses) {
  const auto found = std::ranges::find_if(excuses, [&](const Excuse& excuse) { return covers(excuse, violation); });
  return found == excuses.end() ? nullptr : &*found;
}

Decision decide(std::span<const Violation> violations, std::span<const Excuse> excuses,
                std::span<const checker::Finding> obligations) {
  Decision decision;
  for (const checker::Finding& obligation : obligations) {
    assert(obligation.verdict < Verdict::unavailable);
    decision.verdict = worse(decision.verdict, obligation.verdict);
  }
  std::vector<const Violation*> standing;
  for (const Violation& violation : violations) {
    const Excuse* excuse = decision.excuses.emplace_back(find_excuse(violation, excuses));
    decision.verdict = worse(decision.verdict, excuse != nullptr ? excuse->verdict : violation.verdict);
    if (excuse == nullptr) standing.push_back(&violation);
  }
  std::set<std::pair<std::string, std::string>> named;
  for (const Violation* one : standing) {
    const auto is_cause = [&](const Violation* other) { return follows_from(*one, *other); };
    if (std::ranges::none_of(standing, is_cause) && named.emplace(one->check, one->anomaly).second)
      decision.failures.push_back({one, explained_by(*one, standing)});
  }
  return decision;
}

}  // namespace ordeal::harness
