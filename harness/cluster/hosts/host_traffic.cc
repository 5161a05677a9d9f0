#include "harness/cluster/hosts/host_traffic.h"

#include <map>
#include <mutex>
#include <string>
#include <utility>

#include "harness/cluster/hosts/hosted_nodes.h"

namespace ordeal::harness {
namespace {

using std::chrono::nanoseconds;

class HostCapture final : public TrafficCapture {
 public:
  HostCapture(const HostedNodes& nodes, std::function<nanoseconds()> now) : nodes_(nodes), now_(std::move(now)) {}

  Traffic traffic() override {
    const std::lock_guard lock(mutex_);
    Traffic traffic;
    for (const nemesis::Node& node : nodes_.all_nodes()) traffic.merge(traffic_to(node));
    return traffic;
  }

  std::vector<PeerPacket> peer_packets() {
    const std::lock_guard lock(mutex_);
    std::vector<PeerPacket> packets;
    for (const nemesis::Node& node : nodes_.all_nodes()) {
      const Frame response = ask(node, "peer-packets");
      for (const boost::json::value& packet : response.fields.at("packets").as_array()) {
        packets.push_back({.time = nanoseconds(packet.at("time").as_int64()) + clocks_[node].offset,
                           .from = std::string(packet.at("from").as_string()),
                           .to = std::string(packet.at("to").as_string()),
                           .bytes = packet.at("bytes").to_number<std::size_t>()});
      }
    }
    return packets;
  }

 private:
  struct ClockSample {
    nanoseconds round_trip = nanoseconds::max();
    nanoseconds offset{};
  };

  Frame ask(const nemesis::Node& node, const char* what) {
    const nanoseconds asked = now_();
    Frame response = nodes_.ask(node, {{"do", what}}).get();
    const nanoseconds round_trip = now_() - asked;
    ClockSample& best = clocks_[node];
    if (round_trip < best.round_trip) best = {round_trip, asked + round_trip / 2 - nanoseconds(response.number("now"))};
    return response;
  }

  Traffic traffic_to(const nemesis::Node& node) {
    const Frame response = ask(node, "traffic");
    const auto run_time = [&](const boost::json::value& time) {
      return time.as_int64() == 0 ? nanoseconds(0) : nanoseconds(time.as_int64()) + clocks_[node].offset;
    };
    Traffic traffic;
    for (const boost::json::key_value_pair& sender : response.fields.at("senders").as_object()) {
      const boost::json::value& seen = sender.value();
      traffic[{std::string(sender.key()), node}] = {.data = run_time(seen.at("data")),
                                                    .entry = run_time(seen.at("entry"))};
    }
    return traffic;
  }

  const HostedNodes& nodes_;
  const std::function<nanoseconds()> now_;
  std::mutex mutex_;
  std::map<nemesis::Node, ClockSample> clocks_;  // guarded by mutex_
};

}  // namespace

std::unique_ptr<TrafficCapture> capture_traffic_on_hosts(const HostedNodes& nodes, std::function<nanoseconds()> now) {
  auto capture = std::make_unique<HostCapture>(nodes, std::move(now));
  capture->traffic();  // an agent starts to capture at the first request
  return capture;
}

boost::json::object traffic_response(const Traffic& traffic, nanoseconds now) {
  boost::json::object senders;
  for (const auto& [link, seen] : traffic)
    senders[link.first] = {{"data", seen.data.count()}, {"entry", seen.entry.count()}};
  return {{"now", now.count()}, {"senders", senders}};
}

PeerPacketSource capture_peer_packets_on_hosts(const HostedNodes& nodes, std::function<nanoseconds()> now) {
  return [capture = std::make_shared<HostCapture>(nodes, std::move(now))] { return capture->peer_packets(); };
}

boost::json::object peer_packets_response(const std::vector<PeerPacket>& packets, nanoseconds now) {
  boost::json::array list;
  for (const PeerPacket& one : packets)
    list.push_back({{"time", one.time.count()}, {"from", one.from}, {"to", one.to}, {"bytes", one.bytes}});
  return {{"now", now.count()}, {"packets", list}};
}

}  // namespace ordeal::harness
