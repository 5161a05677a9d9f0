// Keys that are written once and read in groups (long_fork.cc). Plain values; any thread.

#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "workloads/description.h"

namespace ordeal::workloads {

struct LongForkSpec {
  static constexpr std::string_view name = "long-fork";
  static constexpr std::string_view description =
      "Writes single keys and reads groups of keys atomically. Finds clients that observe two writes in opposite "
      "orders";
  static constexpr std::string_view check = "long-fork";

  int group = 2;
  std::string read = "linearizable";
  bool operator==(const LongForkSpec&) const = default;

  static void describe(auto& options) {
    options.number({.name = "group", .help = "Number of keys that are read together", .least = 2, .most = 50},
                   &LongForkSpec::group);
    options.read_mode(&LongForkSpec::read);
  }
  std::vector<std::string> requests() const { return {"read", "txn"}; }
  std::unique_ptr<Generator> generator(std::uint64_t seed) const;
  static std::vector<Example> examples();
};

}  // namespace ordeal::workloads
