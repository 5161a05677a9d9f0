// How the number of distinct behaviors grew over the runs of a campaign. Runs are ordered by their numbers, so the
// curve does not depend on shards or interruptions. Pure; any thread.

#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "harness/campaign/index/campaign_index.h"
#include "harness/report/html/markup.h"

namespace ordeal::harness {

struct BehaviorCurve {
  BehaviorKind kind = BehaviorKind::log_template;
  std::vector<FirstSeen> behaviors{};  // in the order of their discovery
  std::vector<std::size_t> totals{0};  // totals[n]: how many the first n runs reached

  std::size_t runs() const { return totals.size() - 1; }
  std::size_t recent_runs() const { return (runs() + 3) / 4; }
  std::size_t recently_new() const { return totals.back() - totals[runs() - recent_runs()]; }
};

// Both lists are ordered by run number.
BehaviorCurve behavior_curve(BehaviorKind kind, std::vector<FirstSeen> behaviors, const std::vector<BriefRun>& runs);

// "still rising" if the last quarter of the runs added more than 1 %; else "flat", "too few runs" or "limit reached".
const char* curve_trend(const BehaviorCurve& curve);

// "Distinct log messages: 31, with 2 new in the last 25 of 100 runs (still rising)."
std::string curve_summary(const BehaviorCurve& curve);
Markup curve_html(const BehaviorCurve& curve);

}  // namespace ordeal::harness
