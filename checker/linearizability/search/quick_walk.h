// A first quick attempt to judge an object: a short walk with a narrow frontier, straight from the collected
// operations. Pure; any thread.
//
// Most objects are small and easy. For them preparations (numbering the states, laying out what is open, allocating
// memory) take longer than the search. So this walk prepares nothing. It follows the calls and returns like frontier.h,
// by the rules 1 to 4, 7 and 8 of frontier.cc. It numbers states and slots as it meets them, and keeps everything in
// arrays of fixed size on the stack, which need not even be cleared.
//
// It cannot look ahead, so it never drops a configuration because of what comes later. Hence the return at which its
// frontier becomes empty is the first failing one. If the frontier becomes too wide, the walk goes on with the best few
// configurations, which can still reach the end. It gives up when that fails, after a number of steps, or when
// something has no room: more than 64 states, open required operations or indeterminate ones, or an operation whose
// effect depends on the state.

#pragma once

#include <cstddef>
#include <cstdint>

#include "checker/linearizability/problem/compact_problem.h"
#include "checker/linearizability/search/search.h"

namespace ordeal::checker {

struct QuickWalkOptions {
  std::size_t width = 24;  // while the answer is exact; at most quick_walk_most_width
  std::size_t beam = 2;    // how many configurations go on once there were more
  // How many configurations it may look at: so many plus `steps_an_operation` for each operation that it reaches.
  std::uint64_t steps = 1024;
  std::uint64_t steps_an_operation = 32;
};

inline constexpr std::size_t quick_walk_most_width = 48;

struct QuickWalkResult {
  SearchResult::Answer answer = SearchResult::Answer::unknown;
  std::uint32_t reached = 0;       // for not_linearizable the first failing return; otherwise how far it came
  std::size_t configurations = 0;  // how many were met
  Budget::Exceeded exceeded = Budget::Exceeded::nothing;
  bool fits = true;
};

// One walk with these options.
QuickWalkResult walk_quickly(const KeyOperations& key, Atom initial, Budget& budget, const QuickWalkOptions& options);
// A very narrow walk first, and a wider one if that cannot decide.
QuickWalkResult walk_quickly(const KeyOperations& key, Atom initial, Budget& budget);

}  // namespace ordeal::checker
