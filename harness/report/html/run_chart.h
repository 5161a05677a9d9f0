// A run on one time axis: faults, throughput, what failed, latencies, all aligned. Pure; any thread.

#pragma once

#include "harness/record/events/history_digest.h"
#include "harness/record/results/results.h"
#include "harness/report/html/markup.h"

namespace ordeal::harness {

// An <svg>; empty if the history holds nothing to draw. Its size does not grow with the history.
Markup run_chart(const Results& results, const HistoryDigest& history);

}  // namespace ordeal::harness
