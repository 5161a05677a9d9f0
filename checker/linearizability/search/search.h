// Does one key's history have a linearization? Uses Wing and Gong's search with Lowe's memoisation.  Pure; any thread.
//
// The idea. Walk along the returns. If the operation that returns has not been linearized yet, it must be now: try
// every sequence of open operations that ends with it. Each point of the walk is a configuration:
//
//   (which return comes next, the state, which open operations are linearized, which optional ones were used)
//
//   0 --W1---1          at the return of W1: linearize W1 -> state 1
//     2 ----R2---- 5    at the return of W2: linearize W2 -> state 2, and R2 with it, as it now sees what it returned
//        3 --W2--4      at the return of R2: it is done already
//
// A configuration that was met before is not explored again. There are bits only for open operations, in slots that are
// reused after each return, so a configuration takes a few words however long the history is.
//
// It is fast on real histories because of rules that leave out work without losing a linearization. depth_first.cc
// states each rule with its reason, and search_test.cc compares the result with a brute force over all orders.

#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "checker/linearizability/problem/budget.h"
#include "checker/linearizability/problem/problem.h"

namespace ordeal::checker {

struct SearchWorkspace;  // search_workspace.h: memory that the searches of one thread use one after the other

struct SearchOptions {
  // 1: stop at the first linearization. More: collect this many different final states.
  std::size_t ends = 1;
  // Keep states apart that no operation can tell apart, for callers that read SearchResult::ends.
  bool exact_states = false;
  // Fill in `SearchResult::order`.
  bool order = false;
  // For not_linearizable, also look for the first failing return, if that costs no more than the verdict did.
  bool first_failure = false;
  // Makes many small searches several times faster; nullptr: the search allocates its own memory.
  SearchWorkspace* workspace = nullptr;
};

// A possible final state, after all required operations, and how it came about.
struct SearchEnd {
  StateId state = 0;
  std::vector<std::uint32_t> used = {};  // the optional operations that took effect, as indices into `operations`
};

struct SearchResult {
  enum class Answer : std::uint8_t { linearizable, not_linearizable, unknown };

  Answer answer = Answer::unknown;
  Budget::Exceeded exceeded = Budget::Exceeded::nothing;  // for unknown: the bound that was reached
  std::uint32_t reached = 0;                              // some configuration passed every return before this position
  // For not_linearizable: no configuration passes the return at `reached`, so the prefix that ends with it is the
  // shortest one without a linearization.
  bool reached_is_first_failure = false;
  std::size_t configurations = 0;  // how many were met
  std::size_t bytes = 0;           // held at the end
  std::vector<SearchEnd> ends;     // for linearizable
  // A linearization that leads to the last of `ends`, as indices into `operations`.
  std::vector<std::uint32_t> order;
};

SearchResult search(const Problem& problem, Budget& budget, const SearchOptions& options = {});

}  // namespace ordeal::checker
