// The tables of report.html, each an HTML fragment; empty if there is nothing to show. Pure; any thread.

#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "harness/report/html/report_html.h"
#include "harness/report/model/fault_spans.h"
#include "harness/report/model/results.h"

namespace ordeal::harness {

// Untrusted text of at most so many characters, ready for a page.
std::string shown(std::string_view text, std::size_t most = 400);

// All keys that fail, if there are several, with node and time, since these may be what they have in common.
std::string failing_keys_table(const Results& results);
std::string operation_table(const Results& results);
std::string error_table(const Results& results);
std::string fault_count_table(const Results& results);
std::string fault_table(const std::vector<FaultSpan>& spans);  // every single one, as the chart shows them
std::string coverage_table(const RunCoverage& coverage);       // situations that never came up are last
std::string exit_table(const Results& results, const ReportLinks& links);
// The copies that were made at a violation, with links into them.
std::string frozen_table(const Results& results, const ReportLinks& links);
// Links to the logs of every node that the history or an exit names.
std::string node_links(const Results& results, const HistoryDigest& history, const ReportLinks& links);

}  // namespace ordeal::harness
