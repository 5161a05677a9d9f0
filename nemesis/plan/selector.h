// Which nodes a fault strikes. Plain values; any thread.

#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include "nemesis/plan/words.h"

namespace ordeal::nemesis {

using Node = std::string;  // "n1", "n2", ...
using Nodes = std::set<Node>;

// `event`: the node where the awaited event was seen, for a fault that waited for one. The nodes are determined when
// the fault is injected (targets.h), since only then is it known who leads.
enum class NodeChoice : std::uint8_t { one, minority, majority, minority_third, leader, followers, all, named, event };
const Words<NodeChoice>& words(NodeChoice);  // without `named`, for which a plan writes a list of nodes: [n1, n3]

struct Selector {
  NodeChoice target = NodeChoice::one;
  Nodes named = {};        // only for NodeChoice::named
  std::string group = {};  // the role or group from which to choose, as in leader@controller
  bool operator==(const Selector&) const = default;
};

std::string to_string(const Selector& selector);  // "leader"; for named nodes "[n1, n3]"

// Every selector that makes sense for any fault.
std::vector<Selector> every_selector();

}  // namespace ordeal::nemesis
