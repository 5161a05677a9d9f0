// Tests client operations on a cluster that serves requests: each workload, a read of a missing key, and a write and a
// read on every node. Blocks the calling thread.

#pragma once

#include <vector>

#include "harness/study/target/cluster_client.h"
#include "harness/study/target/test_result.h"

namespace ordeal::harness {

void check_operations(const Target& target, const std::vector<nemesis::Node>& nodes, const ClusterClient& client,
                      const ReportTest& report);

}  // namespace ordeal::harness
