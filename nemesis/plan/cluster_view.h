// What is known of a cluster when a fault is injected. Plain values; any thread.

#pragma once

#include <optional>
#include <vector>

#include <map>
#include "nemesis/plan/selector.h"

namespace ordeal::nemesis {

struct GroupView {
  std::vector<Node> members;
  std::optional<Node> leader;
};

struct ClusterView {
  std::vector<Node> nodes;                    // all, in the order n1, n2, ...
  std::optional<Node> leader = std::nullopt;  // nullopt: it is unknown, or there is none
  // The node where the awaited event was seen, for a fault that waited for one.
  std::optional<Node> event = std::nullopt;
  std::vector<Node> members{};                // of the group under test, which `leader` leads; empty: all nodes
  std::map<std::string, GroupView> groups{};  // and roles

  ClusterView under_test() const { return {members.empty() ? nodes : members, leader, event}; }
};

}  // namespace ordeal::nemesis
