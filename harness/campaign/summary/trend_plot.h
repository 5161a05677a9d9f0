// Plots the last campaigns, the newest on the right, with a line per build: the share of failed runs, the throughput,
// and the longest stall. Pure; any thread.

#pragma once

#include <vector>

#include "harness/campaign/summary/campaign_summary.h"
#include "harness/report/html/markup.h"

namespace ordeal::harness {

// `trend` has the newest campaign first. Empty if there are fewer than two campaigns.
Markup trend_plot(const std::vector<TrendRow>& trend);

}  // namespace ordeal::harness
