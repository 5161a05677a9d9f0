#include "checker/sessions/value_graph.h"

#include <algorithm>
#include <deque>
#include <utility>

#include "checker/transactions/components.h"

namespace ordeal::checker {
namespace {

constexpr std::size_t most_starts = 64;  // of the search for a short cycle

// The edges by the node where they begin.
class EdgesByNode {
 public:
  EdgesByNode(std::size_t nodes, const std::vector<ValueEdge>& edges) : first_(nodes + 1) {
    for (const ValueEdge& edge : edges) ++first_[edge.from + 1];
    for (std::size_t node = 0; node < nodes; ++node) first_[node + 1] += first_[node];
    ends_.resize(edges.size());
    std::vector<std::uint32_t> next(first_.begin(), first_.end() - 1);
    for (std::uint32_t i = 0; i < edges.size(); ++i) ends_[next[edges[i].from]++] = {.to = edges[i].to, .edge = i};
  }

  struct End {
    GraphNode to;
    std::uint32_t edge;
  };
  std::size_t size() const { return first_.size() - 1; }
  std::span<const End> edges(GraphNode node) const {
    return {ends_.data() + first_[node], first_[node + 1] - first_[node]};
  }

 private:
  std::vector<std::uint32_t> first_;
  std::vector<End> ends_;
};

// The shortest cycle through `start`, as numbers of edges; empty: there is none.
std::vector<std::uint32_t> way_back(const EdgesByNode& graph, const Components& components, GraphNode start,
                                    const std::vector<ValueEdge>& edges, std::vector<std::uint32_t>& came_by) {
  std::vector<GraphNode> reached;
  std::deque<GraphNode> next{start};
  std::vector<std::uint32_t> way;
  while (!next.empty() && way.empty()) {
    const GraphNode node = next.front();
    next.pop_front();
    for (const auto& [to, edge] : graph.edges(node)) {
      if (components.of[to] != components.of[start] || came_by[to] != not_a_version) continue;
      came_by[to] = edge;
      reached.push_back(to);
      next.push_back(to);
      if (to != start) continue;
      for (GraphNode at = start; way.empty() || at != start; at = edges[came_by[at]].from) way.push_back(came_by[at]);
      break;
    }
  }
  for (const GraphNode node : reached) came_by[node] = not_a_version;
  std::ranges::reverse(way);
  return way;
}

}  // namespace

std::vector<ValueEdge> ValueGraph::cycle(std::span<const GraphNode> preferred) {
  const EdgesByNode graph(nodes_, edges_);
  const Components components = components_of(graph);
  if (std::ranges::all_of(components.sizes, [](std::uint32_t size) { return size == 1; })) return {};
  std::vector<GraphNode> starts;
  for (const GraphNode node : preferred) {
    if (components.has_cycle(node)) starts.push_back(node);
  }
  for (GraphNode node = 0; node < nodes_ && starts.size() < most_starts; ++node) {
    if (components.has_cycle(node)) starts.push_back(node);
  }
  std::vector<std::uint32_t> came_by(nodes_, not_a_version), shortest;
  for (const GraphNode start : starts) {
    std::vector<std::uint32_t> way = way_back(graph, components, start, edges_, came_by);
    if (shortest.empty() || way.size() < shortest.size()) shortest = std::move(way);
  }
  // Begin at a value, so that all edges between two values can be joined.
  const auto begin =
      std::ranges::find_if(shortest, [&](std::uint32_t i) { return edges_[i].earlier != not_a_version; });
  std::rotate(shortest.begin(), begin, shortest.end());
  std::vector<ValueEdge> joined;
  for (const std::uint32_t i : shortest) {
    const ValueEdge& edge = edges_[i];
    if (edge.earlier != not_a_version) {
      joined.push_back(edge);
    } else if (edge.later != not_a_version) {
      joined.back().to = edge.to;
      joined.back().later = edge.later;
      joined.back().second = edge.second;
      joined.back().why = edge.why;
    }
  }
  return joined;
}

void ValuesInRow::push_back(const ValueEdge& source) {
  const GraphNode sum = graph_.add_node();
  if (!sums_.empty()) graph_.add({.from = sums_.back(), .to = sum});
  ValueEdge edge = source;
  edge.to = sum;
  graph_.add(edge);
  sums_.push_back(sum);
  sources_.push_back(source);
}

// The node for 2^level values from `begin` on, which is a multiple of 2^level.
GraphNode ValuesInRow::span(std::size_t level, std::size_t begin) {
  if (spans_.size() <= level) spans_.resize(level + 1);
  std::vector<GraphNode>& spans = spans_[level];
  const std::size_t place = begin >> level;
  if (spans.size() <= place) spans.resize(place + 1, not_a_version);
  if (spans[place] != not_a_version) return spans[place];
  const GraphNode node = spans[place] = graph_.add_node();
  for (std::size_t i = begin; i < begin + (std::size_t{1} << level); ++i) {
    ValueEdge edge = sources_[i];
    edge.to = node;
    graph_.add(edge);
  }
  return node;
}

void ValuesInRow::come_before(std::size_t begin, std::size_t end, const ValueEdge& target) {
  const auto pass_on = [&](GraphNode node) {
    ValueEdge edge = target;
    edge.from = node;
    graph_.add(edge);
  };
  if (begin >= end) return;
  if (begin == 0) return pass_on(sums_[end - 1]);
  while (begin < end) {  // by the longest span that begins here and fits
    std::size_t level = 0;
    while (begin % (std::size_t{2} << level) == 0 && begin + (std::size_t{2} << level) <= end) ++level;
    pass_on(span(level, begin));
    begin += std::size_t{1} << level;
  }
}

}  // namespace ordeal::checker
