#include "nemesis/inject/network/simulated_network.h"

#include "nemesis/inject/network/ipv4_packet.h"

namespace ordeal::nemesis {
namespace {

namespace guest = simulator::guest;

std::uint8_t stage_number(RuleSet::Action action) {
  return static_cast<std::uint8_t>(action);
}

class SimulatedFirewall final : public Firewall {
 public:
  explicit SimulatedFirewall(int host) : host_(host) {}

  std::string name() const override { return "simulator"; }
  void add(const RuleSet& rules) override {
    for (const PacketMatch& match : rules.matches) {
      ask(guest::AddRule{host_, stage_number(rules.action), rules.fault, ipv4_number(match.source.c_str()),
                         match.from_port.value_or(0), match.to_port.value_or(0)});
    }
  }
  void remove(const RuleSet& rules) override {
    ask(guest::RemoveRules{host_, stage_number(rules.action), rules.fault});
  }
  std::map<std::string, std::int64_t> dropped(const RuleSet& rules) override {
    std::map<std::string, std::int64_t> packets;
    for (const PacketMatch& match : rules.matches)
      packets[match.source] = ask(guest::CountDropped{host_, rules.fault, ipv4_number(match.source.c_str())});
    return packets;
  }

 private:
  const int host_;
};

class SimulatedQueue final : public PacketQueue {
 public:
  SimulatedQueue(int host, RuleSet::Action action) : host_(host) {
    ask(guest::QueuePackets{channel_.id(), host, stage_number(action)});
  }

  int descriptor() const override { return channel_.descriptor(); }
  void receive(const std::function<void(std::uint32_t, Packet)>& take) override {
    while (const auto message = channel_.receive()) take(static_cast<std::uint32_t>(message->number), message->bytes);
  }
  void accept(std::uint32_t number, Packet changed) override {
    ask(guest::PacketVerdict{channel_.id(), number, true, changed.data(), changed.size()});
  }
  void drop(std::uint32_t number) override { ask(guest::PacketVerdict{channel_.id(), number, false, nullptr, 0}); }
  bool send(Packet packet) override { return ask(guest::SendPacket{host_, packet.data(), packet.size()}) == 0; }
  bool deliver(Packet packet) override { return send(packet); }

 private:
  const int host_;
  guest::Channel channel_;
};

class SimulatedTap final : public PacketTap {
 public:
  SimulatedTap(int host, bool with_outgoing) { ask(guest::TapPackets{channel_.id(), host, with_outgoing}); }

  int descriptor() const override { return channel_.descriptor(); }
  std::optional<TappedPacket> receive() override {
    const auto message = channel_.receive();
    if (!message) return std::nullopt;
    has_overflowed_ = message->number != ++received_;
    return TappedPacket{message->bytes, std::chrono::nanoseconds(message->wall_time),
                        message->is_outgoing ? TappedPacket::Path::outgoing : TappedPacket::Path::incoming};
  }
  bool has_overflowed() override { return has_overflowed_; }

 private:
  guest::Channel channel_;
  std::uint64_t received_ = 0;
  bool has_overflowed_ = false;
};

}  // namespace

std::unique_ptr<Firewall> simulated_firewall(int network_namespace) {
  return std::make_unique<SimulatedFirewall>(network_namespace);
}

LinkCounters simulated_counters(int network_namespace, const std::vector<std::string>& sources) {
  std::vector<const guest::PacketCount*> counts;
  for (const std::string& source : sources) {
    const auto address = ask(guest::CountPackets{network_namespace, ipv4_number(source.c_str())});
    counts.push_back(reinterpret_cast<const guest::PacketCount*>(address));
  }
  return [counts] {
    std::vector<LinkCount> links;
    for (const guest::PacketCount* count : counts) links.push_back({count->sent, count->delivered});
    return links;
  };
}

std::unique_ptr<PacketQueue> simulated_queue(int network_namespace, std::uint16_t queue) {
  using enum RuleSet::Action;
  return std::make_unique<SimulatedQueue>(network_namespace, queue == watch_queue ? watch : impair);
}

std::unique_ptr<PacketTap> simulated_tap(int network_namespace, TapOptions options) {
  return std::make_unique<SimulatedTap>(network_namespace, options.with_outgoing);
}

}  // namespace ordeal::nemesis
