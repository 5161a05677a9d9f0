// What the streaming check of registers reports about a key, and its limits.  Plain values; any thread.

#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "checker/vocabulary.h"

namespace ordeal::checker {

// The contradiction found on one key.
struct StreamViolation {
  enum class Kind : std::uint8_t {
    never_written,  // a value was read, or expected by a cas, but nobody had written it
    overwritten,    // a value was read, or expected by a cas, but had been replaced for good before the call
    two_values,     // operations on two values would each have to precede the other
    chain,          // a value was read after a cas had replaced it
    two_cas,        // two cas took effect that both expect the same value
    cas_cycle,      // cas that each wait for another one's value
    failed_cas,     // a cas saw another value than it expected, although nothing can have replaced that
  };
  Kind kind = Kind::never_written;
  KeyId key = no_key;
  std::uint64_t event = 0;                 // Event::index of the completion that ends the shortest failing prefix
  std::uint64_t call = 0;                  // Event::index of its call
  std::vector<std::uint64_t> events = {};  // calls or completions of the operations that contradict each other
};

struct UndecidedKey {
  KeyId key = no_key;
  std::string reason;
};

struct StreamLimits {
  // After at least this many writes to a key, values that nobody can read any more are dropped. Never changes a
  // verdict.
  std::uint32_t forget_after = 12;
  // A key is undecided if more values than this were seen and may still be read, as each event might have to look at
  // all of them.
  std::uint32_t most_live = 4096;
  // How often the Horizon advances; 0: as often as it costs little. Never changes a verdict.
  std::uint64_t events_between_horizons = 0;
};

}  // namespace ordeal::checker
