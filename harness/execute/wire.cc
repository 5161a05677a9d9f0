#include "harness/execute/wire.h"

#include <arpa/inet.h>
#include <fmt/format.h>
#include <linux/if_ether.h>
#include <linux/if_packet.h>
#include <poll.h>
#include <sys/eventfd.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <mutex>
#include <span>
#include <stdexcept>
#include <thread>

#include "nemesis/inject/network/ipv4_packet.h"
#include "nemesis/inject/network/namespace_visit.h"
#include "nemesis/plan/links.h"
#include "os/descriptor.h"

namespace ordeal::harness {
namespace {

constexpr std::size_t longest_packet = 65536;
constexpr int room_for_packets = 8 << 20;  // bytes in the kernel, for when this thread has to wait for a processor

// A socket that gets a copy of every IPv4 packet that comes to the node.
os::Descriptor listen_to(int network_namespace, const nemesis::Node& node) {
  const nemesis::NamespaceVisit visit(network_namespace, node);
  const int opened = socket(AF_PACKET, SOCK_DGRAM | SOCK_CLOEXEC | SOCK_NONBLOCK, htons(ETH_P_IP));
  if (opened < 0) {
    throw std::runtime_error(fmt::format(
        "cannot capture the packets of {}: {}; run `ordeal doctor` to check this machine", node, std::strerror(errno)));
  }
  if (setsockopt(opened, SOL_SOCKET, SO_RCVBUFFORCE, &room_for_packets, sizeof room_for_packets) != 0) {
    setsockopt(opened, SOL_SOCKET, SO_RCVBUF, &room_for_packets, sizeof room_for_packets);
  }
  return os::Descriptor(opened);
}

}  // namespace

struct Wire::State {
  struct Listener {
    nemesis::Node node;
    os::Descriptor socket;
  };

  void run() {
    std::vector<pollfd> polled{{.fd = wake.get(), .events = POLLIN, .revents = 0}};
    for (const Listener& listener : listeners)
      polled.push_back({.fd = listener.socket.get(), .events = POLLIN, .revents = 0});
    for (;;) {
      poll(polled.data(), polled.size(), -1);
      if (polled.front().revents != 0) return;
      for (const Listener& listener : listeners) receive(listener);
    }
  }

  void receive(const Listener& listener) {
    for (;;) {
      sockaddr_ll from{};
      socklen_t length = sizeof from;
      const ssize_t received =
          recvfrom(listener.socket.get(), buffer.data(), buffer.size(), 0, reinterpret_cast<sockaddr*>(&from), &length);
      if (received <= 0) return;
      if (from.sll_pkttype == PACKET_OUTGOING) continue;
      take(listener.node, std::span(buffer).first(static_cast<std::size_t>(received)));
    }
  }

  void take(const nemesis::Node& receiver, std::span<const std::uint8_t> packet) {
    const auto view = nemesis::view_of(packet);
    if (!view || !view->tcp || !view->has_payload()) return;
    const auto sender = senders.find(view->source);
    if (sender == senders.end() || sender->second == receiver) return;
    const auto data = packet.subspan(view->payload, view->end - view->payload);
    const bool entry = has_marked_key({reinterpret_cast<const char*>(data.data()), data.size()});
    const script::Duration now = clock();
    const std::lock_guard lock(mutex);
    LinkSeen& seen = traffic[{sender->second, receiver}];
    seen.data = now;
    if (entry) seen.entry = now;
  }

  std::map<std::uint32_t, nemesis::Node> senders;  // by their addresses
  std::function<script::Duration()> clock;
  std::vector<Listener> listeners;
  std::vector<std::uint8_t> buffer = std::vector<std::uint8_t>(longest_packet);
  const os::Descriptor wake{eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK)};
  mutable std::mutex mutex;
  Traffic traffic;  // guarded by mutex
  std::thread thread;
};

Wire::Wire(const nemesis::Cluster& cluster, const std::vector<nemesis::Node>& nodes,
           std::function<script::Duration()> now)
    : state_(std::make_unique<State>()) {
  state_->clock = std::move(now);
  const auto number_of = [&](const nemesis::Node& node) { return nemesis::ipv4_number(cluster.address(node).c_str()); };
  const nemesis::Node clients(nemesis::clients_name);
  state_->senders[number_of(clients)] = clients;
  for (const nemesis::Node& node : nodes) {
    state_->senders[number_of(node)] = node;
    state_->listeners.push_back({node, listen_to(cluster.network_namespace(node), node)});
  }
  state_->thread = std::thread([state = state_.get()] { state->run(); });
}

Wire::~Wire() {
  const std::uint64_t one = 1;
  [[maybe_unused]] const ssize_t written = write(state_->wake.get(), &one, sizeof one);
  state_->thread.join();
}

Traffic Wire::traffic() const {
  const std::lock_guard lock(state_->mutex);
  return state_->traffic;
}

}  // namespace ordeal::harness
