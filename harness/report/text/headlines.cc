#include "harness/report/text/headlines.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>

#include "checker/pipeline/check_kind.h"
#include "harness/record/events/crash_report.h"
#include "harness/record/events/failure_window.h"
#include "harness/text/quantities.h"

namespace ordeal::harness {
namespace {

// Leaders of different terms are legal, and would distract from the finding.
std::optional<LeaderOverlap> overlap_until(std::chrono::nanoseconds end, const RoleHistory& roles) {
  std::optional<LeaderOverlap> best;
  std::vector<const RoleSpan*> leading;
  for (const RoleSpan& span : roles.spans()) {
    if (!span.leads() || span.first > end) continue;
    std::erase_if(leading, [&](const RoleSpan* other) { return other->last <= span.first; });
    for (const RoleSpan* other : leading) {
      const LeaderOverlap overlap{other, &span};
      if (overlap.in_one_term()) return overlap;
      // A single response may have been delayed.
      if (span.last > span.first && (other->term == 0 || span.term == 0)) best = overlap;
    }
    leading.push_back(&span);
  }
  return best;
}

std::string overlap_text(const LeaderOverlap& overlap) {
  const auto name = [](const RoleSpan* span) {
    return span->term == 0 ? span->node : fmt::format("{} (term {})", span->node, span->term);
  };
  return fmt::format("{} and {} both claimed to be leader from {} to {}. {}", name(overlap.earlier),
                     name(overlap.later), window_time_text(overlap.later->first), window_time_text(overlap.end()),
                     overlap.in_one_term() ? "Raft allows one leader per term."
                                           : "They report no terms, so one may be a deposed leader.");
}

}  // namespace

std::optional<LeaderOverlap> split_brain(const RoleHistory& roles) {
  const std::optional<LeaderOverlap> overlap = overlap_until(std::chrono::nanoseconds::max(), roles);
  return overlap && overlap->in_one_term() ? overlap : std::nullopt;
}

std::vector<Headline> headlines_of(const Results& results, const HistoryDigest& history) {
  std::vector<Headline> headlines;
  if (results.verdict < checker::Verdict::unavailable || results.findings.empty()) return headlines;
  if (results.broken_rule) return headlines;  // its finding says more
  if (results.outage && !results.outage->logged.empty()) {
    const auto& [node, text, times] = results.outage->logged.front();
    headlines.push_back({"Kept logging", fmt::format("{}, {} times: {}", node, grouped(times), text)});
  }
  if (const auto overlap = overlap_until(failure_window(results, history).to, history.roles()))
    headlines.push_back({"Two leaders", overlap_text(*overlap)});
  const auto worst = std::ranges::max_element(results.findings, {}, &checker::Finding::verdict);
  const auto crash = std::ranges::find(results.exits, false, &NodeExit::expected);
  if (crash != results.exits.end() && checker::check_kind(worst->check) != checker::CheckKind::exits) {
    std::string text = fmt::format("{} at {}, {}", crash->node, window_time_text(crash->time), crash_text(*crash));
    if (!crash->was_overdue && crash_report(*crash).cause.empty() && !crash->last_lines.empty())
      text += fmt::format("; its last line was: {:.200}", crash->last_lines.back());
    headlines.push_back({"Crash", text});
  }
  return headlines;
}

}  // namespace ordeal::harness
