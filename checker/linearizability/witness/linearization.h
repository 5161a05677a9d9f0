// Finds an order that shows that a history is linearizable, and verifies such orders.  Pure; any thread.
//
// The engines only answer yes or no. This tells why a history is valid. Since an order is easily verified, a mistake in
// a clever algorithm cannot hurt: `replay` uses nothing but the definition of linearizability.

#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "checker/linearizability/problem/budget.h"
#include "checker/linearizability/problem/problem.h"

namespace ordeal::checker {

// The operations that take effect, in their order, as indices into problem.operations: every required one, and some
// optional ones. nullopt: there is no order, or none was found within the budget; each step of a search counts as one
// of the budget's.
//
// Quick for registers whose values are written only once, and for other histories with little overlap: 10^5 operations
// take a fraction of a second.
std::optional<std::vector<std::uint32_t>> linearization(const Problem& problem, Budget& budget);

struct ReplayError {
  std::size_t at = 0;  // index into the order; its size: a required operation is missing
  std::string why;
  bool operator==(const ReplayError&) const = default;
};

// nullopt: the order is a linearization: it has each required operation once and each optional one at most once, none
// stands after an operation that was called only after it had returned, and the model accepts each in its turn.
std::optional<ReplayError> replay(const Problem& problem, std::span<const std::uint32_t> order);

// An order for registers whose values are written only once, by the theorem of Gibbons and Korach (SICOMP 1997).
// Everything that concerns one value (its write and all its reads; with cas, the chain of such values) stands together
// as a block, and the blocks are sorted by their first return or last call, whichever is earlier. If a value was
// written twice the result is only a guess, so the caller must verify it with replay().
std::vector<std::uint32_t> order_by_blocks(const Problem& problem);

}  // namespace ordeal::checker
