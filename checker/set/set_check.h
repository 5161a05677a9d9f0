// Does a set contain exactly what was added to it? Pure; one thread at a time.
//
// Operations: `add` (or `broadcast`, `write`) of an element to the set that the key names, and `read`, which returns a
// list of elements. The call of a read may restrict it to some of them, {"from":1,"to":50}; nil: all. Each element
// counts as an object of its own, so a read may look at its elements at different moments between its call and its
// return.
//
// An element is *known* as soon as its add has returned ok, or a read that saw it has returned.
//
//   lost       a read that was called after the element was known, and that asked for it, did not see it, nor did any
//              read that was called later
//   stale      the same, but a read that was called later saw it again
//   phantom    a read saw an element whose add was not called before the read returned, or whose adds all failed
//   duplicate  a read saw an element twice
//
//   0 invoke add 1   1 ok add 1   2 invoke read   3 ok read []      lost: 1 was known at event 1, the read began at 2
//
// Such a history can fail to be linearizable in no other way. An add can only turn an element from absent to present,
// so only the order of the adds and reads of that one element matters. An eventually consistent set may return old
// states, so for it `stale` is no violation.

#pragma once

#include <cstdint>
#include <memory>

#include "checker/event_check.h"

namespace ordeal::checker {

enum class SetPromise : std::uint8_t { linearizable, eventual };

struct SetOptions {
  SetPromise promise = SetPromise::linearizable;
  // Whether every set began empty. If false, it began with what its first read saw, if nothing had been added by then.
  bool began_empty = true;
  // Whether everything is read at the end. If so, an acknowledged element that was not read makes the verdict unknown.
  bool ends_with_a_read = true;
};

// Knows at each moment whether the events so far contain a violation, though an element that is lost by them may later
// turn out to be stale. The initial value must be a list of elements.
//
// not_exercised: no element was acknowledged, or none of them was read. unknown: with SetOptions::ends_with_a_read,
// some element was never read after it was known.
std::unique_ptr<ObjectCheck> set_check(const SetOptions& options = {});
std::unique_ptr<ObjectCheck> set_judge(SetPromise promise);  // for a history of which nothing else is known

}  // namespace ordeal::checker
