// The hosts of a run, one for each node. All are connected before anything starts, so that whatever one of them lacks
// is reported at once.

#pragma once

#include <filesystem>
#include <memory>
#include <string>
#include <vector>

#include "harness/config/plan.h"
#include "harness/hosts/host_connection.h"

namespace ordeal::harness {

struct HostOfNode {
  std::string node;       // "n1"
  std::string address{};  // the host's own end of the ssh connection; other nodes and clients connect to it
  std::unique_ptr<HostConnection> connection{};
};
using Hosts = std::vector<HostOfNode>;

// Connects the hosts of the plan; a plan without hosts has none. `binaries`: the target's program, which is the last,
// and before it that of its other version, if that is another one. Call it, and destroy its result, while the process
// has a single thread. Throws ClusterError.
Hosts connect_hosts(const Plan& plan, const std::string& target_yaml,
                    const std::vector<std::filesystem::path>& binaries);

}  // namespace ordeal::harness
