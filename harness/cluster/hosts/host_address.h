// Checks that this machine can reach the address that a host reports as its own. The host takes it from SSH_CONNECTION,
// which behind NAT or a forwarded port is not the address that ssh connected to. One thread.

#pragma once

#include <cstdint>
#include <string>

namespace ordeal::harness {

// `address` and `port`: where the host's sshd accepted the connection. Throws ClusterError with both addresses if ssh
// connected to another address and there is no route to this one. A host behind a jump host is not checked, since its
// sshd may be closed to this machine while the target's ports are open.
void require_reachable_address(const std::string& host, const std::string& address, std::uint16_t port);

}  // namespace ordeal::harness
