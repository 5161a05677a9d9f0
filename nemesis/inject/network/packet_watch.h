// Watches what a node sends to the peer port of the others, and can hold a packet until a fault has struck. Uses a
// kernel queue at each receiver, in front of partitions and packet faults: what was sent counts, whether or not it
// arrives.
//
// The rules exist only while somebody watches. The functions may be called from any thread, but begin() and end() only
// from one at a time.

#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "nemesis/inject/cluster.h"

namespace ordeal::nemesis {

class PacketWatch {
 public:
  virtual ~PacketWatch() = default;

  // Calls `seen`, which must be quick, when the TCP packet number `count` with payload has arrived from the sender that
  // follow() names. That packet and all later ones wait until end(), at most two seconds. Throws std::runtime_error if
  // the kernel refuses, or if the port of the peers is unknown.
  virtual void begin(std::uint64_t id, std::int64_t count, std::function<void()> seen) = 0;
  // Sets whose packets count. If the sender changes, counting begins anew.
  virtual void follow(std::uint64_t id, const Node& sender) = 0;
  // Sender and receiver of the packet; nullopt: it has not come yet.
  virtual std::optional<std::pair<Node, Node>> seen(std::uint64_t id) const = 0;
  virtual void end(std::uint64_t id) = 0;
};

// Watches on this machine, with a thread of its own. `cluster` must outlive it. `receivers`: the nodes at which packets
// are seen; empty: all members of the cluster.
std::unique_ptr<PacketWatch> watch_packets_here(Cluster& cluster, std::vector<Node> receivers = {});

}  // namespace ordeal::nemesis
