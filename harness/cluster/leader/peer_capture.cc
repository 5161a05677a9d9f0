#include "harness/cluster/leader/peer_capture.h"

#include <algorithm>
#include <map>
#include <memory>
#include <utility>

#include "nemesis/inject/network/ipv4_packet.h"
#include "nemesis/inject/network/packet_tap.h"

namespace ordeal::harness {
namespace {

using std::chrono::nanoseconds;

struct PeerCapture {
  static constexpr int batch_size = 2000;  // per node, so that a busy one does not hide the others

  std::vector<PeerPacket> collect(nanoseconds now) {
    const nanoseconds offset = now - std::chrono::system_clock::now().time_since_epoch();
    for (const auto& [node, network_namespace] : std::exchange(unopened, {})) {
      taps.emplace(node, nemesis::open_packet_tap(network_namespace, node,
                                                  {.with_outgoing = true, .headers_only = true, .on_host = on_host}));
    }
    std::vector<PeerPacket> packets;
    for (const auto& [node, tap] : taps) receive(node, *tap, packets);
    for (PeerPacket& packet : packets) packet.time += offset;
    return packets;
  }

  void receive(const nemesis::Node& node, nemesis::PacketTap& tap, std::vector<PeerPacket>& packets) {
    for (int left = batch_size; left > 0; --left) {
      const auto packet = tap.receive();
      if (!packet) return;
      const auto view = nemesis::view_of(packet->bytes);
      if (!view || !view->has_payload()) continue;
      const auto from = names.find(view->source), to = names.find(view->destination);
      if (from == names.end() || to == names.end() || from == to || std::min(from->second, to->second) != node)
        continue;
      packets.push_back({packet->time, from->second, to->second, view->end - view->payload});
    }
  }

  bool on_host = false;
  std::map<std::uint32_t, nemesis::Node> names;  // by address
  std::map<nemesis::Node, int> unopened;         // with their network namespaces
  std::map<nemesis::Node, std::unique_ptr<nemesis::PacketTap>> taps;
};

}  // namespace

PeerPacketSource capture_peer_packets_here(const nemesis::Cluster& cluster, const std::vector<nemesis::Node>& all,
                                           const std::vector<nemesis::Node>& local, std::function<nanoseconds()> now) {
  auto capture = std::make_shared<PeerCapture>();
  capture->on_host = cluster.on_host();
  for (const nemesis::Node& node : all) capture->names[nemesis::ipv4_number(cluster.address(node).c_str())] = node;
  for (const nemesis::Node& node : local) capture->unopened[node] = cluster.network_namespace(node);
  return [capture, clock = std::move(now)] { return capture->collect(clock()); };
}

}  // namespace ordeal::harness
