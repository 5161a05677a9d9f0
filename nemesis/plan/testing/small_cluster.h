// Clusters of a few nodes. Only tests include this.

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <utility>

#include "nemesis/plan/cluster_view.h"

namespace ordeal::nemesis {

// What holds for every draw is tried with so many.
inline constexpr std::uint64_t draws = 200;

inline ClusterView cluster(int nodes, std::optional<Node> leader = "n1") {
  ClusterView view{{}, std::move(leader)};
  for (int i = 1; i <= nodes; ++i) view.nodes.push_back("n" + std::to_string(i));
  return view;
}

}  // namespace ordeal::nemesis
