// The part of a report that shows an outage: each node's progress over time, and what each kept logging. Pure; any
// thread.

#pragma once

#include "harness/record/events/history_digest.h"
#include "harness/report/html/markup.h"

namespace ordeal::harness {

// Empty if the nodes reported no index and repeated no line.
Markup outage_section(const Outage& outage, const HistoryDigest& history);

}  // namespace ordeal::harness
