// Looks for an order of a register's blocks in which every failed cas has a place: the last step of judging by zones
// (zones.h), for histories that have a linearization without the failed cas.  Pure; any thread.

#pragma once

#include <cstddef>
#include <span>
#include <vector>

#include "checker/linearizability/problem/budget.h"
#include "checker/linearizability/zones/register_stages.h"
#include "checker/linearizability/zones/zones.h"

namespace ordeal::checker::zones {

// A history whose blocks do not contradict each other. All of it must outlive the call.
struct StagedHistory {
  Times times;                        // only of operations that were called before the cut
  std::span<const Stage> stages;      // the first one is that of the initial value
  std::span<const StageId> of_state;  // for each state: its stage, no_stage or several
};

// linearizable: they have places. not_applicable: they have none in the orders that were tried, but another one might
// do; or a limit ended the search. Changes the blocks. `held`: the bytes that the caller holds meanwhile, which count
// for the budget and for the result.
ZonesResult place_failed_cas(const StagedHistory& history, std::vector<Block>& blocks, Budget& budget,
                             std::size_t held);

}  // namespace ordeal::checker::zones
