// Sets of consecutive numbers; one set is filled at a time (set.cc). Plain values; any thread.

#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "workloads/description.h"

namespace ordeal::workloads {

struct SetSpec {
  static constexpr std::string_view name = "set";
  static constexpr std::string_view description =
      "Adds unique elements to sets and reads the sets. Finds lost, stale, duplicate and phantom elements";
  static constexpr std::string_view check = "set";

  int elements_per_set = 50;
  std::string read = "linearizable";
  int add_share = 30, read_share = 1;
  bool operator==(const SetSpec&) const = default;

  static void describe(auto& options) {
    options.number(
        {.name = "elements-per-set", .help = "Elements per set; reading a set takes one request per element"},
        &SetSpec::elements_per_set);
    options.read_mode(&SetSpec::read);
    options.mix(Shares<SetSpec>{{"add", &SetSpec::add_share, true}, {"read", &SetSpec::read_share}});
  }
  std::vector<std::string> requests() const { return {"read", "write"}; }
  std::unique_ptr<Generator> generator(std::uint64_t seed) const;
  static std::vector<Example> examples();
};

// Element E of set K is stored under the key K.E, with the value E.
Operation add_to_set(const std::string& set, std::int64_t element);
Operation read_of_set(const std::string& set, std::int64_t from, std::int64_t to);

}  // namespace ordeal::workloads
