// Sums up what the runs in a store's index have covered, so that a report need not read every run. One thread.

#pragma once

#include <cstdint>

#include "harness/campaign/index/database.h"

namespace ordeal::harness {

// The table `coverage` holds rows only within a transaction. This moves them, for the runs from `first_id` on, to the
// sums in `covered`, and counts each of those runs in the parts that untested() examines. The `proof` of a run is 0 if
// it tested nothing, 1 if it is unverified, and 2 otherwise.
void sum_coverage(Database& database, std::int64_t first_id);

}  // namespace ordeal::harness
