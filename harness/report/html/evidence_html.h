// The sections of report.html with requests and responses, and with the nodes' configuration. Each is bounded in size,
// and empty if there is nothing to show. Pure; any thread.

#pragma once

#include <vector>

#include "harness/report/html/markup.h"
#include "harness/report/text/evidence_text.h"

namespace ordeal::harness {

Markup exchanges_section(const std::vector<OperationExchanges>& operations, const Results& results);
Markup configuration_section(const std::vector<NodeStart>& starts);

}  // namespace ordeal::harness
