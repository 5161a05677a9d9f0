// Starts one process inside a node of the cluster. Any thread.

#pragma once

#include "harness/cluster/sandbox/sandbox.h"
#include "os/process.h"

namespace ordeal::harness {

// The program enters the node's namespaces and image, if any, and inherits only its standard streams. With a
// `disk_socket`, its system calls are intercepted (disk_filter.h). Throws like os::Process.
os::Process launch(os::Command command, const SandboxNode& node, int disk_socket = -1);

}  // namespace ordeal::harness
