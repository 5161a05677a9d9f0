// Which transactions must come before which, because of what they read and wrote. Pure; any thread once made.
//
//   ww   T2 wrote the version that followed T1's        wr   T2 read what T1 wrote
//   rw   T1 read a version that T2 replaced
//
// (Adya 1999; Elle's way of inferring them: Kingsbury and Alvaro 2020.) For each transaction only those are kept that
// must come directly before it. If many transactions read the last known version of an object, and many others wrote it
// without being seen, each reader comes before each writer. To keep the number of edges linear, a *meeting* is put
// between the two groups: an edge from a meeting stands for the edges that lead to it.

#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "checker/transactions/register_order.h"
#include "checker/transactions/transaction_log.h"
#include "checker/transactions/versions.h"

namespace ordeal::checker {

// `seen`: somebody who had seen the first read what the second wrote over it (visibility.h). Only cycles have these.
enum class Dependency : std::uint8_t { ww, wr, rw, process, realtime, meeting, seen };

// A transaction that read a register's value and then replaced it depends on its writer twice. Usually the wr edge is
// enough, but only the ww edge shows a G0 cycle.
enum class Overwrites : std::uint8_t { unread, all };

class Dependencies {
 public:
  struct Edge {
    std::uint32_t from : 29, kind : 3;  // the number of a transaction or a meeting
    Dependency dependency() const { return static_cast<Dependency>(kind); }
  };

  Dependencies(const TransactionLog& log, const Versions& versions, const RegisterOrder& order,
               Overwrites overwrites = Overwrites::unread);

  std::size_t transactions() const { return transactions_; }
  // Including meetings, whose numbers follow those of the transactions.
  std::size_t size() const { return first_.size() - 1; }
  std::span<const Edge> before(std::uint32_t node) const {
    return {edges_.data() + first_[node], first_[node + 1] - first_[node]};
  }

 private:
  std::size_t transactions_;
  std::vector<std::uint32_t> first_;
  std::vector<Edge> edges_;
};

}  // namespace ordeal::checker
