// Decides read atomic and causal consistency: who has seen a transaction must not miss any of its writes. Pure; any
// thread.
//
// A transaction has seen those whose values it read, for causal consistency also all that these had seen, and with
// sessions also the earlier ones of its client. If it has seen a writer of x, and read x from another, then that other
// one came later. The promise holds exactly if these edges close no cycle with the known ones (Biswas and Enea 2019).
//
//   T1: wx1 wy1   T2: wx2 wy2   T3: rx1 ry2      T3 saw T2 and read x from T1, so T2 came first. For y the opposite.
//
// Not all of these edges are made. The transactions are put into an order that keeps the known edges, near to that of
// their returns. Only writers that stand between a value's writer and its reader can add anything, so each search into
// a reader's past ends at the first of them. If one was seen, the order is mended and all is looked at again.

#pragma once

#include <optional>

#include "checker/transactions/cycles.h"

namespace ordeal::checker {

struct VisibilityQuestion {
  bool causal = false;  // false: read atomic
  bool sessions = false;
};

struct Visibility {
  std::optional<Cycle> cycle;  // that breaks the promise; its anomaly is for the caller to name
  bool is_decided = true;      // false: more steps would be needed than a bound that is linear in the history
};

// The history must keep read committed, with sessions if they are asked about, and have no `internal` anomaly.
Visibility visibility_of(const TransactionLog& log, const Versions& versions, const Dependencies& dependencies,
                         const VisibilityQuestion& question);

}  // namespace ordeal::checker
