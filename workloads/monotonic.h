// Sequences of numbers, each spread over several keys (monotonic.cc). Plain values; any thread.

#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "workloads/description.h"

namespace ordeal::workloads {

struct MonotonicSpec {
  static constexpr std::string_view name = "monotonic";
  static constexpr std::string_view description =
      "Increments sequences that are spread over several keys. Finds values that decrease or are issued twice";
  static constexpr std::string_view check = "monotonic";

  int keys = 5, hot_percent = 0;
  int operations_per_key = 300;
  int tables = 2;
  std::string read = "linearizable";
  int inc_share = 1, read_share = 1;
  bool operator==(const MonotonicSpec&) const = default;

  static void describe(auto& options) {
    options.number({.name = "keys", .help = "Number of sequences in use at a time"}, &MonotonicSpec::keys);
    options.number(hot_key, &MonotonicSpec::hot_percent);
    options.number({.name = "operations-per-key",
                    .help = "Operations on a sequence before a fresh sequence replaces it",
                    .most = 1'000'000'000},
                   &MonotonicSpec::operations_per_key);
    options.number({.name = "tables", .help = "Number of keys over which each sequence is spread", .most = 50},
                   &MonotonicSpec::tables);
    options.read_mode(&MonotonicSpec::read);
    options.mix(Shares<MonotonicSpec>{{"inc", &MonotonicSpec::inc_share, true}, {"read", &MonotonicSpec::read_share}});
  }
  std::vector<std::string> requests() const { return {"read", "txn", "cas-all"}; }
  std::unique_ptr<Generator> generator(std::uint64_t seed) const;
  static std::vector<Example> examples();
};

}  // namespace ordeal::workloads
