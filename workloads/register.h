// Registers: reads, writes and compare-and-set (register.cc). Plain values; any thread.

#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "workloads/description.h"

namespace ordeal::workloads {

struct RegisterSpec {
  static constexpr std::string_view name = "register";
  static constexpr std::string_view description =
      "Runs reads, writes of unique values and compare-and-set on a few keys. Finds stale reads and lost writes";
  static constexpr std::string_view check = "linearizable";

  int keys = 5, hot_percent = 0;
  int operations_per_key = 300;
  std::string read = "linearizable";
  int read_share = 5, write_share = 4, cas_share = 1;
  int readers = 0;  // this many processes only read
  bool operator==(const RegisterSpec&) const = default;

  static void describe(auto& options) {
    options.number(active_keys, &RegisterSpec::keys);
    options.number(hot_key, &RegisterSpec::hot_percent);
    options.number(workloads::operations_per_key, &RegisterSpec::operations_per_key);
    options.read_mode(&RegisterSpec::read);
    options.mix(Shares<RegisterSpec>{
        {"read", &RegisterSpec::read_share}, {"write", &RegisterSpec::write_share}, {"cas", &RegisterSpec::cas_share}});
    options.number(
        {.name = "readers",
         .help = "Number of read-only clients; they keep reading from a partitioned node while writers are blocked",
         .least = 0,
         .most = 10'000},
        &RegisterSpec::readers);
  }
  std::vector<std::string> requests() const;
  std::unique_ptr<Generator> generator(std::uint64_t seed) const;
  static std::vector<Example> examples();
  std::optional<std::string> mistake(int clients) const;
};

}  // namespace ordeal::workloads
