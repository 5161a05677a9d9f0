// Explains why one transaction must come before another: words each step of a cycle, and names others that prove it.
// Pure; any thread.

#pragma once

#include <functional>
#include <string>
#include <vector>

#include "checker/transactions/cycles.h"
#include "checker/transactions/judge_transactions.h"

namespace ordeal::checker {

// How messages name transactions and objects.
struct TransactionNames {
  std::function<std::string(TransactionId)> transaction;  // "T1"; called in the order in which the sentence needs them
  std::function<std::string(ObjectId)> object;
  std::function<std::string(Atom)> value;
};

// "T2 read 1 from x, which T1 wrote"
std::string reason_for(const JudgedTransactions& judged, const CycleStep& step, const TransactionNames& names);

// Of a step of the kind `seen`, with the way on which it was seen: "T3 read 1 from x, which T1 wrote, when it had ..."
std::string reason_for(const JudgedTransactions& judged, const CycleStep& step, const std::vector<CycleStep>& sight,
                       const TransactionNames& names);

}  // namespace ordeal::checker
