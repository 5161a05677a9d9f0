#include "nemesis/plan/faults/partition.h"

#include <fmt/format.h>

#include <algorithm>

#include "nemesis/plan/targets.h"

namespace ordeal::nemesis {

const Words<PartitionKind>& words(PartitionKind) {
  static const Words<PartitionKind> table{
      {PartitionKind::isolate_one, "isolate-one", "Isolate one random node from all other nodes"},
      {PartitionKind::isolate_leader, "isolate-leader", "Isolate the leader from all other nodes"},
      {PartitionKind::halves, "halves",
       "Split the cluster into two halves (a majority and a minority if the node count is odd)"},
      {PartitionKind::minority_third, "minority-third", "Cut off less than a third of the nodes from the rest"},
      {PartitionKind::majorities_ring, "majorities-ring",
       "Let every node reach a majority, but no two nodes the same majority"},
      {PartitionKind::bridge, "bridge", "Split the cluster into two halves, with one node connected to both"},
      {PartitionKind::one_way, "one-way", "Drop either all incoming or all outgoing packets of one node"},
      {PartitionKind::random_graph, "random-graph", "Cut each directed link with probability 0.5"},
      {PartitionKind::partial, "partial", "Cut random links, but keep all nodes connected at least indirectly"},
      {PartitionKind::leader_bridge, "leader-bridge",
       "Split the cluster into two halves, with only the leader connected to both"},
      {PartitionKind::leader_edge, "leader-edge",
       "Leave the leader connected to only one node, which reaches all other nodes"},
      {PartitionKind::graph, "graph", "Cut exactly the links that a number in `graphs` encodes"},
  };
  return table;
}

std::string Partition::text() const {
  std::string text = fmt::format("{} {}", name, name_of(kind));
  if (isolate)
    text = fmt::format("{} {}{}", name, to_string(*isolate), against ? " against " + to_string(*against) : "");
  if (graph) text += fmt::format(" {}", *graph);
  return scope == Scope::nodes ? text : fmt::format("{} {}", text, name_of(scope));
}

Aim Partition::aim(const ClusterView& view, std::uint64_t draw) const {
  return {.grudge = grudge_of(*this, view, draw)};
}

std::optional<Mistake> Partition::mistake() const {
  if (!graph || kind == PartitionKind::graph) return std::nullopt;
  return Mistake{.setting = "graph", .what = "applies only to partitions of the kind graph; remove this field"};
}

// The kind `graph` stands for as many choices as there are graphs.
std::vector<Partition> PartitionSpec::choices() const {
  std::vector<Partition> partitions;
  for (const Selector& side : isolate) {
    if (against.empty()) partitions.push_back({.scope = scope, .isolate = side});
    for (const Selector& other : against) partitions.push_back({.scope = scope, .isolate = side, .against = other});
  }
  if (!partitions.empty()) return partitions;
  for (const PartitionKind kind : kinds) {
    if (kind != PartitionKind::graph || graphs.empty()) {
      partitions.push_back({kind, scope});
      continue;
    }
    for (const std::uint64_t graph : graphs) partitions.push_back({kind, scope, graph});
  }
  return partitions;
}

bool PartitionSpec::fit(const ClusterView& view) {
  const std::size_t nodes = view.nodes.size();
  std::erase_if(kinds, [&](PartitionKind kind) { return grudge_of(kind, view, 0).empty(); });
  const bool asks_for_graphs = std::ranges::find(kinds, PartitionKind::graph) != kinds.end();
  if (asks_for_graphs && graphs.empty() && nodes <= most_nodes_of_every_graph) {
    for (std::uint64_t graph = 1; graph <= graphs_of(nodes); ++graph) graphs.push_back(graph);
  }
  return !kinds.empty();
}

std::optional<Mistake> PartitionSpec::mistake(const RunSize& size) const {
  if (!against.empty() && isolate.empty())
    return Mistake{.setting = "against", .what = "requires isolate; specify the nodes to cut off"};
  const auto nodes = static_cast<std::size_t>(size.nodes);
  const bool asked = std::ranges::find(kinds, PartitionKind::graph) != kinds.end();
  if (!graphs.empty() && !asked) {
    return Mistake{.setting = "graphs",
                   .what = "applies only to partitions of the kind graph; add graph to kinds, or remove this key"};
  }
  if (asked && graphs.empty() && nodes > most_nodes_of_every_graph) {
    return Mistake{.setting = "kinds",
                   .what = fmt::format("{} nodes have too many graphs to try in one run; list some (graphs: [1]), use "
                                       "the kind partial or random-graph, or use at most {} nodes",
                                       nodes, most_nodes_of_every_graph)};
  }
  if (graphs.empty()) return std::nullopt;
  if (nodes > most_nodes_of_graphs) {
    return Mistake{.setting = "graphs",
                   .what = fmt::format(
                       "numbered graphs support at most {} nodes; use the kind partial or random-graph, or fewer nodes",
                       most_nodes_of_graphs)};
  }
  const std::uint64_t most = graphs_of(nodes);
  for (std::size_t i = 0; i < graphs.size(); ++i) {
    if (graphs[i] <= most) continue;
    return Mistake{.setting = "graphs",
                   .item = i,
                   .what = fmt::format("{} is out of range for {} nodes; use a graph number from 1 to {}", graphs[i],
                                       nodes, most)};
  }
  return std::nullopt;
}

// Without the numbered graphs, each of which would be a choice of its own. `random-graph` and `partial` draw some.
PartitionSpec PartitionSpec::widest(const RunSize&) {
  PartitionSpec spec{.kinds = values_of<PartitionKind>()};
  std::erase(spec.kinds, PartitionKind::graph);
  return spec;
}

}  // namespace ordeal::nemesis
