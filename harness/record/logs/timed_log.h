// Reads a node's log, and puts each line on the clock of the history. Needs only the run directory. Any thread.
//
// Timestamps in a log have an unknown time zone. The line that the harness writes when it starts the node reveals it:
//
//   --- ordeal: starting n1 at 0.029 s: raftd ...
//   2026-12-24T10:05:18.079 info recovered ...      some ms later: so this time, in whatever zone, is about 0.029 s
//
// A line without a plausible timestamp gets the interval in which the log grew to contain it. Without samples, that is
// the interval between the timestamps before and after it.

#pragma once

#include <chrono>
#include <filesystem>
#include <functional>
#include <optional>

#include "harness/record/results/log_line.h"
#include "harness/record/results/run_samples.h"

namespace ordeal::harness {

struct LogTiming {
  // The wall clock at time 0 of the history, since 1970. 0: not known; then lines may get times that are too early by
  // as much as the node took from its start to its first line.
  std::chrono::nanoseconds zero{0};
  std::chrono::nanoseconds end{0};    // of the run
  std::chrono::nanoseconds ready{0};  // until then, the cluster was starting
  bool clock_faults = false;          // so samples are more reliable than timestamps
  RunSamples samples{};
  std::optional<std::chrono::nanoseconds> cutoff{};  // checks ignore what may have been written from then on
};

// `file` is nodes/NAME/FILE. Visits the lines in order; their topic is `harness`, `startup` or `other`.
void read_timed_log(const std::filesystem::path& file, const LogTiming& timing,
                    const std::function<void(LogLine&)>& visit);

std::uint64_t last_line_before_cutoff(const std::filesystem::path& file, const LogTiming& timing);

}  // namespace ordeal::harness
