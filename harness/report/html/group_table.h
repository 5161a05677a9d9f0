// The report's table of roles and groups, with their members and leaders over time. Pure; any thread.

#pragma once

#include "harness/record/events/history_digest.h"
#include "harness/report/table.h"

namespace ordeal::harness {

ReportTable topology_table(const std::vector<GroupChange>& changes);

}  // namespace ordeal::harness
