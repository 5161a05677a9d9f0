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

struct LeaderOverlap {
  const RoleSpan *earlier, *later;

  std::chrono::nanoseconds end() const { return std::min(earlier->last, later->last); }
  bool has_terms() const { return earlier->term != 0 && later->term != 0; }
  bool in_one_term() const { return has_terms() && earlier->term == later->term; }
};

// The last that began before the failure showed, but one within a term goes first.
std::optional<LeaderOverlap> overlap_near(const FailureWindow& window, const RoleHistory& roles) {
  std::optional<LeaderOverlap> best;
  std::vector<const RoleSpan*> leading;
  for (const RoleSpan& span : roles.spans()) {
    if (!span.leads() || span.first > window.to) continue;
    std::erase_if(leading, [&](const RoleSpan* other) { return other->last <= span.first; });
    for (const RoleSpan* other : leading) {
      const LeaderOverlap overlap{other, &span};
      // A single response may have been delayed.
      const bool counts = span.last > span.first && (!overlap.has_terms() || overlap.end() >= window.from);
      if (overlap.in_one_term()) return overlap;
      if (counts) best = overlap;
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
                     : overlap.has_terms() ? "That alone is legal, since the terms differ."
                                           : "They report no terms, so one may be a deposed leader.");
}

}  // namespace

std::vector<Headline> headlines_of(const Results& results, const HistoryDigest& history) {
  std::vector<Headline> headlines;
  if (results.verdict < checker::Verdict::unavailable || results.findings.empty()) return headlines;
  if (results.broken_rule) return headlines;  // its finding says more
  if (results.outage && !results.outage->logged.empty()) {
    const auto& [node, text, times] = results.outage->logged.front();
    headlines.push_back({"Kept logging", fmt::format("{}, {} times: {}", node, grouped(times), text)});
  }
  FailureWindow window = failure_window(results, history);
  if (results.outage) window.from = results.outage->from;
  if (const auto overlap = overlap_near(window, history.roles()))
    headlines.push_back({"Two leaders", overlap_text(*overlap)});
  const auto worst = std::ranges::max_element(results.findings, {}, &checker::Finding::verdict);
  const auto crash = std::ranges::find(results.exits, false, &NodeExit::expected);
  if (crash != results.exits.end() && checker::check_kind(worst->check) != checker::CheckKind::exits) {
    std::string text = fmt::format("{} at {}, {}", crash->node, window_time_text(crash->time), crash_text(*crash));
    if (crash_report(*crash).cause.empty() && !crash->last_lines.empty())
      text += fmt::format("; its last line was: {:.200}", crash->last_lines.back());
    headlines.push_back({"Crash", text});
  }
  return headlines;
}

}  // namespace ordeal::harness
