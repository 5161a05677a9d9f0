// Finds what the nodes wrote to their logs around some moments of a run. Needs only the run folder. One thread.
//
// Log lines have wall clock times in an unknown time zone, while the history has a clock of its own. So the harness
// writes a line into each log when it starts the node, with the time on the history's clock:
//
//   --- ordeal: starting n1 at 0.029 s: raftd ...
//   2026-12-24T10:05:18.079 info recovered ...      some ms later: so this time, in whatever zone, is about 0.029 s

#pragma once

#include <chrono>
#include <cstddef>
#include <filesystem>
#include <vector>

#include "harness/report/model/log_line.h"

namespace ordeal::harness {

struct LogExcerptOptions {
  std::vector<std::chrono::nanoseconds> moments;  // on the history's clock
  // The wall clock at time 0 of the history, since 1970. 0: not known; then lines may get times that are too early by
  // as much as the node took from its start to its first line.
  std::chrono::nanoseconds zero{0};
  std::chrono::nanoseconds before = std::chrono::seconds(1), after = std::chrono::milliseconds(200);
  std::size_t per_node = 15;
};

// For each log of a node the lines from `before` the first moment to `after` the last one. If there are more than
// `per_node`, those nearest to a moment are chosen. The last line before that time is added, since it tells what state
// the node was in. Sorted by time. Logs of many gigabytes take time, but no memory; what cannot be read is left out.
std::vector<LogLine> log_excerpt(const std::filesystem::path& run_folder, const LogExcerptOptions& options);

}  // namespace ordeal::harness
