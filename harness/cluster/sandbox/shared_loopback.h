// Makes separate network namespaces appear to share 127.0.0.1, with the kernel's NAT. Any thread.
//
// Every port belongs to one node. This is a packet from n1 to port 9002, which belongs to n2:
//
//   n1 sends                 127.0.0.1 -> 127.0.0.1:9002
//   the capture sees         10.77.0.1 -> 10.77.0.2:9002
//   the faults in n2 see     10.77.0.1 -> 127.0.0.1:9002
//   n2 receives              127.0.0.1 -> 127.0.0.1:9002
//
// Faults select packets by their source, so they apply as usual. Unlike a proxy, NAT keeps each TCP connection end to
// end: a dead node refuses connections, and a partitioned node lets them time out. Stateless rewriting would need no
// connection tracking, but recent kernels do not allow it in a user namespace.

#pragma once

#include <cstdint>
#include <map>
#include <string>

namespace ordeal::harness {

// Configures the calling thread's network namespace, which has `own_address`. `owners` maps each TCP and UDP port to
// the address of its node. Throws SandboxError.
void share_loopback(const std::string& own_address, const std::map<std::uint16_t, std::string>& owners);

}  // namespace ordeal::harness
