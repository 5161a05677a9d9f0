// Does every node of the cluster serve again after healing? A node with files that the nemesis has damaged may refuse
// to run, and is excused then. Any thread; blocks until done.

#pragma once

#include <chrono>

#include "harness/cluster/nodes/node_processes.h"
#include "harness/run/load/recovery.h"

namespace ordeal::harness {

// Like await_recovery(), for the nodes of `options` that do not refuse. The others are in the report, too, as excused.
RecoveryReport await_recovery_of(NodeProcesses& cluster, AskOptions options, const workloads::Operation& read,
                                 std::chrono::nanoseconds within, Recorder& recorder);

}  // namespace ordeal::harness
