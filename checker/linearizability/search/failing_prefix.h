// Finds where a history stops being linearizable.  Pure; any thread.

#pragma once

#include <cstdint>
#include <optional>

#include "checker/linearizability/search/search.h"

namespace ordeal::checker {

// Returns the position of the first return at which no configuration survives: the prefix that ends with it has no
// linearization, and every shorter one has. Since prefixes of linearizable histories are linearizable, bisection finds
// it.
//
// The problem must not be linearizable, and its searches must have passed every return before `reached`. `below`: look
// only for a return before this position; nullopt if there is none. If the budget runs out, returns the shortest
// failing prefix found so far.
std::optional<std::uint32_t> first_failing_return(const Problem& problem, Budget& budget, SearchWorkspace& workspace,
                                                  std::uint32_t reached,
                                                  std::uint32_t below = PreparedOperation::forever);

}  // namespace ordeal::checker
