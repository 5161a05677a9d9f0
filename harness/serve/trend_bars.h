// The last nights of each build at a glance, as HTML: one bar for each night, the newest on the right, for the share of
// failed runs, for successful operations a second, and for the longest pause. Pure; any thread.

#pragma once

#include <vector>

#include "harness/campaign/night.h"
#include "harness/report/html/markup.h"

namespace ordeal::harness {

// `trend` has the newest night first. Empty if there are fewer than two nights.
Markup trend_bars(const std::vector<TrendRow>& trend);

}  // namespace ordeal::harness
