// A graph of which value of a register came before which, and why. A cycle proves that no order is possible.  Pure.
//
//   process 1 read 7 and then 9      7 -> 9
//   process 2 read 9 and then 7      9 -> 7     a cycle: one of the two went back
//
// Extra nodes stand for many values at once, so that "all of these came before that one" takes only a few edges. So
// even a hundred thousand values, each of which came before all later ones, need no more than a few edges each.

#pragma once

#include <cstdint>
#include <limits>
#include <span>
#include <vector>

#include "checker/sessions/promises.h"

namespace ordeal::checker {

using GraphNode = std::uint32_t;  // values that cas operations replaced by one another share one
inline constexpr std::uint32_t not_a_version = std::numeric_limits<std::uint32_t>::max();

struct ValueEdge {
  GraphNode from = 0, to = 0;
  // The values at both ends, and the operations that touched them. An end that is an extra node has neither.
  std::uint32_t earlier = not_a_version, later = not_a_version;
  std::uint32_t first = not_a_version, second = not_a_version;
  Demand why = Demand::monotonic_reads;
};

class ValueGraph {
 public:
  explicit ValueGraph(std::size_t nodes) : nodes_(nodes) {}

  GraphNode add_node() { return static_cast<GraphNode>(nodes_++); }
  void add(const ValueEdge& edge) { edges_.push_back(edge); }

  // A short cycle; empty: there is none. Cycles through `preferred` and through some other nodes are compared; of
  // equally short ones the first is taken. Edges by way of extra nodes are joined, so that each leads from a value to
  // another.
  std::vector<ValueEdge> cycle(std::span<const GraphNode> preferred);

 private:
  std::size_t nodes_;
  std::vector<ValueEdge> edges_;
};

// A row of values, of which any part can be said to come before another value with only a few edges.
class ValuesInRow {
 public:
  explicit ValuesInRow(ValueGraph& graph) : graph_(graph) {}

  // `source` describes the value by `from`, `earlier` and `first`.
  void push_back(const ValueEdge& source);
  std::size_t size() const { return sources_.size(); }
  const ValueEdge& operator[](std::size_t i) const { return sources_[i]; }
  // The values from `begin` to before `end` came before the one that `target` describes by `to`, `later` and `second`.
  void come_before(std::size_t begin, std::size_t end, const ValueEdge& target);

 private:
  GraphNode span(std::size_t level, std::size_t begin);

  ValueGraph& graph_;
  std::vector<ValueEdge> sources_;
  std::vector<GraphNode> sums_;                // for each source a node that stands for it and all before it
  std::vector<std::vector<GraphNode>> spans_;  // at level n each node stands for 2^n sources; made when needed
};

}  // namespace ordeal::checker
