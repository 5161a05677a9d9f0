// Decides whether a store with revisions is linearizable, by sorting instead of searching.  Pure; any thread.
//
// The idea. Every change has a number, and every answer tells how many changes the store had seen. So the answers give
// the order, for all keys together:
//
//   put x 5 -> 2        revision 2: put x 5, then all operations with revision 2 that changed nothing
//   get x -> 5 @ 3      revision 3: no answered change has this number, so an indeterminate one made it
//   put y 1 -> 4        revision 4: put y 1
//
// There is a linearization iff
//   1. every revision from the first to the last that was seen has one change that made it;
//   2. replayed in that order, every answer agrees with what the store holds at its revision;
//   3. no operation returned before one with a lower revision was called. (At the same revision the change comes first,
//      and the others may have any order.)
// "Only if" is clear, and 1 to 3 describe an order that respects real time.
//
// Gaps. A revision that no answered put or cas has was made by an indeterminate operation, or by a delete that found
// its key (a delete's answer would be the same if it had found nothing). For many gaps, reads tell who made them. Where
// they do not, any put that nobody saw will do (gap_plan.h). Such a plan is replayed (revision_play.h). If it fails,
// others are tried with a limited number of steps for each operation; after that the answer is not_applicable. So it is
// if some answer has no revision.
//
// Takes O(n log n) even with thousands of indeterminate operations, as long as the plan holds.

#pragma once

#include "checker/linearizability/problem/order_result.h"

namespace ordeal::checker {

// For kv-revisions, with all keys together.
OrderResult revision_order(const OrderQuestion& question);

}  // namespace ordeal::checker
