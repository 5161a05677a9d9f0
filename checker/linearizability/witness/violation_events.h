// Fetches the full events that a witness is made of.  Pure; one thread at a time.

#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <vector>

#include "checker/event_source.h"

namespace ordeal::checker {

// Where a history fails, and why, as far as that is known.
struct ViolationPlace {
  std::function<bool(KeyId)> concerned;  // the keys that were judged together
  std::uint64_t event = 0;               // Event::index of the failing return
  // Event::index of calls or returns of the operations that contradict each other; empty: unknown.
  std::vector<std::uint64_t> contradiction = {};
  std::uint64_t steps = 0;  // search steps that it took to find the violation
};

struct ViolationEvents {
  History events = {};
  bool begins_in_the_middle = false;  // earlier events were left out
  bool in_part = false;               // only the events of the contradiction are there
  std::uint64_t calls = 0;            // the number of calls of these keys up to the failing event
};

// All events of these keys. If there are more than `most` up to the failing one: only the events of the contradicting
// operations, if these are known; otherwise the last events, with whole operations. Up to `most` events after the
// failing one are added. nullopt: `stop`, which is asked now and then and may be empty, returned true.
std::optional<ViolationEvents> events_around(EventSource& source, const ViolationPlace& place, std::size_t most,
                                             const std::function<bool()>& stop = {});

// Event::index of the events at these positions, which must ascend. Positions count the events of clients. For
// positions beyond the end, returns that of the last event.
std::vector<std::uint64_t> event_indices(EventSource& source, const std::vector<std::uint32_t>& positions);

}  // namespace ordeal::checker
