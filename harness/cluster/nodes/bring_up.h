// Brings up a cluster: starts the nodes, waits until they are ready, and does the target's setup steps.

#pragma once

#include "harness/cluster/nodes/node_processes.h"
#include "harness/spec/target/target.h"

namespace ordeal::harness {

// Blocks the calling thread. If a step wants it, starts the first node alone before the others. Throws ClusterError if
// a node does not start or is not ready in time, and if a step does not succeed in time, with its last answer.
void bring_up(NodeProcesses& cluster, const Target& target);
// The same for a cluster that has run before, and whose nodes have all stopped.
void bring_up_again(NodeProcesses& cluster, const Target& target);

}  // namespace ordeal::harness
