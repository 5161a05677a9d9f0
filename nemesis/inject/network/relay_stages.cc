// The firewalls, queues and taps of a Relay, behind the interfaces that the kernel's have.

#include <algorithm>

#include "nemesis/inject/network/relay_state.h"

namespace ordeal::nemesis {
namespace {

class RelayFirewall final : public Firewall {
 public:
  RelayFirewall(RelayState& state, RelayState::Host& host) : state_(state), host_(host) {}

  std::string name() const override { return "relay"; }
  void add(const RuleSet& rules) override {
    const std::lock_guard lock(state_.mutex);
    for (const PacketMatch& match : rules.matches)
      host_.rules.push_back(
          {rules.action, rules.fault, ipv4_number(match.source.c_str()), match.from_port, match.to_port});
  }
  void remove(const RuleSet& rules) override {
    const std::lock_guard lock(state_.mutex);
    std::erase_if(host_.rules, [&](const RelayState::Rule& rule) { return belongs(rule, rules); });
  }
  std::map<std::string, std::int64_t> dropped(const RuleSet& rules) override {
    const std::lock_guard lock(state_.mutex);
    std::map<std::string, std::int64_t> packets;
    for (const PacketMatch& match : rules.matches) {
      std::int64_t& count = packets[match.source] = 0;
      for (const RelayState::Rule& rule : host_.rules)
        count += belongs(rule, rules) && rule.source == ipv4_number(match.source.c_str()) ? rule.hits : 0;
    }
    return packets;
  }

 private:
  static bool belongs(const RelayState::Rule& rule, const RuleSet& rules) {
    return rule.action == rules.action && rule.fault == rules.fault;
  }

  RelayState& state_;
  RelayState::Host& host_;
};

class RelayQueue final : public PacketQueue {
 public:
  RelayQueue(RelayState& state, RelayInbox*& slot) : state_(state), slot_(slot) { slot_ = &inbox_; }
  ~RelayQueue() override {
    const std::lock_guard lock(state_.mutex);
    slot_ = nullptr;
    for (const RelayInbox::Entry& entry : inbox_.entries) entry.segment->retransmit();
    for (const auto& [number, segment] : held_) segment->retransmit();
  }

  int descriptor() const override { return inbox_.arrived.descriptor(); }
  void receive(const std::function<void(std::uint32_t, Packet)>& take) override {
    std::unique_lock lock(state_.mutex);
    inbox_.arrived.clear();
    const std::deque<RelayInbox::Entry> entries = std::exchange(inbox_.entries, {});
    lock.unlock();
    for (const RelayInbox::Entry& entry : entries) {
      held_[++last_number_] = entry.segment;
      take(last_number_, entry.packet);
    }
  }
  void accept(std::uint32_t number, Packet changed) override {
    const std::optional<PacketView> view = view_of(changed);
    if (view && transport_checksum(changed, *view) != 0) return drop(number);
    const std::lock_guard lock(state_.mutex);
    const std::shared_ptr<RelayedSegment> segment = held_.extract(number).mapped();
    segment->is_queued = false;
    state_.changed.notify();
    if (!view) return;
    if ((tcp_header_of(changed, *view).flags & RelayedSegment::reset_flag) != 0) {
      segment->kind = RelayedSegment::Kind::reset;
    } else {
      segment->bytes.assign(reinterpret_cast<const char*>(changed.data()) + view->payload, view->end - view->payload);
    }
  }
  void drop(std::uint32_t number) override {
    const std::lock_guard lock(state_.mutex);
    held_.extract(number).mapped()->retransmit();
  }
  // TCP would discard the copy of a delivered segment. Only accept() can replace one that is held.
  bool send(Packet packet) override {
    const PacketView view = view_of(packet).value_or(PacketView());
    return std::ranges::none_of(held_, [&](const auto& entry) {
      const TcpHeader& held = entry.second->header;
      return held.from_port == view.source_port && held.to_port == view.destination_port &&
             held.sequence == view.sequence;
    });
  }
  bool deliver(Packet packet) override { return send(packet); }

 private:
  RelayState& state_;
  RelayInbox*& slot_;
  RelayInbox inbox_;
  std::map<std::uint32_t, std::shared_ptr<RelayedSegment>> held_;
  std::uint32_t last_number_ = 0;
};

class RelayTap final : public PacketTap {
 public:
  RelayTap(RelayState& state, RelayState::Host& host, bool with_outgoing) : state_(state), host_(host) {
    inbox_.with_outgoing = with_outgoing;
    host_.taps.push_back(&inbox_);
  }
  ~RelayTap() override {
    const std::lock_guard lock(state_.mutex);
    std::erase(host_.taps, &inbox_);
  }

  int descriptor() const override { return inbox_.arrived.descriptor(); }
  std::optional<TappedPacket> receive() override {
    const std::lock_guard lock(state_.mutex);
    if (inbox_.entries.empty()) {
      inbox_.arrived.clear();
      return std::nullopt;
    }
    last_ = std::move(inbox_.entries.front());
    inbox_.entries.pop_front();
    return TappedPacket{last_.packet, last_.time, last_.path};
  }
  bool has_overflowed() override {
    const std::lock_guard lock(state_.mutex);
    return std::exchange(inbox_.has_overflowed, false);
  }

 private:
  RelayState& state_;
  RelayState::Host& host_;
  RelayInbox inbox_;
  RelayInbox::Entry last_{};
};

}  // namespace

std::unique_ptr<Firewall> Relay::firewall(int handle) {
  const std::lock_guard lock(state_->mutex);
  return std::make_unique<RelayFirewall>(*state_, state_->host_of(handle));
}

std::unique_ptr<PacketQueue> Relay::queue(int handle, std::uint16_t number) {
  const std::lock_guard lock(state_->mutex);
  const RuleSet::Action stage = number == watch_queue ? RuleSet::Action::watch : RuleSet::Action::impair;
  return std::make_unique<RelayQueue>(*state_, state_->host_of(handle).queues.at(static_cast<std::size_t>(stage)));
}

std::unique_ptr<PacketTap> Relay::tap(int handle, TapOptions options) {
  const std::lock_guard lock(state_->mutex);
  return std::make_unique<RelayTap>(*state_, state_->host_of(handle), options.with_outgoing);
}

LinkCounters Relay::counters(int handle, const std::vector<std::string>& sources) {
  return [&state = *state_, handle, sources] {
    const std::lock_guard lock(state.mutex);
    std::vector<LinkCount> links;
    for (const std::string& source : sources)
      links.push_back(state.host_of(handle).counts[ipv4_number(source.c_str())]);
    return links;
  };
}

}  // namespace ordeal::nemesis
