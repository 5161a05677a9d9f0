// Transactions that append to lists and read them (list_append.cc). Plain values; any thread.

#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "workloads/description.h"

namespace ordeal::workloads {

struct ListAppendSpec {
  static constexpr std::string_view name = "list-append";
  static constexpr std::string_view description =
      "Appends to and reads several lists in transactions. Finds isolation anomalies; reads reveal the order of writes";
  static constexpr std::string_view check = "txn";

  int keys = 5, hot_percent = 0;
  int appends_per_key = 9;
  int accesses = 4;
  std::string read = "linearizable";
  int txn_share = 3, read_share = 1;
  bool operator==(const ListAppendSpec&) const = default;

  static void describe(auto& options) {
    options.number(active_keys, &ListAppendSpec::keys);
    options.number(hot_key, &ListAppendSpec::hot_percent);
    options.number(workloads::appends_per_key, &ListAppendSpec::appends_per_key);
    options.number(accesses_of_txn, &ListAppendSpec::accesses);
    options.read_mode(&ListAppendSpec::read);
    options.mix(
        Shares<ListAppendSpec>{{"txn", &ListAppendSpec::txn_share, true}, {"read", &ListAppendSpec::read_share}});
  }
  std::vector<std::string> requests() const { return {"read", "txn", "cas-all"}; }
  std::unique_ptr<Generator> generator(std::uint64_t seed) const;
  static std::vector<Example> examples();
};

}  // namespace ordeal::workloads
