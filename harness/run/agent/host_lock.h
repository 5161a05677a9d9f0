// Allows only one agent on a host, whoever started it: the nodes of two runs would use the same ports, and their faults
// the same names of iptables chains.

#pragma once

#include <chrono>

#include "os/descriptor.h"

namespace ordeal::harness {

// The lock is held until this process and all that it forks have ended, and leaves nothing on disk. Throws ClusterError
// when another run still holds it after `within`.
os::Descriptor lock_host(std::chrono::milliseconds within);

}  // namespace ordeal::harness
