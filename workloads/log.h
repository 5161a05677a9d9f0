// Append-only logs whose records have offsets, as in Kafka. Plain values; any thread.

#pragma once

#include <memory>

#include "workloads/description.h"

namespace ordeal::workloads {

struct LogSpec {
  static constexpr std::string_view name = "log";
  static constexpr std::string_view description =
      "Sends records to append-only logs and polls them by offset. Finds lost, duplicate, skipped and reordered "
      "records";
  static constexpr std::string_view check = "log";

  int keys = 8;
  int sends_per_key = 256;
  std::string read = "linearizable";
  int send_share = 2, poll_share = 1;

  bool operator==(const LogSpec&) const = default;

  static void describe(auto& options) {
    options.number(active_keys, &LogSpec::keys);
    options.number({.name = "sends-per-key", .help = "Sends to a log before a fresh log replaces it", .most = 10'000},
                   &LogSpec::sends_per_key);
    options.read_mode(&LogSpec::read);
    options.mix(Shares<LogSpec>{{"send", &LogSpec::send_share, true}, {"poll", &LogSpec::poll_share}});
  }

  std::vector<std::string> requests() const { return {"send", "poll"}; }
  std::unique_ptr<Generator> generator(std::uint64_t seed) const;
  static std::vector<Example> examples();
};

}  // namespace ordeal::workloads
