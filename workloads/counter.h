// Counters that are replaced by fresh ones, incremented by 1 in sessions (counter.cc). Plain values; any thread.

#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "workloads/description.h"

namespace ordeal::workloads {

struct CounterSpec {
  static constexpr std::string_view name = "counter";
  static constexpr std::string_view description =
      "Increments counters in client sessions, with retries. Finds lost or duplicated increments and inconsistent "
      "retries";
  static constexpr std::string_view check = "counter";

  int keys = 5, hot_percent = 0;
  int operations_per_key = 300;
  int operations_per_session = 50;
  std::string read = "linearizable";
  int increment_share = 4, read_share = 1;
  int again_percent = 10;  // share of the increments that are repeated after their answer
  bool operator==(const CounterSpec&) const = default;

  static void describe(auto& options) {
    options.number(active_keys, &CounterSpec::keys);
    options.number(hot_key, &CounterSpec::hot_percent);
    options.number(workloads::operations_per_key, &CounterSpec::operations_per_key);
    options.number({.name = "operations-per-session",
                    .help = "Increments before a client starts a new session",
                    .most = 1'000'000'000},
                   &CounterSpec::operations_per_session);
    options.number({.name = "resend-percent",
                    .help = "Percentage of acknowledged increments that are sent again to test deduplication",
                    .least = 0,
                    .most = 100},
                   &CounterSpec::again_percent);
    options.read_mode(&CounterSpec::read);
    options.mix(
        Shares<CounterSpec>{{"increment", &CounterSpec::increment_share, true}, {"read", &CounterSpec::read_share}});
  }
  std::vector<std::string> requests() const { return {"increment", "read"}; }
  std::unique_ptr<Generator> generator(std::uint64_t seed) const;
  static std::vector<Example> examples();
};

}  // namespace ordeal::workloads
