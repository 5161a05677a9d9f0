// Finds short cycles among the dependencies, that is, transactions that would each have to come before the others; one
// for each kind of cycle that breaks another promise.  Pure; any thread.
//
// Only transactions that lie on some cycle are searched (Tarjan's strongly connected components). A kind of cycle is a
// condition on its edges. So a breadth-first search that remembers of a path only what this condition needs finds a
// shortest cycle. As in Elle, the worst kinds are tried first: G0, G1c, G-single, G-nonadjacent, G2; at first with the
// dependencies alone, then with the order within sessions or in real time. A kind is skipped if a cycle that was found
// already implies it.

#pragma once

#include <cstdint>
#include <vector>

#include "checker/transactions/consistency.h"
#include "checker/transactions/dependencies.h"

namespace ordeal::checker {

struct CycleStep {  // `from` must come before `to`
  TransactionId from, to;
  Dependency why;
  bool operator==(const CycleStep&) const = default;
};

struct Cycle {
  Anomaly anomaly;
  std::vector<CycleStep> steps;  // each begins where the previous one ended, and the first where the last one ended
  // For each step of the kind `seen`: the way from its first transaction to the reader that had seen it.
  std::vector<std::vector<CycleStep>> sights = {};
};

// A tangle is a set of transactions that must all come before each other, considering real time. For each transaction
// the number of its tangle; 0: it is in none.
std::vector<std::uint32_t> tangles(const TransactionLog& log, const Dependencies& dependencies);

Anomaly name_of(const std::vector<CycleStep>& steps);  // derived from the edges of a cycle
std::vector<Cycle> find_cycles(const TransactionLog& log, const Dependencies& dependencies);

}  // namespace ordeal::checker
