// Reduces a history that is not linearizable to the few operations that contradict each other.  Pure; any thread.

#pragma once

#include <cstdint>
#include <limits>
#include <vector>

#include "checker/linearizability/problem/budget.h"
#include "checker/linearizability/problem/problem.h"

namespace ordeal::checker {

struct Core {
  static constexpr std::uint32_t nobody = std::numeric_limits<std::uint32_t>::max();

  std::vector<std::uint32_t> operations = {};  // ascending indices into key.prepared
  std::vector<bool> optional = {};             // for each: they contradict each other even if it never happened
  StateId initial = 0;                         // the state before the first of them: the key's initial state, or ...
  std::uint32_t anchor = nobody;  // ... the state that this operation fixes, the first in the core that must happen
};

// `position` is where the shortest failing prefix ends; the operation that returns there is in the core. Leaving out or
// relaxing an operation cannot create a contradiction, so the whole history has no linearization either. If the budget
// ends, returns the smallest core so far. A core of few operations is minimal: if any one of them but the anchor is
// relaxed as well (an observer dropped, any other made optional), there is a linearization.
Core shrink(KeyHistory& key, std::uint32_t position, Budget& budget);

// The operation that returns at `position`, as an index into key.prepared.
std::uint32_t returning_at(const KeyHistory& key, std::uint32_t position);

}  // namespace ordeal::checker
