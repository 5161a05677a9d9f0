// What the executor can learn from the nodes about their state. ClusterObserver implements it for a real cluster.

#pragma once

#include <chrono>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "harness/spec/script/condition.h"
#include "nemesis/plan/fault.h"

namespace ordeal::harness {

inline constexpr std::chrono::milliseconds status_interval{150};  // between two background requests to a node

class ClusterStatus {
 public:
  virtual ~ClusterStatus() = default;

  // The next three send new requests to the nodes in parallel, and block until each has responded or timed out.

  // For a target without `status`, the leader probe provides each node's role and a leader's term.
  virtual std::map<std::string, NodeView> query(const nemesis::Nodes& nodes, bool status, bool metrics) = 0;
  // The member outside `except` that claims to lead in the highest term. With `newly_elected`, the term must be higher
  // than that of every leader returned before, unless the target reports no terms.
  virtual std::optional<nemesis::Node> find_leader(const nemesis::Nodes& except, bool newly_elected) = 0;
  // The members outside `except` that do not respond to the leader probe.
  virtual std::vector<nemesis::Node> unresponsive(const nemesis::Nodes& except) = 0;

  // The last response in each node's present life, however old; a node without one is `silent`. The first call starts
  // the background polling that it needs. Never blocks; any thread.
  virtual std::map<std::string, NodeView> latest(bool metrics) = 0;
};

}  // namespace ordeal::harness
