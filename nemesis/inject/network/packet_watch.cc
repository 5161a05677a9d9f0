#include "nemesis/inject/network/packet_watch.h"

#include <fmt/format.h>
#include <poll.h>

#include <algorithm>
#include <bit>
#include <chrono>
#include <list>
#include <map>
#include <mutex>
#include <set>
#include <stdexcept>
#include <string>
#include <thread>
#include <tuple>
#include <utility>
#include <vector>

#include "nemesis/inject/network/ipv4_packet.h"
#include "nemesis/inject/network/link_rules.h"
#include "nemesis/inject/network/packet_queue.h"
#include "os/descriptor.h"

namespace ordeal::nemesis {
namespace {

// The longest time to hold packets. The fault that waits for them is injected within milliseconds.
constexpr std::chrono::seconds longest_hold{2};

struct QueuedPacket {
  Node sender, receiver;
  std::uint32_t number = 0;  // in the receiver's queue
  PacketView view{};
  bool to_peer_port = false;
  bool counted = false;
  std::weak_ptr<void> hold{};
};

// The size tells most kinds of message apart. It keeps five significant bits, since numbers in a message grow.
Point point_of(const QueuedPacket& packet) {
  const std::size_t bytes = packet.view.end - packet.view.payload;
  const std::size_t unit = std::max<std::size_t>(std::bit_floor(bytes) / 16, 1);
  return {packet.receiver, fmt::format("{} bytes", bytes / unit * unit), packet.sender};
}

class PacketCounter {
 public:
  void await(const AwaitedPacket& awaited, PacketWatch::Seen seen) {
    awaited_ = awaited;
    seen_ = std::move(seen);
  }

  const Grudge& links() const { return awaited_.links; }

  bool holds(const QueuedPacket& packet) const {
    return count_ >= awaited_.count && watches(packet) && std::chrono::steady_clock::now() < release_at_;
  }

  void count(const QueuedPacket& packet, const Hold& hold) {
    if (count_ >= awaited_.count || !watches(packet)) return;
    if (awaited_.listener) return packet.view.has_payload() ? awaited_.listener(point_of(packet), hold) : void();
    count_ += awaited_.kind == EventKind::received_bytes ? new_bytes(packet.view) : packet.view.has_payload() ? 1 : 0;
    if (count_ < awaited_.count) return;
    release_at_ = std::chrono::steady_clock::now() + longest_hold;
    seen_(packet.sender, packet.receiver);
  }

 private:
  bool watches(const QueuedPacket& packet) const {
    if (awaited_.kind == EventKind::append && !packet.to_peer_port) return false;
    return links().contains(packet.receiver) && links().at(packet.receiver).contains(packet.sender);
  }

  // By sequence numbers, since a large transfer has retransmissions, and packets that bypass a full queue.
  std::int64_t new_bytes(const PacketView& view) {
    const std::tuple connection{view.source, view.source_port, view.destination_port};
    const auto length = static_cast<std::uint32_t>(view.end - view.payload);
    if (view.opens) next_sequence_.erase(connection);
    if (!view.tcp || length == 0) return length;
    std::uint32_t& next = next_sequence_.try_emplace(connection, view.sequence).first->second;
    const std::int32_t advance = std::max(0, static_cast<std::int32_t>(view.sequence + length - next));
    next += static_cast<std::uint32_t>(advance);
    return advance;
  }

  AwaitedPacket awaited_;
  PacketWatch::Seen seen_;
  std::int64_t count_ = 0;
  std::chrono::steady_clock::time_point release_at_;
  std::map<std::tuple<std::uint32_t, std::uint16_t, std::uint16_t>, std::uint32_t> next_sequence_;
};

// The queues stay open for the next watch, because closing one drops the packets in it.
class PacketWatchHere final : public PacketWatch {
 public:
  explicit PacketWatchHere(Cluster& cluster) : cluster_(cluster) {}

  void watch(std::uint64_t id, const AwaitedPacket& awaited, Seen seen) override try {
    std::unique_lock lock(mutex_);
    for (const auto& [receiver, senders] : awaited.links) {
      if (awaited.kind == EventKind::append || cluster_.peer_port(receiver)) scope_ = Scope::peers;
      ports_[receiver] = rules_.port_of(receiver, scope_);
      if (!queues_.contains(receiver))
        queues_.emplace(receiver, open_packet_queue(cluster_.network_namespace(receiver), receiver, watch_queue));
      for (const Node& sender : senders) senders_[ipv4_number(cluster_.address(sender).c_str())] = sender;
    }
    watches_[id].await(awaited, std::move(seen));
    if (!thread_.joinable()) thread_ = std::jthread([this](const std::stop_token& stop) { run(stop); });
    wake_.notify();
    update_rules(lock);
  } catch (const std::runtime_error& error) {
    throw std::runtime_error(fmt::format("cannot monitor packets: {}", error.what()));
  }

