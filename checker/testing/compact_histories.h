// A history of one key, collected compactly as the second pass of a check does it. Only tests link this.

#pragma once

#include "checker/linearizability/problem/compact_problem.h"
#include "checker/linearizability/problem/order_result.h"
#include "checker/linearizable.h"

namespace ordeal::checker {

// Positions are those of the events in the history. Never copied or moved, as its parts point at each other.
struct CollectedKey {
  CollectedKey(const History& history, const LinearizableOptions& options);
  CollectedKey(const CollectedKey&) = delete;
  CollectedKey& operator=(const CollectedKey&) = delete;

  OrderQuestion question() const {
    return {.key = operations, .model = model, .initial = initial, .vocabulary = vocabulary};
  }

  const Model& model;
  Vocabulary vocabulary;
  KeyOperations operations;
  Atom initial;
  KeyProblem key;
};

}  // namespace ordeal::checker
