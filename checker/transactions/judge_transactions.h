// Which promises does a history of transactions keep? This is the entry point of checker/transactions.  Pure; any
// thread.
//
//   1. versions.h, register_order.h   in which order did each object have its versions?
//   2. oddities.h                     are there reads that no order can explain?
//   3. dependencies.h                 which transactions must come before which?
//   4. serial_order.h, serial_walk.h  can all take effect one by one, in real time? Then every promise is kept
//   5. cycles.h                       if not: the shortest cycles, whose kinds tell which promises they break
//   6. weaker_walk.h                  if reads do not tell the order of some writes: the walk, for weaker promises
//   7. possible_orders.h              for what is still open: is there any order that works?
//   8. visibility.h                   if snapshots do not hold: do read atomic and causal consistency?
//
// For lists the first five steps decide everything except snapshot isolation with appends that were never read. For
// registers, steps 4 and 6 prove that a history is right by making everything take effect, 5 and 7 that it is wrong.

#pragma once

#include <vector>

#include "checker/transactions/cycles.h"
#include "checker/transactions/dependencies.h"
#include "checker/transactions/register_order.h"
#include "checker/transactions/transaction_log.h"
#include "checker/transactions/versions.h"

namespace ordeal::checker {

struct TransactionOptions {
  OrderSources claims;  // about the order of registers, beyond what the promise implies
  // What to make of values that nobody in the history wrote. True: a client that was not recorded wrote them, as Elle
  // assumes. False: such a read breaks every promise, unless the register may have begun with this value.
  bool others_wrote_too = false;
  bool starts_empty = false;  // every register began as nil, so each read of an unwritten value is a garbage read
  // Leaves out steps 6 and 7, whose search may take seconds where the history is wrong. What is found is just as
  // certain.
  bool without_search = false;
};

// Transactions whose reads no order can explain.
struct Impossible {
  Anomaly anomaly;
  std::vector<TransactionId> transactions;  // as few as prove it
};

struct TransactionJudgement {
  std::vector<Oddity> oddities;
  std::vector<Cycle> cycles;
  std::vector<Impossible> impossible;
  AnomalySet anomalies;      // all of the above
  ConsistencySet broken;     // by these anomalies
  ConsistencySet undecided;  // neither a violation nor a valid order was found
  // How many were written, and for how many of them it is known what came before.
  std::size_t versions = 0, versions_in_order = 0;
};

// What the judgement was made from, for wording it. The entries of the log now contain versions instead of values.
struct JudgedTransactions {
  TransactionLog log;
  Versions versions;
  TransactionJudgement judgement;
};

// Throws MalformedHistory if a value was written twice.
JudgedTransactions judge_transactions(TransactionLog log, const TransactionOptions& options = {});

}  // namespace ordeal::checker
