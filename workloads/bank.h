// Money that clients transfer between accounts (bank.cc). Plain values; any thread.

#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "workloads/description.h"

namespace ordeal::workloads {

struct BankSpec {
  static constexpr std::string_view name = "bank";
  static constexpr std::string_view description =
      "Transfers money between accounts and reads all balances atomically. Finds wrong totals and negative balances";
  static constexpr std::string_view check = "bank";
  static constexpr std::int64_t initial_balance = 100;

  int accounts = 8;
  std::string read = "linearizable";
  int transfer_share = 1, read_share = 1;
  bool operator==(const BankSpec&) const = default;

  static void describe(auto& options) {
    options.number(
        {.name = "accounts", .help = "Number of accounts; each starts with a balance of 100", .least = 2, .most = 60},
        &BankSpec::accounts);
    options.read_mode(&BankSpec::read);
    options.mix(Shares<BankSpec>{{"transfer", &BankSpec::transfer_share, true}, {"read", &BankSpec::read_share}});
  }
  std::vector<std::string> requests() const { return {"read", "txn", "cas-all"}; }
  std::unique_ptr<Generator> generator(std::uint64_t seed) const;
  static std::vector<Example> examples();
};

Operation transfer(int from, int to, std::int64_t amount);
Operation read_of_accounts(int accounts);  // returns a map of their balances

}  // namespace ordeal::workloads
