// For tests of the engines: the history of one key, prepared in full; budgets; and what the brute force says.

#pragma once

#include <utility>

#include "checker/linearizability/problem/budget.h"
#include "checker/linearizability/problem/problem.h"
#include "checker/linearizability/witness/brute_force.h"

namespace ordeal::checker {

inline constexpr std::uint64_t twin_steps = 20'000'000;  // within which the brute force must decide a small history

// A gibibyte, and no limit of time.
inline Budget ample_budget(std::uint64_t steps = UINT64_MAX) {
  Budget budget({}, {}, std::size_t{1} << 30);
  budget.limit_steps(steps);
  return budget;
}

// Never copied or moved, as its parts point at each other.
struct PreparedKey {
  explicit PreparedKey(History of, LinearizableOptions with = {})
      : history(std::move(of)),
        options(std::move(with)),
        operations(pair_operations(history)),
        key(prepare(operations, options)) {}
  PreparedKey(const PreparedKey&) = delete;
  PreparedKey& operator=(const PreparedKey&) = delete;

  Problem problem() { return key.problem(key.prepared); }
  // Whether the first `cut` events have a linearization. Throws if the brute force gives up.
  bool by_brute_force(std::size_t cut = Operation::never, std::uint64_t steps = twin_steps) const {
    return linearizable_by_brute_force(operations, options, cut, steps).value();
  }

  const History history;
  const LinearizableOptions options;
  const std::vector<Operation> operations;
  KeyHistory key;
};

}  // namespace ordeal::checker
