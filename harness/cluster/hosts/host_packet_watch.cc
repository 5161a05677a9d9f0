#include "harness/cluster/hosts/host_packet_watch.h"

#include <boost/json/value_from.hpp>
#include <future>
#include <map>
#include <mutex>
#include <utility>
#include <vector>

#include "harness/cluster/hosts/hosted_nodes.h"

namespace ordeal::harness {
namespace {

using nemesis::Node;

class HostPacketWatch final : public nemesis::PacketWatch {
 public:
  explicit HostPacketWatch(HostedNodes& nodes) : nodes_(nodes) {}

  void watch(std::uint64_t id, const nemesis::AwaitedPacket& awaited, Seen seen) override {
    std::map<Node, boost::json::object> requests;
    {
      const std::lock_guard lock(mutex_);
      Watched& watched = watches_[id];
      watched.awaited = awaited;
      watched.seen = std::move(seen);
      for (const auto& [receiver, senders] : awaited.links) requests[receiver] = watched.request(id, receiver);
    }
    std::vector<std::future<Frame>> answers;
    for (const auto& [receiver, request] : requests) {
      nodes_.when_seen(receiver, id,
                       [this, id, to = receiver](const Frame& event) { arrived(id, event.text("sender"), to); });
      answers.push_back(nodes_.ask(receiver, request));
    }
    for (std::future<Frame>& answer : answers) answer.get();
  }

  void end(std::uint64_t id) override {
    for (const Node& place : nodes_.all_nodes()) {
      nodes_.forget_seen(place, id);
      nodes_.tell(place, {{"do", "unwatch-packets"}, {"id", id}});
    }
    const std::lock_guard lock(mutex_);
    watches_.erase(id);
  }

 private:
  struct Watched {
    nemesis::AwaitedPacket awaited{};
    Seen seen{};
    std::int64_t arrived = 0;
    std::map<Node, std::int64_t> released{};  // by receiver

    // How far an agent counts before it reports. A single receiver needs no help.
    std::int64_t stride() const { return awaited.links.size() == 1 ? awaited.count : 1; }

    boost::json::object request(std::uint64_t id, const Node& receiver) {
      return {{"do", "watch-packets"},
              {"id", id},
              {"kind", std::string(nemesis::name_of(awaited.kind))},
              {"count", released[receiver] + stride()},
              {"senders", boost::json::value_from(awaited.links.at(receiver))}};
    }
  };

  // Called by the thread that listens to the receiver's agent, which holds the packet.
  void arrived(std::uint64_t id, const Node& sender, const Node& receiver) {
    std::unique_lock lock(mutex_);
    Watched& watched = watches_.at(id);
    watched.arrived += watched.stride();
    if (watched.arrived == watched.awaited.count) watched.seen(sender, receiver);
    if (watched.arrived >= watched.awaited.count) return;
    ++watched.released[receiver];
    const boost::json::object next = watched.request(id, receiver);
    lock.unlock();
    nodes_.tell(receiver, next);
  }

  HostedNodes& nodes_;
  std::mutex mutex_;  // never held while `nodes_` is called, which calls arrived() under a lock of its own
  std::map<std::uint64_t, Watched> watches_;
};

}  // namespace

std::unique_ptr<nemesis::PacketWatch> watch_packets_on_hosts(HostedNodes& nodes) {
  return std::make_unique<HostPacketWatch>(nodes);
}

}  // namespace ordeal::harness
