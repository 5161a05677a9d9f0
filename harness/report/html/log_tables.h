// The nodes' logs as HTML: a selection for the report, and logs.html, since no link can open a plain log at a line. Any
// thread.

#pragma once

#include <string>
#include <vector>

#include "harness/record/logs/timed_log.h"
#include "harness/report/html/markup.h"

namespace ordeal::harness {

// Links into logs.html, relative to the run directory. `file` is "stderr.log" or "stdout.log"; `number` counts from 1.
std::string log_line_url(const std::string& node, const std::string& file, std::uint64_t number);
std::string log_time_url(std::chrono::nanoseconds time);

// First the lines that matter, then the others, collapsed. Empty if there are no lines.
Markup log_tables(const std::vector<LogLine>& lines, bool has_logs_page);

// Merges the logs in `nodes` by time. Of long logs it keeps the lines near `at`, and those near the links of `report`.
std::string logs_page(const std::filesystem::path& nodes, const LogTiming& timing, std::chrono::nanoseconds at,
                      const std::string& report, const std::string& legend);

}  // namespace ordeal::harness
