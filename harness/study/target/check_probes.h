// Tests `leader`, `status`, `members.list`, `groups` and `actions` on a running cluster. Blocks the calling thread.

#pragma once

#include "harness/cluster/nodes/node_processes.h"
#include "harness/cluster/probes/node_probe.h"
#include "harness/study/target/test_result.h"

namespace ordeal::harness {

TargetTestResult check_leader_probe(const Target& target, NodeProcesses& cluster);
TargetTestResult check_status_probe(const Target& target, NodeProcesses& cluster);
TargetTestResult check_groups(const Target& target, NodeProcesses& cluster);
TargetTestResult check_action(const Target& target, NodeProcesses& cluster, const std::string& name);
TargetTestResult check_member_list(const Target& target, NodeProcesses& cluster);

TracedRequest traced_probe(const ProbeSpec& request, const ProbeResponse& response);

}  // namespace ordeal::harness
