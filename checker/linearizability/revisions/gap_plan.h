// Plans which operations made the revisions that no answer claims.  Pure; any thread.
//
//   put x 5, no answer        get x -> 5, made by 4 @ 4      4 was made by the put of 5
//   put x 6, no answer        get y -> 7, made by 2 @ 2      3 was made by the put of x 6, the only change that is left
//
// The idea. Go backwards through the changes of each key. Every answer tells what the key held at its revision. If the
// last known change before it left something else, an open change must lie in between, and it must have made a gap.
// These changes are placed first, since answers require them. The remaining gaps are filled with puts that nobody saw:
// such a put is possible where no answer about its key comes before the key's next change. Those that will soonest be
// impossible are used first.
//
// A plan is a guess, and replaying it proves it right. But if no operation at all can satisfy a need, no plan can help,
// and that is a proof. Takes O(n log n).

#pragma once

#include <cstdint>
#include <vector>

#include "checker/linearizability/revisions/revision_facts.h"

namespace ordeal::checker {

struct GapPlan {
  bool impossible = false;                        // whatever made the gaps
  std::vector<std::uint32_t> contradiction = {};  // if impossible: the calls of the operations that prove it, if known
  // For each revision that is a gap: an index into facts.open, or, for a delete, its index in facts.observations plus
  // the size of facts.open; nobody: nothing is planned.
  std::vector<std::uint32_t> makers = {};
};

GapPlan plan_gaps(const RevisionFacts& facts);

}  // namespace ordeal::checker
