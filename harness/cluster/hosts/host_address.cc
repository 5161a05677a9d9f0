#include "harness/cluster/hosts/host_address.h"

#include <arpa/inet.h>
#include <fmt/format.h>
#include <netdb.h>
#include <sys/socket.h>
#include <sys/time.h>

#include <cerrno>
#include <chrono>
#include <cstring>

#include <sstream>
#include "harness/cluster/hosts/host_connection.h"
#include "harness/cluster/nodes/cluster_error.h"
#include "os/process.h"

namespace ordeal::harness {
namespace {

struct SshDestination {
  std::string hostname;  // empty: unknown
  bool is_proxied = false;
};

// `ssh -G` prints the configuration for a host without connecting to it.
SshDestination destination_of(const std::string& host) {
  std::vector<std::string> command = ssh_with_config();
  command.insert(command.end(), {"-G", host});
  std::istringstream lines(os::run({command}, std::chrono::seconds(15)).output);
  SshDestination destination;
  for (std::string line; std::getline(lines, line);) {
    if (line.starts_with("hostname ")) destination.hostname = line.substr(line.find(' ') + 1);
    if (line.starts_with("proxyjump ") || line.starts_with("proxycommand ")) destination.is_proxied = true;
  }
  return destination;
}

bool resolves_to(const std::string& hostname, in_addr address) {
  addrinfo hints{};
  hints.ai_family = AF_INET;
  addrinfo* found = nullptr;
  if (::getaddrinfo(hostname.c_str(), nullptr, &hints, &found) != 0) return false;
  bool matches = false;
  for (const addrinfo* one = found; one != nullptr; one = one->ai_next) {
    matches = matches || reinterpret_cast<const sockaddr_in*>(one->ai_addr)->sin_addr.s_addr == address.s_addr;
  }
  ::freeaddrinfo(found);
  return matches;
}

// Returns 0 if the address responds, even by refusing the connection, and otherwise the errno.
int connect_error(const sockaddr_in& address) {
  const os::Descriptor socket(::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0));
  const timeval timeout{.tv_sec = 5, .tv_usec = 0};
  ::setsockopt(socket.get(), SOL_SOCKET, SO_SNDTIMEO, &timeout, sizeof timeout);
  if (::connect(socket.get(), reinterpret_cast<const sockaddr*>(&address), sizeof address) == 0) return 0;
  return errno == ECONNREFUSED ? 0 : errno == EINPROGRESS ? ETIMEDOUT : errno;
}

}  // namespace

void require_reachable_address(const std::string& host, const std::string& address, std::uint16_t port) {
  sockaddr_in own{};
  own.sin_family = AF_INET;
  own.sin_port = htons(port);
  if (::inet_pton(AF_INET, address.c_str(), &own.sin_addr) != 1) {
    throw ClusterError(fmt::format("host {}: reports \"{}\", which is not an IPv4 address", host, address));
  }
  // Connects only when necessary, since sshd may penalize connections that never log in.
  const SshDestination ssh = destination_of(host);
  if (ssh.hostname.empty() || ssh.is_proxied || resolves_to(ssh.hostname, own.sin_addr)) return;
  const int error = connect_error(own);
  if (error == 0) return;
  throw ClusterError(fmt::format(
      "host {}: is behind NAT or a forwarded port: ssh connects to {}, but the node would listen on {}, which this "
      "machine cannot reach ({}); run ordeal inside the hosts' network, or use a VPN and specify each host's VPN "
      "address",
      host, ssh.hostname, address, std::strerror(error)));
}

}  // namespace ordeal::harness
