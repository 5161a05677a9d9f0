// Transactions over several registers (txn.cc). Plain values; any thread.

#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "workloads/description.h"

namespace ordeal::workloads {

struct TxnSpec {
  static constexpr std::string_view name = "txn";
  static constexpr std::string_view description =
      "Reads and writes several registers in transactions. Finds fractured reads, lost updates, write skew and stale "
      "reads";
  static constexpr std::string_view check = "txn";

  int keys = 5, hot_percent = 0;
  int operations_per_key = 100;
  int accesses = 4;
  std::string read = "linearizable";
  int txn_share = 3, read_share = 1;
  bool operator==(const TxnSpec&) const = default;

  static void describe(auto& options) {
    options.number(active_keys, &TxnSpec::keys);
    options.number(hot_key, &TxnSpec::hot_percent);
    options.number(workloads::operations_per_key, &TxnSpec::operations_per_key);
    options.number(accesses_of_txn, &TxnSpec::accesses);
    options.read_mode(&TxnSpec::read);
    options.mix(Shares<TxnSpec>{{"txn", &TxnSpec::txn_share, true}, {"read", &TxnSpec::read_share}});
  }
  std::vector<std::string> requests() const { return {"read", "txn"}; }
  std::unique_ptr<Generator> generator(std::uint64_t seed) const;
  static std::vector<Example> examples();
};

// Reads a single register. A client may answer it like any other read, but it counts as a transaction.
Operation transaction_that_reads(const std::string& key);

}  // namespace ordeal::workloads
