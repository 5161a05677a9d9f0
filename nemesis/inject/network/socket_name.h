// An IPv4 address and a port in the form that a socket of either family takes. Plain values; any thread.

#pragma once

#include <netinet/in.h>

#include <cstdint>
#include <optional>

namespace ordeal::nemesis {

struct SocketAddress {
  std::uint32_t ip = 0;
  std::uint16_t port = 0;
};

class SocketName {
 public:
  SocketName() = default;
  SocketName(SocketAddress address, int family) {
    if (family == AF_INET) {
      name_.v4 = {AF_INET, htons(address.port), {htonl(address.ip)}, {}};
      return;
    }
    name_.v6 = {AF_INET6, htons(address.port), 0, in6addr_any, 0};
    name_.v6.sin6_addr.s6_addr16[5] = 0xffff;
    name_.v6.sin6_addr.s6_addr32[3] = htonl(address.ip);
  }

  const sockaddr* get() const { return &name_.any; }
  void* storage() { return &name_; }  // has room for an IPv6 address
  int family() const { return name_.v4.sin_family; }
  socklen_t size() const { return family() == AF_INET ? sizeof name_.v4 : sizeof name_.v6; }

  // nullopt: it stands for no IPv4 address. `::` counts as 0.0.0.0.
  std::optional<SocketAddress> address() const {
    if (family() == AF_INET) return SocketAddress{ntohl(name_.v4.sin_addr.s_addr), ntohs(name_.v4.sin_port)};
    const in6_addr& ip = name_.v6.sin6_addr;
    if (family() != AF_INET6 || !(IN6_IS_ADDR_V4MAPPED(&ip) || IN6_IS_ADDR_UNSPECIFIED(&ip))) return std::nullopt;
    return SocketAddress{ntohl(ip.s6_addr32[3]), ntohs(name_.v6.sin6_port)};
  }

 private:
  union {
    sockaddr_in6 v6;
    sockaddr_in v4;
    sockaddr any;
  } name_{};
};

}  // namespace ordeal::nemesis
