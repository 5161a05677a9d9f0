// The nodes' log lines around a failure: first those that matter, then the others, collapsed. Pure; any thread.

#pragma once

#include <string>
#include <vector>

#include "harness/record/results/log_line.h"
#include "harness/report/html/markup.h"

namespace ordeal::harness {

// `nodes` is the directory of the logs, for links. Empty if there are no lines.
Markup log_tables(const std::vector<LogLine>& lines, const std::string& nodes);

}  // namespace ordeal::harness
