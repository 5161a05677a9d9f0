// Counts the packets between nodes, and can hold one until a fault is injected. Uses a kernel queue at each receiver,
// in front of partitions and packet faults: a packet on a watched link counts, whether or not it is delivered.
//
// The rules exist only for the links that are watched. One thread at a time.

#pragma once

#include <cstdint>
#include <functional>
#include <memory>

#include "nemesis/inject/cluster.h"
#include "nemesis/inject/point.h"

namespace ordeal::nemesis {

// Packets count if they have a payload and, where the peer port is known, belong to a connection to that port.
struct AwaitedPacket {
  // With `append`, only packets towards the peer port count. With `received_bytes`, their bytes do, at one receiver.
  EventKind kind = EventKind::sent;
  std::int64_t count = 1;
  Grudge links{};            // the senders, by receiver
  PointListener listener{};  // replaces the count, on this machine only; a hold stops one direction of one connection
};

class PacketWatch {
 public:
  using Seen = std::function<void(const Node& sender, const Node& receiver)>;  // any thread; must be quick

  virtual ~PacketWatch() = default;

  // Calls `seen` when the packet arrives. That packet and all later ones on the links wait until end(), at most two
  // seconds. A second call with the same id can change the senders, and keeps the count so far. Throws
  // std::runtime_error if the kernel rejects the rules, or if `append` lacks the peer port.
  virtual void watch(std::uint64_t id, const AwaitedPacket& awaited, Seen seen) = 0;
  virtual void end(std::uint64_t id) = 0;  // ignores an unknown id
};

// Watches on this machine, with a thread of its own. `cluster` must outlive it. Here, a second call of watch() can also
// raise the count, which releases the packets up to the new one.
std::unique_ptr<PacketWatch> watch_packets_here(Cluster& cluster);

}  // namespace ordeal::nemesis
