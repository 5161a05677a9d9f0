// Several workloads on one cluster at the same time, each judged by its own check (mixed.cc). Plain values; any thread.

#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "workloads/description.h"

namespace ordeal::workloads {

struct MixedSpec {
  static constexpr std::string_view name = "mixed";
  static constexpr std::string_view description =
      "Runs several workloads concurrently and checks each separately. The default mix is registers and counters";
  static constexpr std::string_view check = "linearizable";

  std::string read = "linearizable";
  int register_share = 3, counter_share = 2;
  int set_share = 0, queue_share = 0, lock_share = 0, txn_share = 0, list_append_share = 0, bank_share = 0;
  int long_fork_share = 0, causal_reverse_share = 0, monotonic_share = 0;
  int readers = 0;  // this many processes only read registers
  bool operator==(const MixedSpec&) const = default;

  static void describe(auto& options) {
    options.read_mode(&MixedSpec::read);
    options.mix(Shares<MixedSpec>{{"register", &MixedSpec::register_share},
                                  {"counter", &MixedSpec::counter_share},
                                  {"set", &MixedSpec::set_share},
                                  {"queue", &MixedSpec::queue_share},
                                  {"lock", &MixedSpec::lock_share},
                                  {"txn", &MixedSpec::txn_share},
                                  {"list-append", &MixedSpec::list_append_share},
                                  {"bank", &MixedSpec::bank_share},
                                  {"long-fork", &MixedSpec::long_fork_share},
                                  {"causal-reverse", &MixedSpec::causal_reverse_share},
                                  {"monotonic", &MixedSpec::monotonic_share}});
    options.number(
        {.name = "readers", .help = "Number of clients that only read registers", .least = 0, .most = 10'000},
        &MixedSpec::readers);
  }
  std::vector<std::string> requests() const;
  std::vector<std::string> checks() const;  // one for each workload in the mix
  std::unique_ptr<Generator> generator(std::uint64_t seed) const;
  static std::vector<Example> examples();
  std::optional<std::string> mistake(int clients) const;
};

// Which check judges this event of a client: "counter" for an operation on the key "counter.12". Empty: the run has
// only one workload, and its check judges all events.
std::string_view check_of_event(const checker::Event& event);

}  // namespace ordeal::workloads
