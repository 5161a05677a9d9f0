// Finds some of the states in which a long history may end.  Pure; any thread.

#pragma once

#include <cstddef>
#include <vector>

#include "checker/linearizability/search/search.h"

namespace ordeal::checker {

// Up to `limit` ends of linearizations in different states: one found by a walk along all operations, and others that
// order the last operations differently. Empty: none was found within the budget, or the problem does not suit such a
// walk.
std::vector<SearchEnd> some_ends(const Problem& problem, Budget& budget, std::size_t limit);

}  // namespace ordeal::checker
