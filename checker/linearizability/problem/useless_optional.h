// Finds the optional operations that no linearization needs, so that a search may leave them out.  Pure; any thread.

#pragma once

#include <cstddef>
#include <span>
#include <vector>

#include "checker/linearizability/problem/problem.h"

namespace ordeal::checker {

// For each operation: whether it is optional and cannot help. `forbidding`: whether a failed cas, which needs the state
// to be another one, counts as looking at the state.
std::vector<bool> useless_optional(std::span<const PreparedOperation> operations, std::size_t state_count,
                                   bool forbidding = true);

}  // namespace ordeal::checker