  void end(std::uint64_t id) override {
    std::unique_lock lock(mutex_);
    watches_.erase(id);
    forward_waiting();
    update_rules(lock);
  }

 private:
  // Adds the new rules before it removes the old ones, so that no packet is missed.
  void update_rules(std::unique_lock<std::mutex>& lock) {
    Grudge links;
    for (const auto& [id, counter] : watches_) {
      for (const auto& [receiver, senders] : counter.links()) links[receiver].insert(senders.begin(), senders.end());
    }
    lock.unlock();
    if (links == installed_) return;
    LinkRules::ByReceiver by_receiver = rules_.for_links(RuleSet::Action::watch, links, scope_);
    for (auto& [receiver, rules] : by_receiver) {
      rules.queue = watch_queue;
      if (!cluster_.on_host() || scope_ == Scope::peers) continue;
      // If a node shares the harness' machine, nothing distinguishes its packets from those that control this agent.
      const std::string harness = cluster_.address(Node(clients_name));
      std::erase_if(rules.matches, [&](const PacketMatch& match) { return match.source == harness; });
    }
    rules_.add(generation_ + 1, by_receiver);
    rules_.remove(generation_++);
    installed_ = std::move(links);
  }

  // A packet behind a held one is counted only when it moves on, so that the next event of a sequence sees it.
  void forward_waiting() {
    std::set<std::tuple<Node, Node, std::uint16_t, std::uint16_t>> stalled;
    waiting_.remove_if([&](QueuedPacket& packet) {
      const std::tuple connection(packet.sender, packet.receiver, packet.view.source_port,
                                  packet.view.destination_port);
      if (stalled.contains(connection)) return false;
      const auto holds = [&](const auto& entry) { return entry.second.holds(packet); };
      if (std::ranges::none_of(watches_, holds) && !std::exchange(packet.counted, true)) {
        const Hold hold = hold_until_released([] {});  // end() forwards the packet
        packet.hold = hold;
        for (auto& [id, counter] : watches_) counter.count(packet, hold);
      }
      if (!packet.hold.expired()) stalled.insert(connection);
      if (stalled.contains(connection) || std::ranges::any_of(watches_, holds)) return false;
      queues_.at(packet.receiver)->accept(packet.number, {});
      return true;
    });
  }

  void receive(const Node& receiver, PacketQueue& queue) {
    queue.receive([&](std::uint32_t number, PacketQueue::Packet packet) {
      const PacketView view = view_of(packet).value_or(PacketView());
      waiting_.push_back({senders_[view.source], receiver, number, view, ports_[receiver] == view.destination_port});
    });
  }

  void run(const std::stop_token& stop) {
    constexpr int hold_check_ms = 50;
    const std::stop_callback on_stop(stop, [this] { wake_.notify(); });
    for (; !stop.stop_requested(); wake_.clear()) {
      std::vector<pollfd> polled{{.fd = wake_.descriptor(), .events = POLLIN, .revents = 0}};
      std::unique_lock lock(mutex_);
      for (auto& [receiver, queue] : queues_) {
        receive(receiver, *queue);
        polled.push_back({.fd = queue->descriptor(), .events = POLLIN, .revents = 0});
      }
      forward_waiting();
      const int timeout_ms = waiting_.empty() ? -1 : hold_check_ms;
      lock.unlock();
      poll(polled.data(), polled.size(), timeout_ms);
    }
  }

  // Only the caller's thread uses these.
  Cluster& cluster_;
  LinkRules rules_{cluster_};
  Scope scope_ = Scope::nodes;
  Grudge installed_;
  std::uint64_t generation_ = 0;  // identifies the installed rules

  std::mutex mutex_;  // guards the next five
  std::map<Node, std::unique_ptr<PacketQueue>> queues_;
  std::map<Node, std::optional<std::uint16_t>> ports_;
  std::map<std::uint32_t, Node> senders_;  // by address
  std::map<std::uint64_t, PacketCounter> watches_;
  std::list<QueuedPacket> waiting_;

  os::Wakeup wake_;
  std::jthread thread_;
};

}  // namespace

std::unique_ptr<PacketWatch> watch_packets_here(Cluster& cluster) {
  return std::make_unique<PacketWatchHere>(cluster);
}

std::unique_ptr<PacketWatch> Cluster::make_packet_watch() {
  return watch_packets_here(*this);
}

}  // namespace ordeal::nemesis
