// Transactions on lists or registers, as clients of a store see them that is strictly serializable, or weaker in a
// way that the load names. They are drawn from a seed and held in memory, for benchmarks. Plain values once they are
// made.

#pragma once

#include <cstdint>
#include <deque>
#include <span>
#include <string>
#include <vector>

#include "checker/transactions/transaction_log.h"

namespace ordeal::checker {

struct TransactionLoad {
  bool lists = true;  // false: registers
  std::uint64_t transactions = 1'000'000;
  std::uint64_t processes = 20;
  std::uint64_t objects_at_once = 10;      // the number of objects that are in use at the same time
  std::uint64_t writes_to_an_object = 32;  // after so many writes, an object is replaced by a fresh one
  std::uint64_t most_accesses = 4;         // a transaction has one to so many
  std::uint64_t info_percent = 0;
  bool snapshots = false;  // a transaction reads what was there at its call, and fails if another wrote what it writes
  std::uint64_t lag = 0;   // transactions that only read miss up to so many of the latest ones
  bool stale = false;      // one read in the middle returns an old value
  std::uint64_t seed = 1;
};

class GeneratedTransactions {
 public:
  explicit GeneratedTransactions(const TransactionLoad& load);
  GeneratedTransactions(const GeneratedTransactions&) = delete;  // the accesses point into this object
  GeneratedTransactions& operator=(const GeneratedTransactions&) = delete;

  std::size_t size() const { return times_.size(); }
  const TransactionTimes& times(std::size_t i) const { return times_[i]; }  // in the order of the returns
  std::span<const Access> accesses(std::size_t i) const {
    return {accesses_.data() + first_[i], first_[i + 1] - first_[i]};
  }
  // Writes the events of all transactions, one JSON object per line.
  void write(const std::string& path) const;

 private:
  std::deque<std::vector<Atom>> lists_;  // by object; an element that was read never moves
  std::vector<TransactionTimes> times_;
  std::vector<std::size_t> first_{0};
  std::vector<Access> accesses_;
};

}  // namespace ordeal::checker
