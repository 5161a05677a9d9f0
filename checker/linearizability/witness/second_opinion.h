// Confirms a verdict by the simplest algorithm that can still handle about twenty operations.  Pure; any thread.
//
// It is independent of the engines: it shares none of their rules. It places one operation after the other, each time
// one that was called before the first return that is still missing. It remembers from which pairs (set of placed
// operations, state) there was no way on, which makes it faster than the brute force: there are at most 2^n sets times
// the states that they can lead to.

#pragma once

#include <cstdint>
#include <optional>

#include "checker/linearizability/problem/problem.h"

namespace ordeal::checker {

// nullopt: undecided after `most_steps` steps, or there are more than 64 operations.
std::optional<bool> second_opinion(const Problem& problem, std::uint64_t most_steps);

}  // namespace ordeal::checker
