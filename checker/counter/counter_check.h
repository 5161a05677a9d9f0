// Does each increment count exactly once? Pure; one thread at a time.
//
// The key names the counter. `increment` is called with {"delta":1,...} (or plainly 1; always more than 0), and its ok
// return says {"value":17,...} (or plainly 17), the counter just after it. `read` returns the counter (nil: 0). A
// client may send an increment several times until it is answered; all of that is one operation. An ok return may
// contain the answer to a retry of the same increment: {"value":17,"index":9,"again":{"value":17,"index":9}}.
//
// Checked as the events come:
//   at least   an operation returns at least what any operation that had returned before its call saw, and at least the
//              sum of all increments that had been acknowledged before its call; an increment adds its own delta.
//              Less means that an increment was lost, or that the answer is stale.
//   at most    it returns at most the sum of all increments that were called before its return and have not failed.
//              More means that an increment was applied twice.
//   own        the steps from value - delta to value of two increments do not overlap; with deltas of 1, no two
//              increments return the same value.
//   again      a retry gets the first answer again.
// Checked at the end, when it is known which increments were never answered:
//   counted    an operation returns at most the sum of the acknowledged increments that returned no more than it did,
//              and of the unanswered ones that were called before its return.
//
//   1 ok increment 1    3 ok increment 3    and no third increment was called: 3 breaks "at most"
//
// With deltas of 1 this is exact: a history passes if and only if it is linearizable. The values that increments return
// give their order. A gap in these values must be filled by an unanswered increment that was called before anybody saw
// past the gap. Later gaps have later deadlines, so the gaps can be filled if and only if there are enough such
// increments for each prefix of them.

#pragma once

#include <cstdint>
#include <memory>

#include "checker/event_check.h"

namespace ordeal::checker {

// What a counter held before its first operation. Where that is unknown, the first answer tells, if it is more than all
// increments that were called by then come to.
enum class CounterBegin : std::uint8_t { zero, unknown };

// not_exercised: no increment succeeded.
std::unique_ptr<ObjectCheck> counter_check(CounterBegin begin = CounterBegin::zero);

}  // namespace ordeal::checker
