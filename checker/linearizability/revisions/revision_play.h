// Replays a store with revisions from the first to the last, and chooses who made the gaps.  Pure; any thread.
//
// At each gap the planned maker is tried first (gap_plan.h). If a later answer then disagrees with the store, the
// latest gap gets the next possible maker, and so on. This search ends when all answers agree, when no possible maker
// is left, or after a number of steps. Usually the plan is right, and one pass is enough.

#pragma once

#include <cstdint>

#include "checker/linearizability/revisions/gap_plan.h"
#include "checker/linearizability/revisions/revision_facts.h"

namespace ordeal::checker {

// not_applicable: the steps ran out.
OrderResult::Answer play_revisions(const RevisionFacts& facts, const GapPlan& plan, std::uint64_t most_steps);

}  // namespace ordeal::checker
