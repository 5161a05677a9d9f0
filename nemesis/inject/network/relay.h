// Carries the TCP connections between nodes that share the loopback device, so that faults can reach them without a
// namespace or a firewall. Owns one thread; any thread may call it.
//
// The relay cuts each direction of a connection into segments, and passes them through the stages of firewall.h as if
// they were packets. As with TCP, they arrive in order, and a dropped segment is tried again:
//
//   n1 -> segments 7, 8, 9 -> watch -> impair (holds 8) -> drop -> n2 receives 7; 9 waits for 8
//
// It differs from a real network: during a partition connect() times out at once, no keepalive expires,
// and the peer of an outgoing socket has another port. UDP and the clients' connections do not pass through it.

#pragma once

#include <atomic>
#include <cstdint>
#include <memory>
#include <string>
#include <thread>
#include <vector>

#include "nemesis/inject/network/firewall.h"
#include "nemesis/inject/network/link_counters.h"
#include "nemesis/inject/network/packet_queue.h"
#include "nemesis/inject/network/packet_tap.h"

namespace ordeal::nemesis {

struct RelayState;

class Relay {
 public:
  explicit Relay(const std::vector<std::string>& addresses);  // in 127.0.0.0/8; throws std::system_error
  ~Relay();

  static Relay* active();  // a process has at most one; nullptr: none
  // Stands in for the descriptor of a node's network namespace. Any other number is a host without traffic.
  static int handle_of(int index) { return -2 - index; }

  bool serves(std::uint32_t address) const;
  // Connects a node's socket to another node through the relay. Returns 0 or the errno for that node.
  int connect(int socket, std::uint32_t from, std::uint32_t to, std::uint16_t port);

  // Whether a node has bound a port for UDP, so that some of its traffic may pass every fault.
  std::atomic<bool> may_be_bypassed = false;

  // These must not outlive the relay.
  std::unique_ptr<Firewall> firewall(int handle);
  std::unique_ptr<PacketQueue> queue(int handle, std::uint16_t number);
  std::unique_ptr<PacketTap> tap(int handle, TapOptions options);
  LinkCounters counters(int handle, const std::vector<std::string>& sources);

 private:
  std::unique_ptr<RelayState> state_;
  std::jthread thread_;
};

}  // namespace ordeal::nemesis
