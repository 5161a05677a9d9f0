// Assigns open puts that nobody saw to the gaps for which no answer tells who made them.  Pure; any thread.
//
//   gaps 3, 5            the put of y suits only 3, since y was read at 5 and had been made before; that of x both
//   open: x 6, y 1       3: y 1, since it suits no later gap;  5: x 6
//
// This is scheduling with deadlines: among the puts that suit a gap, the one is taken that will soonest suit no gap any
// more. If each key is free during a single period, this fills all gaps whenever that is possible.

#pragma once

#include <cstdint>
#include <vector>

#include "checker/linearizability/revisions/revision_facts.h"

namespace ordeal::checker {

// After the revision `from` and up to `to`, no unseen change of this key is possible.
struct BlockedRange {
  KeyId key = no_key;
  Revision from = 0, to = 0;
};

// `makers`, by revision: an index into facts.open, a larger number for another maker, or nobody: to be filled.
void fill_gaps(const RevisionFacts& facts, std::vector<BlockedRange> blocked, std::vector<std::uint32_t>& makers);

}  // namespace ordeal::checker
