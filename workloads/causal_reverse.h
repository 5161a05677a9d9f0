// Tables to which clients add elements, and which they read in one transaction (causal_reverse.cc). Plain values; any
// thread.

#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "workloads/description.h"

namespace ordeal::workloads {

struct CausalReverseSpec {
  static constexpr std::string_view name = "causal-reverse";
  static constexpr std::string_view description =
      "Inserts elements and reads the whole table atomically. Finds writes that become visible before earlier writes";
  static constexpr std::string_view check = "causal-reverse";

  int elements_per_table = 20;
  std::string read = "linearizable";
  int write_share = 1, read_share = 1;
  bool operator==(const CausalReverseSpec&) const = default;

  static void describe(auto& options) {
    options.number({.name = "elements-per-table",
                    .help = "Elements per table; one transaction reads them all",
                    .least = 2,
                    .most = 100},
                   &CausalReverseSpec::elements_per_table);
    options.read_mode(&CausalReverseSpec::read);
    options.mix(Shares<CausalReverseSpec>{{"write", &CausalReverseSpec::write_share, true},
                                          {"read", &CausalReverseSpec::read_share}});
  }
  std::vector<std::string> requests() const { return {"read", "write", "txn"}; }
  std::unique_ptr<Generator> generator(std::uint64_t seed) const;
  static std::vector<Example> examples();
};

}  // namespace ordeal::workloads
