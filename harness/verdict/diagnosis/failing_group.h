// Relates a failure to the groups of a cluster with roles. Pure; any thread.

#pragma once

#include "harness/record/events/history_digest.h"
#include "harness/record/results/results.h"

namespace ordeal::harness {

// Adds to each finding about a key the group that held the key at the time, if that is known.
void name_failing_groups(Results& results, const HistoryDigest& history);

// Whether the failure may have happened in another group than the one whose leaders and terms the history shows.
bool may_concern_other_group(const Results& results, const HistoryDigest& history);

}  // namespace ordeal::harness
