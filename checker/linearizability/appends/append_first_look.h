// A quick first attempt to order the appends, puts and reads of one key, before append_order.h does its preparations.
// Pure; any thread.
//
// If no operations overlap, there is only one order, and one pass along it decides. Otherwise most appends take effect
// roughly in the order of their calls. So a text is taken apart by trying those that were called first; nothing needs
// to be sorted or indexed by value:
//
//   appends, by call:  "a" "b" "c" "d"           trying "a"
//   a read:            "bacd"                    trying "a", "b": it is "b";  "a";  "c";  "d"
//
// This guesses which operation a piece came from, and which put a read began with: the one called last that fits. If
// the resulting blocks can be ordered (see the theorem in append_order.h), that order is a proof in spite of the
// guesses. If not, or after a few attempts per operation, the answer is not_applicable.

#pragma once

#include "checker/linearizability/problem/order_result.h"

namespace ordeal::checker {

// For kv-append; for lists the answer is always not_applicable.
OrderResult append_first_look(const OrderQuestion& question);

}  // namespace ordeal::checker
