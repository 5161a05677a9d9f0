// Where the server listens. Pure; any thread.

#pragma once

#include <cstdint>
#include <string>

namespace ordeal::harness {

struct ListenAddress {
  std::string host = "127.0.0.1";  // an IPv4 or IPv6 address
  std::uint16_t port = 8610;       // 0: any that is free

  bool is_loopback() const;  // only this machine reaches it
};

// "127.0.0.1:8610", "0.0.0.0:80", "[::1]:8610", "localhost:8610". Throws ConfigError with the cure.
ListenAddress parse_listen_address(const std::string& text);

std::string to_string(const ListenAddress& address);  // as it stands in a URL

}  // namespace ordeal::harness
