// Decides whether the appends, puts and reads of one key are linearizable, without searching: the longest reads tell
// the order. Pure; any thread.
//
// The idea. A read shows the put that its text began with and every append since, in their order:
//
//   put "x", append "a", append "b", get -> "xab", get -> "xa", append "c", put "y"
//
//   era of put "x":  put "x" | append "a" | get -> "xa" | append "b" | get -> "xab"
//   seen by no one:  append "c"; put "y"
//
// An era is what happens from one put, or from the start, to the next put. All reads of an era must be prefixes of the
// longest one. The era up to its longest read is a *block*: in every linearization its operations stand next to each
// other, in the order that the longest read gives; only reads of the same length may change places. An operation that
// nobody saw is a block by itself. It may stand anywhere between other blocks, but not before the block of the initial
// value. An indeterminate operation that nobody saw is left out; one that somebody saw has no return, so it never
// forces anything to come later.
//
// Theorem (as for the zones of registers: Gibbons & Korach 1997, Golab, Li & Shah 2011). Let f(B) be the first return
// in block B and s(B) the last call; for the block of the initial value f is before everything. There is a
// linearization iff within each block nothing returns before something earlier in it was called, and there are no two
// blocks A, B with f(A) < s(B) and f(B) < s(A).
// Proof. "Only if": A comes wholly before B or after it, and before means that nothing of B returned before something
// of A was called. "If": write A -> B when f(A) < s(B), so that A must come first. Assume a cycle of ->. Let X be the
// block on it with the largest s, and Y the one after X. Every block on the cycle has f < s(next) <= s(X). That
// includes Y, so Y -> X; but also X -> Y, and such a pair is excluded. So -> has no cycle, and any order of the blocks
// that respects it also respects real time.
//
// Which operation did a piece of the longest read come from? That is certain if only one can have been it: the only one
// with that value, or the only one that was called before the reads which show it had returned, and that had not
// returned before something earlier in the block was called. If several remain, one is guessed. "Linearizable" is a
// proof even so, since an order was found; but a failure proves nothing, so the answer is not_applicable, with the
// reason. The same holds if a read can be taken apart in two ways (appends "a", "aa").
//
// Takes O(n log n), plus the bytes that were read. append_first_look.h is tried first, as it is much cheaper.

#pragma once

#include "checker/linearizability/problem/order_result.h"

namespace ordeal::checker {

// For kv-append and list-append.
OrderResult append_order(const OrderQuestion& question);

// Skips the quick attempt of append_first_look.h.
OrderResult append_order_in_full(const OrderQuestion& question);

}  // namespace ordeal::checker
