#include "harness/verdict/diagnosis/failure_title.h"

#include <fmt/format.h>

#include <algorithm>

#include "checker/linearizability/witness/witness.h"
#include "harness/record/events/failure_window.h"
#include "harness/record/events/operations.h"
#include "harness/text/quantities.h"
#include "harness/verdict/diagnosis/clues.h"
#include "harness/verdict/diagnosis/failing_group.h"

namespace ordeal::harness {
namespace {

using checker::CheckKind;
using std::chrono::nanoseconds;

std::string stale_read_title(const checker::Witness& witness) {
  const checker::Event* missed = newest_change(witness);
  const bool is_outdated =
      witness.anomaly == checker::WitnessAnomaly::stale_read || witness.anomaly == checker::WitnessAnomaly::lost_write;
  if (!is_outdated || witness.call.f != "read" || missed == nullptr) return "";
  if (missed->node.empty() || serving_node(witness).empty()) return "";
  return fmt::format("{}: {} returned {}{}, after {} had acknowledged the {} {}", anomaly_name(witness),
                     serving_node(witness), value_text(witness.completion.value),
                     witness.key ? " for key " + *witness.key : "", missed->node, missed->f,
                     (missed->f == "write" ? "of " : "") + value_text(missed->value));
}

// The time from which the node was running at this index while `ahead` had a higher one.
nanoseconds start_of_lag(const std::string& node, const IndexSpan& own, const std::vector<IndexSpan>& ahead,
                         const RoleHistory& roles, nanoseconds end) {
  nanoseconds start = own.first;
  for (const IndexSpan& span : ahead) {
    if (span.index > own.index) break;
    start = std::max(start, span.last);
  }
  bool was_down = false;
  for (const RoleSpan& span : roles.spans()) {
    if (span.node != node || span.first > end) continue;
    if (was_down) start = std::max(start, span.first);
    was_down = span.is_down();
  }
  return start;
}

// `check` found that the node was behind. Returns false if the status responses do not show that.
bool describe_lag(const std::string& node, CheckKind check, const HistoryDigest& history, Results& results) {
  const std::vector<FailureMoment> moments = history.moments_of(check);
  const ProgressHistory& progress = history.progress();
  const IndexSpan* own = moments.empty() ? nullptr : progress.at(node, moments.back().time);
  if (own == nullptr) return false;
  const nanoseconds end = moments.back().time;
  const auto leads = [&](const std::string& other) {
    const RoleSpan* role = history.roles().at(other, end);
    return role != nullptr && role->leads();
  };
  const auto rank = [&](const auto& entry) {
    const IndexSpan* span = progress.at(entry.first, end);
    return std::pair(span == nullptr ? 0 : span->index, leads(entry.first));
  };
  const auto& ahead = *std::ranges::max_element(progress.nodes(), {}, rank);
  const std::int64_t goal = rank(ahead).first;
  if (goal <= own->index) return false;
  const nanoseconds start = start_of_lag(node, *own, ahead.second, history.roles(), end);
  const nanoseconds stay = std::min(own->last, end) - start;
  const bool is_stuck = stay >= std::chrono::seconds(2);
  results.title = fmt::format("{} {}: it {}, while {}{} reached {}", node,
                              progress.nodes().at(node).back().index < goal ? "never caught up" : "caught up too late",
                              is_stuck ? fmt::format("stayed at index {} for {}", own->index, duration_text(stay))
                                       : fmt::format("only got to index {}", own->index),
                              leads(ahead.first) ? "its leader " : "", ahead.first, goal);
  results.outage = {.lagging = node, .from = is_stuck ? start : moments.front().time, .to = end};
  return true;
}

void describe_outage(const checker::Finding& decisive, const HistoryDigest& history, const RunStages& stages,
                     Results& results) {
  const CheckKind kind = checker::check_kind(decisive.check);
  const auto step = std::ranges::find(stages.steps, checker::Verdict::unavailable, &ExecutedStep::verdict);
  const bool is_step = kind == CheckKind::steps && step != stages.steps.end();
  if (is_step && describe_lag(step->lagging, kind, history, results)) return;
  // A follower that is behind may also fail to serve a read.
  const auto has_failed = [&](CheckKind check) {
    return std::ranges::any_of(results.findings, [&](const checker::Finding& finding) {
      return checker::check_kind(finding.check) == check && finding.verdict == checker::Verdict::unavailable;
    });
  };
  const bool is_lag =
      kind == CheckKind::convergence ||
      (kind == CheckKind::liveness && has_failed(CheckKind::convergence) && !has_failed(CheckKind::final_write));
  const auto behind = std::ranges::find(stages.members, MemberProgress::State::behind, &MemberProgress::state);
  if (is_lag && behind != stages.members.end() && !behind->has_other_value &&
      describe_lag(behind->node, CheckKind::convergence, history, results))
    return;
  Results only_decisive;
  only_decisive.verdict = decisive.verdict;
  only_decisive.findings = {decisive};
  const std::vector<FailureMoment> moments = failure_window(only_decisive, history).moments;
  const bool has_stalled = is_step ? !step->outage.empty() : kind != CheckKind::steps && kind != CheckKind::convergence;
  if (!has_stalled || moments.empty()) return;
  results.title = is_step ? step->outage : decisive.summary;
  results.outage = {.from = moments.front().time, .to = moments.back().time};
}

}  // namespace

void add_failure_title(Results& results, const HistoryDigest& history, const RunStages& stages) {
  const checker::Finding* decisive = decisive_finding(results);
  if (results.failures.empty() || decisive == nullptr || !results.title.empty()) return;
  const RunFailure& first = results.failures.front();
  if (decisive->witness) {
    results.title = stale_read_title(*decisive->witness);
    if (results.title.empty() && first.anomaly == lost_write_anomaly) results.title = first.summary;
  } else if (first.kind == FailureKind::outage && !may_concern_other_group(results, history)) {
    describe_outage(*decisive, history, stages, results);
  }
}

}  // namespace ordeal::harness
