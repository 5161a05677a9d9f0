// Walks along a history with the set of all its configurations, from one return to the next.  Pure; one thread a
// workspace.
//
// While the depth-first search follows one configuration to its end, this walk moves a whole set of them along the
// returns. It keeps those that survive each return and drops those that another one covers. It remembers nothing of the
// past, so the memory depends on the widest place of a history and not on its length. The return at which the set
// becomes empty ends the shortest prefix without a linearization (unless `look_ahead` ended the walk earlier).
//
//   0 --W1---1             at the return of W1: {state 1}
//     2 ----R2---- 5       at the return of W2: {state 2, R2 seen}
//        3 --W2--4         at the return of R2: {state 2}
//
// Options for histories where the set becomes too large:
//   - `width` bounds the set. The most promising configurations are kept, as in a beam search. One that reaches the end
//     still proves that there is a linearization.
//   - `merge` replaces several configurations by one that can do at least as much. Then more is possible than in
//     reality, so only an empty set proves something: that there is no linearization.
//   - `begin_behind` starts in the middle, with every configuration that could be there. If that set becomes empty, the
//     place where other walks got stuck is a wall, and nothing long before it needs to be searched.
//   - `go_back` lays the configurations beyond `width` aside, and returns to them when the others have failed. With a
//     width of one this is a depth-first search, and the fastest way to a linearization of a long history.

#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include "checker/linearizability/frontier/frontier_shelf.h"
#include "checker/linearizability/frontier/outline.h"
#include "checker/linearizability/problem/budget.h"

namespace ordeal::checker {

// Memory that several searches use one after the other, so that each does not allocate its own.
struct FrontierMemory {
  template <std::size_t Words>
  struct Shelves {
    Shelf<Words> now, then, block;
  };
  Shelves<0> no_words;
  Shelves<1> one_word;
  Shelves<4> four_words;
  Shelves<16> sixteen_words;
};

struct FrontierOptions {
  std::size_t width = 64;  // the largest number of configurations
  bool may_drop = true;    // false: give up if there are more
  // Instead of dropping configurations, replace several by one that can do whatever they can.
  bool merge = false;
  // Instead of dropping configurations, lay those beyond `width` aside, and go back to them when the others have
  // failed: a depth-first search that remembers every configuration it has tried.
  bool go_back = false;
  // Give up after this many steps plus `steps_a_return` for each return that was reached; 0: never. If there is a
  // linearization, the walk mostly moves on. If there is none, a walk that goes back would try everything before the
  // contradiction.
  std::uint64_t steps_at_first = 1000;
  std::uint64_t steps_a_return = 0;
  // With go_back: give up after this many steps without reaching a new return; 0: never.
  std::uint64_t steps_in_vain = 0;
  // Begin after this many returns, or a few more, with whatever could be there; 0: at the start. Not with go_back.
  std::uint32_t begin_behind = 0;
  std::uint32_t end_behind = 0;  // give up after passing this many returns; 0: never
  // Drop a configuration as soon as some later operation could never succeed in it. Without this the walk is slower,
  // but the set becomes empty exactly at the return that ends the shortest prefix without a linearization, not before.
  bool look_ahead = true;
};

struct FrontierResult {
  enum class End : std::uint8_t {
    reached_the_end,  // linearizable, unless `merged`
    empty,            // not linearizable, unless `dropped`
    too_wide,      // a bound was reached: `width` without `may_drop`, `steps_a_return`, `steps_in_vain` or `end_behind`
    exceeded,      // the budget ended
    too_many_open  // more than 64 at once; this engine cannot handle that
  };

  End end = End::empty;
  bool dropped = false;  // configurations were dropped because of `width`
  // Configurations were replaced because of `width`, or the first ones were invented by `begin_behind`.
  bool merged = false;
  bool foresaw = false;            // configurations were dropped because of `look_ahead`
  std::uint32_t reached = 0;       // every return before this position was passed
  std::uint32_t returns = 0;       // how many were passed
  std::size_t configurations = 0;  // how many were met
  std::size_t bytes = 0;
  Budget::Exceeded exceeded = Budget::Exceeded::nothing;
};

// Changes `outline` while it runs; afterwards the outline can be used again.
FrontierResult walk_frontier(Outline& outline, FrontierMemory& memory, Budget& budget, const FrontierOptions& options);

}  // namespace ordeal::checker
