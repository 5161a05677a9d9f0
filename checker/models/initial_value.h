// Finds out what the objects held when the history began, if nobody says so.  Pure; one thread.
//
// A read reveals the initial value if nothing else can have written what it saw. That is, no operation with this value
// was called before the read returned (not even one that failed, for it may have taken effect nevertheless, and that is
// the kind of fault to be found), and nobody had seen the object change when the read was called. A failed cas counts
// only if the value that it expected is nil or may have been written.
//
//   0 invoke write 5; 0 info write 5; 1 invoke read; 1 ok read 0      it began with 0
//
// A successful cas counts as a read of the value that it expected. For a list that only grows, every read shows its
// beginning. If objects differ, the most frequent value counts, and those that show another one remain violations.

#pragma once

#include <cstdint>
#include <optional>

#include "checker/event_source.h"
#include "checker/models/model.h"

namespace ordeal::checker {

struct InitialValue {
  Value value = {};         // suitable as LinearizableOptions::initial
  std::uint64_t event = 0;  // the return of the first read that revealed it
  // Whether objects agree about it. If not, each of them began with a value of its own, and no single value suits all.
  bool agreed = true;
};

// Looks at the first events of the source, at most a hundred thousand. Rewinds it before and after. nullopt: the
// model's usual value explains the reads as well.
std::optional<InitialValue> initial_value(EventSource& source, const Model& model);

}  // namespace ordeal::checker
