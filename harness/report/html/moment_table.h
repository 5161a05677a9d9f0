// Shows what led to a failure, line by line on one clock: the operations of clients, faults and leaders, and beside
// them what the nodes wrote to their logs. Pure; any thread.
//
//   09:06:55.938                                      n5  term 2: follower, led by nobody
//   09:06:56.319   n4 says that it leads, in term 3   n2  term 3: follower, led by server 4
//   09:06:56.335   n3 answers process 2: read → 2229 ✗

#pragma once

#include <chrono>
#include <string>
#include <vector>

#include "harness/report/html/markup.h"
#include "harness/report/model/history_digest.h"
#include "harness/report/model/log_line.h"
#include "harness/report/model/results.h"

namespace ordeal::harness {

// The moments that matter, on the history's clock: those of the events that prove a violation. Without such a proof:
// when a violation was seen during the run; else when nodes ended by themselves; else the end of the run, if its
// verdict is unavailable. Empty: nothing failed, or it is not known when.
std::vector<std::chrono::nanoseconds> moments_of(const Results& results);

// An HTML table; empty if there are no moments. `nodes`: the folder with the nodes' logs, for links; empty: no links.
Markup moment_table(const Results& results, const HistoryDigest& history, const std::vector<LogLine>& log,
                    const std::string& nodes);

}  // namespace ordeal::harness
