#include "nemesis/plan/faults/partition.h"

#include <fmt/format.h>

#include <algorithm>

#include "nemesis/plan/targets.h"

namespace ordeal::nemesis {

const Words<PartitionKind>& words(PartitionKind) {
  static const Words<PartitionKind> table{
      {PartitionKind::isolate_one, "isolate-one", "one node hears and is heard by nobody"},
      {PartitionKind::isolate_leader, "isolate-leader", "the leader hears and is heard by nobody"},
      {PartitionKind::halves, "halves", "two halves, one larger by one when the number is odd"},
      {PartitionKind::minority_third, "minority-third", "less than a third cut off from the rest"},
      {PartitionKind::majorities_ring, "majorities-ring", "every node sees a majority, no two the same one"},
      {PartitionKind::bridge, "bridge", "two halves, and one node that sees both"},
      {PartitionKind::one_way, "one-way", "one node is deaf but heard, or mute but hears"},
      {PartitionKind::random_graph, "random-graph", "each directed link is cut with a probability of one half"},
      {PartitionKind::partial, "partial", "a random graph in which all reach each other, but not all directly"},
      {PartitionKind::leader_bridge, "leader-bridge", "two halves, and the leader alone sees both"},
      {PartitionKind::leader_edge, "leader-edge", "the leader sees only one node, which sees all"},
      {PartitionKind::graph, "graph", "the directed graphs that `graphs` names"},
  };
  return table;
}

std::string Partition::text() const {
  std::string text = fmt::format("{} {}", name, name_of(kind));
  if (graph) text += fmt::format(" {}", *graph);
  return scope == Scope::nodes ? text : fmt::format("{} {}", text, name_of(scope));
}

Aim Partition::aim(const ClusterView& view, std::uint64_t draw) const {
  return {.grudge = grudge_of(*this, view, draw)};
}

std::optional<Mistake> Partition::mistake() const {
  if (!graph || kind == PartitionKind::graph) return std::nullopt;
  return Mistake{.setting = "graph", .what = "is of the kind graph; leave it out"};
}

// The kind `graph` stands for as many choices as there are graphs.
std::vector<Partition> PartitionSpec::choices() const {
  std::vector<Partition> partitions;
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
  const auto nodes = static_cast<std::size_t>(size.nodes);
  const bool asked = std::ranges::find(kinds, PartitionKind::graph) != kinds.end();
  if (!graphs.empty() && !asked) {
    return Mistake{.setting = "graphs", .what = "is of the kind graph; write kinds: [graph] as well, or leave it out"};
  }
  if (asked && graphs.empty() && nodes > most_nodes_of_every_graph) {
    return Mistake{.setting = "kinds",
                   .what = fmt::format("every graph of {} nodes is more than a run has time for; write graphs: [1], "
                                       "partial or random-graph, or at most {} nodes",
                                       nodes, most_nodes_of_every_graph)};
  }
  if (graphs.empty()) return std::nullopt;
  if (nodes > most_nodes_of_graphs) {
    return Mistake{.setting = "graphs",
                   .what = fmt::format("graphs have numbers for at most {} nodes; write partial or random-graph, or "
                                       "fewer",
                                       most_nodes_of_graphs)};
  }
  const std::uint64_t most = graphs_of(nodes);
  for (std::size_t i = 0; i < graphs.size(); ++i) {
    if (graphs[i] <= most) continue;
    return Mistake{.setting = "graphs",
                   .item = i,
                   .what = fmt::format("{} is out of range: {} nodes have as many graphs that cut a link; write one "
                                       "from 1 to {}",
                                       graphs[i], nodes, most)};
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
