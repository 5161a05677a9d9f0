// Chooses the lines of the nodes' logs that explain a failure. Needs only the run directory. Any thread.

#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "harness/record/events/failure_window.h"
#include "harness/record/logs/timed_log.h"

namespace ordeal::harness {

// For each log and topic, the few lines of the window that are nearest to a moment, with repeats folded. The first
// change of role after the window is added, and the last one before it if the window has none. A line with which one of
// `quoted` ends has the topic `failure`. Sorted by time. Large logs take time, but no memory; what cannot be read is
// left out.
std::vector<LogLine> log_excerpt(const std::filesystem::path& run_folder, const FailureWindow& window,
                                 const LogTiming& timing, const std::vector<std::string>& quoted = {});

}  // namespace ordeal::harness
