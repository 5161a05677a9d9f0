// An event reduced to numbers, as the fast algorithms read it: no allocation.  Plain value; any thread.
//
// What no verdict depends on (time, node, error) is left out; EventSource::fetch reads it again for the few events that
// a witness shows.

#pragma once

#include <cstdint>

#include "checker/atom.h"
#include "checker/event.h"
#include "checker/vocabulary.h"

namespace ordeal::checker {

struct CompactEvent {
  std::uint64_t index = 0;
  Process process = 0;           // never the nemesis
  Atom value = {};               // argument or result; of a cas with a list of two: the expected value
  Atom second = Atom::absent();  // the new value of such a cas
  KeyId key = no_key;
  Verb f = verb::read;
  EventType type = EventType::invoke;
  bool mismatch = false;  // its error is "mismatch": a cas that was evaluated and did not match
  // Padding with a name. Without it a copy would write only 39 bytes, the last of them by an unaligned store, and a
  // load of the whole last word would have to wait for that.
  bool unused = false;
};
static_assert(sizeof(CompactEvent) == 40);

// Adds new words to the vocabulary. The event must not be the nemesis' own.
CompactEvent compact(const Event& event, Vocabulary& vocabulary);

}  // namespace ordeal::checker
