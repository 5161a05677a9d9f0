// Starts one process inside a node of the cluster. Any thread.

#pragma once

#include <map>
#include <string>

#include "harness/cluster/sandbox/sandbox.h"
#include "os/process.h"

namespace ordeal::harness {

// The program enters the node's namespaces and image, if any, and inherits only its standard streams. With a
// `disk_socket`, its system calls are intercepted (disk_filter.h). Throws like os::Process.
os::Process launch(os::Command command, const SandboxNode& node, int disk_socket = -1);

// The variables of ordeal's environment that the system and the runtimes of languages read.
std::map<std::string, std::string> inherited_by_nodes();

}  // namespace ordeal::harness
