// Tells in a paragraph how some transactions show an anomaly, for someone who has never heard its name. Pure; any
// thread.

#pragma once

#include <string>
#include <vector>

#include "checker/transactions/judge_transactions.h"
#include "checker/transactions/transaction_events.h"

namespace ordeal::checker {

// The evidence for one anomaly: the transactions that take part, in their order, and a paragraph.
struct Story {
  static constexpr std::size_t most_named = 12;  // in one list of transactions or values

  std::vector<TransactionId> transactions;  // named T1, T2, ... in the paragraph
  std::string text;
  std::vector<CycleStep> cycle;
  std::vector<std::string> reasons;  // for each step of the cycle
};

// Empty if the judgement has no such anomaly.
Story story_of(Anomaly anomaly, const JudgedTransactions& judged, const TransactionEvents& events);

}  // namespace ordeal::checker
