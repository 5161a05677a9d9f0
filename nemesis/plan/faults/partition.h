// Nodes that do not hear each other. Plain values; any thread.

#pragma once

#include <vector>

#include "nemesis/plan/aim.h"
#include "nemesis/plan/cluster_view.h"
#include "nemesis/plan/description.h"
#include "nemesis/plan/links.h"

namespace ordeal::nemesis {

enum class PartitionKind : std::uint8_t {
  isolate_one,      // one node neither hears nor is heard by any other
  isolate_leader,   // the same, and it is the leader
  halves,           // two halves; with an odd number of nodes, one has one more
  minority_third,   // less than a third is cut off from the rest
  majorities_ring,  // every node sees a majority, but no two nodes see the same one
  bridge,           // two halves, and one node that sees both
  one_way,          // one node hears nobody but is heard, or hears but is heard by nobody
  random_graph,     // each directed link is cut with a probability of one half, and at least one is
  partial,          // a random graph in which every node can reach every other, but not always directly
  leader_bridge,    // a bridge where the leader is the node that sees both halves
  leader_edge,      // the leader sees only one node, which sees all others; these miss only the leader
  graph,            // the directed graph with that number (targets.h)
};
const Words<PartitionKind>& words(PartitionKind);

struct Partition {
  using Spec = struct PartitionSpec;
  static constexpr std::string_view name = "partition";
  static constexpr std::string_view description = "Partition the network by dropping all packets on some links";
  static constexpr std::string_view colour = "blue";
  static constexpr Effect effect = Effect::cut_off;
  static constexpr std::string_view area = "links";
  static constexpr bool strikes_frozen = true;

  PartitionKind kind = PartitionKind::halves;
  Scope scope = Scope::nodes;
  std::optional<std::uint64_t> graph = std::nullopt;  // for PartitionKind::graph; nullopt: any graph
  std::optional<Selector> isolate = std::nullopt, against = std::nullopt;  // the two sides, instead of a kind
  bool operator==(const Partition&) const = default;

  std::string text() const;
  std::optional<Mistake> mistake() const;
  Aim aim(const ClusterView& view, std::uint64_t draw) const;
};

struct PartitionSpec {
  using Fault = Partition;

  std::vector<PartitionKind> kinds{PartitionKind::isolate_one, PartitionKind::isolate_leader, PartitionKind::halves};
  Scope scope = Scope::nodes;
  // For PartitionKind::graph: each number is a choice of its own, like a kind. Empty: all graphs (listed by fit()), if
  // there are few enough nodes.
  std::vector<std::uint64_t> graphs{};
  std::vector<Selector> isolate{}, against{};
  bool operator==(const PartitionSpec&) const = default;

  static void describe(auto& settings) {
    settings.choice({.name = "kinds",
                     .in_schedule = "kind",
                     .noun = "kind of partition",
                     .example = "[halves, isolate-leader]",
                     .help = "Kinds of partition to choose from"},
                    &PartitionSpec::kinds, &Partition::kind);
    settings.choice(
        {.name = "graphs",
         .in_schedule = "graph",
         .example = "[5, 12]",
         .help = "Bit masks of the directed links to cut; if omitted, all graphs are used (2 to 4 nodes only)",
         .most = (std::int64_t{1} << 42) - 1,  // the graphs of seven nodes
         .thinned_out = false},
        &PartitionSpec::graphs, &Partition::graph);
    settings.choice({.name = "isolate",
                     .noun = "target",
                     .example = "[all@gateway]",
                     .help = "Nodes to cut off, instead of a kind of partition"},
                    &PartitionSpec::isolate, &Partition::isolate);
    settings.choice({.name = "against",
                     .noun = "target",
                     .example = "[all@store]",
                     .help = "With `isolate`: nodes on the other side; if omitted, all others"},
                    &PartitionSpec::against, &Partition::against);
    settings.same({.name = "scope", .help = "Traffic to drop", .often_unsaid = true}, &PartitionSpec::scope,
                  &Partition::scope);
  }
  std::vector<Partition> choices() const;
  bool fit(const ClusterView& view);
  std::optional<Mistake> mistake(const RunSize& size) const;
  std::vector<Demand> demands() const { return demands_of(scope); }
  static PartitionSpec widest(const RunSize&);
};

}  // namespace ordeal::nemesis
