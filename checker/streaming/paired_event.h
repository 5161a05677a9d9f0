// The input of the streaming check of a key. Plain values; any thread.

#pragma once

#include <cstdint>
#include <limits>
#include <vector>

#include "checker/compact_event.h"

namespace ordeal::checker {

// A moment is Event::index + 1, so that there is one before all events.
using Moment = std::uint64_t;
inline constexpr Moment before_all = 0;
inline constexpr Moment never = std::numeric_limits<Moment>::max();

// An event, with the time and the arguments of its call.
struct PairedEvent {
  Moment now = before_all;       // of the event
  Moment called = before_all;    // when its call happened; for a call the same as `now`
  Atom value = {};               // the value of the call; for the completion of a read, what it read
  Atom second = Atom::absent();  // the new value of a cas
  KeyId key = no_key;
  Verb f = verb::read;
  EventType type = EventType::invoke;
  bool mismatch = false;  // for a completion: its error is "mismatch"
};

struct Straggler {
  KeyId key = no_key;
  Moment called = before_all;
};

// What was open at a moment. All reads and cas that are still open were called at `oldest` or later. The exceptions are
// the stragglers, which were already open at the two previous horizons. A straggler holds up only its own key.
struct Horizon {
  Moment oldest = before_all;
  std::vector<Straggler> stragglers = {};
};

}  // namespace ordeal::checker
