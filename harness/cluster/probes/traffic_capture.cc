#include "harness/cluster/probes/traffic_capture.h"

#include <poll.h>
#include <sys/eventfd.h>

#include <mutex>
#include <span>
#include <thread>

#include "harness/spec/script/reserved_keys.h"
#include "harness/transport/transport.h"
#include "nemesis/inject/network/ipv4_packet.h"
#include "nemesis/inject/network/packet_tap.h"
#include "nemesis/plan/links.h"
#include "os/descriptor.h"

namespace ordeal::harness {
namespace {

class LocalCapture final : public TrafficCapture {
 public:
  LocalCapture(const nemesis::Cluster& cluster, const std::vector<nemesis::Node>& senders,
               const std::vector<nemesis::Node>& receivers, std::function<std::chrono::nanoseconds()> now)
      : clock_(std::move(now)) {
    for (const nemesis::Node& node : senders) senders_[nemesis::ipv4_number(cluster.address(node).c_str())] = node;
    for (const nemesis::Node& node : receivers)
      listeners_.push_back(
          {node, nemesis::open_packet_tap(cluster.network_namespace(node), node, {.on_host = cluster.on_host()})});
    thread_ = std::jthread([this] { run(); });
  }
  ~LocalCapture() override { eventfd_write(wake_.get(), 1); }

  Traffic traffic() override {
    const std::lock_guard lock(mutex_);
    return traffic_;
  }

 private:
  struct Listener {
    nemesis::Node node;
    std::unique_ptr<nemesis::PacketTap> tap;
  };

  void run() {
    std::vector<pollfd> polled{{.fd = wake_.get(), .events = POLLIN, .revents = 0}};
    for (const Listener& listener : listeners_)
      polled.push_back({.fd = listener.tap->descriptor(), .events = POLLIN, .revents = 0});
    for (;;) {
      poll(polled.data(), polled.size(), -1);
      if (polled.front().revents != 0) return;
      for (std::size_t at = 0; at < listeners_.size(); ++at) {
        if (polled[at + 1].revents == 0) continue;
        while (const auto packet = listeners_[at].tap->receive()) take(listeners_[at].node, *packet);
      }
    }
  }

  void take(const nemesis::Node& receiver, const nemesis::TappedPacket& tapped) {
    const std::span<const std::uint8_t> packet = tapped.bytes;
    const auto view = nemesis::view_of(packet);
    const auto sender = view ? senders_.find(view->source) : senders_.end();
    if (sender == senders_.end() || sender->second == receiver) return;
    // The packet's time may be a little late, and ordeal notes its own connections only once they are established.
    if (view->opens && sender->second == nemesis::clients_name)
      opened_[view->source_port] = tapped.time - std::chrono::seconds(1);
    if (!view->has_payload()) return;
    const auto data = packet.subspan(view->payload, view->end - view->payload);
    const bool entry = has_marked_key({reinterpret_cast<const char*>(data.data()), data.size()});
    // Beside TCP, datagrams are usually gossip, which shows nothing about replication.
    if (sender->second != nemesis::clients_name) peers_use_tcp_ |= view->tcp;
    if (!view->tcp && peers_use_tcp_ && !entry) return;
    const std::chrono::nanoseconds now = clock_();
    const std::lock_guard lock(mutex_);
    LinkSeen& seen = traffic_[{sender->second, receiver}];
    seen.data = now;
    if (entry) seen.entry = now;
    constexpr std::uint16_t dns_port = 53;
    if (view->tcp ? last_connected_from(view->source_port) <= opened_[view->source_port]
                  : view->source_port != dns_port)
      seen.of_commands = now;
  }

  std::map<std::uint32_t, nemesis::Node> senders_;  // by their addresses
  std::function<std::chrono::nanoseconds()> clock_;
  std::vector<Listener> listeners_;
  const os::Descriptor wake_{eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK)};
  std::map<std::uint16_t, std::chrono::nanoseconds> opened_;  // the last connection from each port of the clients
  bool peers_use_tcp_ = false;
  std::mutex mutex_;
  Traffic traffic_;  // guarded by mutex_
  std::jthread thread_;
};

}  // namespace

bool has_marked_key(std::string_view data) {
  // Base64 turns three bytes into four letters, and the marker has a multiple of three bytes.
  const auto has = [&](std::string_view marker) { return data.find(marker) != std::string_view::npos; };
  // The last two are its forms with `keys: alphanumeric`.
  return has(key_marker) || has("c2NlbmFyaW8t") || has("scenarioz") || has("c2NlbmFyaW96");
}

std::unique_ptr<TrafficCapture> capture_traffic_here(const nemesis::Cluster& cluster,
                                                     std::vector<nemesis::Node> senders,
                                                     const std::vector<nemesis::Node>& receivers,
                                                     std::function<std::chrono::nanoseconds()> now) {
  senders.emplace(senders.begin(), nemesis::clients_name);
  return std::make_unique<LocalCapture>(cluster, senders, receivers, std::move(now));
}

}  // namespace ordeal::harness
