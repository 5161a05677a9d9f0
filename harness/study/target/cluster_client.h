// Performs single operations on a cluster for `ordeal targets check`. Blocks; for one thread.

#pragma once

#include <chrono>
#include <filesystem>
#include <string>

#include "harness/cluster/nodes/node_processes.h"
#include "harness/study/target/check_workloads.h"

namespace ordeal::harness {

inline constexpr std::chrono::seconds check_request_timeout{2};

class ClusterClient {
 public:
  // Starts `target.client.running`, if it is set. Throws AdapterError.
  ClusterClient(const Target& target, NodeProcesses& cluster);

  const ClientSpec& spec() const { return spec_; }
  ClientOptions options_at(const nemesis::Node& node) const;
  std::string why_unable(const std::string& f) const;  // see WhyNotAble
  bool reads_and_writes() const { return why_unable("read").empty() && why_unable("write").empty(); }

  // How long the cluster may take to serve requests after a start or a fault.
  std::chrono::nanoseconds service_timeout() const { return service_timeout_; }
  // Tries one node after the other until the operation succeeds, for up to service_timeout(). A failure has the first
  // request to each node in the last round.
  TracedOutcome perform_anywhere(const workloads::Operation& operation);
  // Repeats a write, or a substitute, until it succeeds. Succeeds immediately if the client has no suitable operation.
  TracedOutcome await_service();
  // The leader, or else the node that served last.
  nemesis::Node preferred_node() const { return cluster_.leader().value_or(served_last_); }

 private:
  NodeProcesses& cluster_;
  ClientSpec spec_;
  const std::chrono::nanoseconds service_timeout_;
  nemesis::Node served_last_;
};

}  // namespace ordeal::harness
