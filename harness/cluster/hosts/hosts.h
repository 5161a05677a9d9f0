// The hosts of a run, one for each node. All are connected before anything starts, so that whatever one of them lacks
// is reported at once.

#pragma once

#include <memory>
#include <string>
#include <vector>

#include "harness/cluster/hosts/host_connection.h"
#include "harness/cluster/hosts/node_setup.h"
#include "harness/spec/plan/plan.h"

namespace ordeal::harness {

struct HostOfNode {
  std::string node;       // "n1"
  std::string address{};  // the host's own end of the ssh connection; other nodes and clients connect to it
  std::unique_ptr<HostConnection> connection{};
};
using Hosts = std::vector<HostOfNode>;

// Connects the hosts of the plan, if it has any, and copies the binaries to them. Call it, and destroy its result,
// while the process has a single thread. Throws ClusterError.
Hosts connect_hosts(const Plan& plan, const std::string& target_yaml, const NodeSetup& setup);

}  // namespace ordeal::harness
