// The response to one probe of a node, and what it shows. Plain values; any thread.

#pragma once

#include <boost/json/object.hpp>
#include <chrono>
#include <cstdint>
#include <optional>

#include "checker/status/leader_claim.h"
#include "harness/cluster/nodes/node_description.h"
#include "harness/spec/script/condition.h"

namespace ordeal::harness {

struct ProbeResult {
  nemesis::Node node;
  ProbeKind kind = ProbeKind::leader;
  std::int64_t life = 0;
  std::chrono::steady_clock::time_point sent{};
  std::chrono::nanoseconds received{0};  // since the run began
  bool reused_connection = false;
  ProbeResponse answer{};
  NodeView view{};
  std::optional<std::uint64_t> term{};  // in which the node claims to lead
  std::optional<boost::json::object> status{};

  void parse(const NodeProbes& probes);  // derives the last three fields from `answer`
  void add_to(NodeView& merged) const;
  checker::LeaderClaim claim() const;
};

}  // namespace ordeal::harness
