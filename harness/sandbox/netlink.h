// Configures links and addresses in the calling thread's network namespace by rtnetlink: many requests in one system
// call.
//
//   Netlink netlink;
//   netlink.add_bridge("ordeal", 2);
//   netlink.set_up(2);
//   netlink.commit();
//
// Starting `ip` from a shell would take ten times as long, and `ip` would have to be installed. Not thread-safe.

#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "harness/history/descriptor.h"

namespace ordeal::harness {

class Netlink {
 public:
  Netlink();  // always works on the namespace in which it was created

  void add_bridge(const std::string& name, int index);
  // Connects this namespace with another one, where the other end is called `peer`.
  void add_veth(const std::string& name, int index, const std::string& peer, int peer_index, int peer_namespace);
  void set_up(int index);
  void plug_into(int index, int bridge_index);  // also sets it up
  void add_address(int index, const std::string& address, std::uint8_t prefix_length);

  // Sends the requests and waits for all answers. Throws SandboxError, naming the first request that was refused.
  void commit();

 private:
  void begin(std::string what, std::uint16_t type, std::uint16_t flags);
  void end();
  void append(const void* data, std::size_t length);
  std::size_t attribute(std::uint16_t type, const void* data, std::size_t length);
  std::size_t begin_nested(std::uint16_t type) { return attribute(type, nullptr, 0); }
  void end_nested(std::size_t at);
  void change_flags(std::string what, int index, const int* bridge_index);

  const OwnedDescriptor socket_;
  std::string batch_;
  std::size_t request_start_ = 0;
  std::vector<std::string> asked_;  // a description of each request, by sequence number
};

}  // namespace ordeal::harness
