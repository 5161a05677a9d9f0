// A kernel queue (NFQUEUE) in one network namespace. Each packet in it can be let through, changed or not, or dropped
// at any later time. One thread at a time.
//
// If the queue is full, the kernel lets packets through. When the queue is closed, the kernel drops those that still
// wait for a verdict, and later ones pass (firewall.h).
//
// Unlike netem, a queue shows which packets a fault affected.

#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <span>
#include <string>

namespace ordeal::nemesis {

// On a host, all three are in the same namespace.
inline constexpr std::uint16_t node_queue = 7, watch_queue = 8, clients_queue = 9;

class PacketQueue {
 public:
  using Packet = std::span<const std::uint8_t>;

  virtual ~PacketQueue() = default;

  virtual int descriptor() const = 0;  // becomes readable when packets wait

  // Calls `take` with the number and the bytes of each waiting packet, except those from send().
  virtual void receive(const std::function<void(std::uint32_t number, Packet packet)>& take) = 0;

  virtual void accept(std::uint32_t number, Packet changed) = 0;  // sends `changed` instead, unless that is empty
  virtual void drop(std::uint32_t number) = 0;
  virtual bool send(Packet packet) = 0;  // from this namespace, with any source address; false: the kernel refused
  // Makes a packet arrive in this namespace. With send(), NAT would replace its source before a partition sees it.
  virtual bool deliver(Packet packet) = 0;
};

// Throws std::runtime_error, with the node and a hint, if the kernel does not support such queues.
std::unique_ptr<PacketQueue> open_packet_queue(int network_namespace, const std::string& node, std::uint16_t queue);

}  // namespace ordeal::nemesis
