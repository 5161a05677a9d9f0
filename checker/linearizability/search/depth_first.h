// A depth-first search that remembers every configuration it has met.  Pure; any thread.
//
// It handles every problem: operations that transform the state, any number of open and optional operations, and
// requests for the possible final states. search.h says what it has in common with the other search; its rules are
// explained in depth_first.cc.

#pragma once

#include "checker/linearizability/search/search.h"

namespace ordeal::checker {

SearchResult search_depth_first(const Problem& problem, Budget& budget, const SearchOptions& options = {});

}  // namespace ordeal::checker
