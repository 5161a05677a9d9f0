// How a workload describes itself. Everything that reads, writes, lists, plays or judges workloads uses this
// description. Pure; any thread.
//
// A workload is a struct in a header of its own. Its fields are the options of a plan, and it has
//
//   name, description             as in plans and in `ordeal list workloads`
//   check                         the check that judges its clients' answers, by its name in catalogue.h
//   checks()                      only if it consists of several workloads: the checks of all of them
//   describe(auto& options)       lists its options, in the order in which plans have them
//   requests()                    what it asks of a client: "read", "write", "cas", "increment", "txn" (generator.h);
//                                 "cas-absent" if it cannot do without a cas that expects nil
//   generator(seed)               what its clients do
//   examples()                    operations to try one after the other, and their expected results
//   mistake(clients)              finds a mistake that no single option shows, and the cure
//
// describe() takes a visitor:
//
//   static void describe(auto& options) {
//     options.number({.name = "elements-per-set", .help = "..."}, &SetSpec::elements_per_set);
//     options.read_mode(&SetSpec::read);
//     options.mix(Shares<SetSpec>{{"add", &SetSpec::add_share, true}, {"read", &SetSpec::read_share}});
//   }

#pragma once

#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "workloads/generator.h"

namespace ordeal::workloads {

// An option that is a whole number.
struct About {
  std::string_view name;       // in a plan: "elements-per-set"
  std::string_view help = {};  // half a sentence
  std::int64_t least = 1, most = 1'000'000;
};

// How often an operation is drawn, relative to the others.
template <typename Spec>
struct Share {
  std::string_view f;
  int Spec::* share;
  bool needed = false;  // without it there would be nothing to read
};
template <typename Spec>
using Shares = std::vector<Share<Spec>>;

struct Example {
  Operation operation;
  checker::EventType type = checker::EventType::ok;
  std::optional<checker::Value> seen = {};  // the expected result of a read
};

inline constexpr About active_keys{.name = "keys", .help = "Number of keys in use at a time"};
inline constexpr About hot_key{.name = "hot-percent",
                               .help = "Percentage of operations directed to one hot key; 0 spreads them evenly",
                               .least = 0,
                               .most = 100};
inline constexpr About operations_per_key{
    .name = "operations-per-key", .help = "Operations on a key before a fresh key replaces it", .most = 1'000'000'000};
inline constexpr About appends_per_key{
    .name = "appends-per-key", .help = "Appends to a list before a fresh list replaces it", .most = 9};
inline constexpr About accesses_of_txn{
    .name = "accesses", .help = "Maximum number of reads and writes in one transaction", .most = 100};

}  // namespace ordeal::workloads
