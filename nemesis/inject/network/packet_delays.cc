#include "nemesis/inject/network/packet_delays.h"

#include <netinet/in.h>
#include <poll.h>

#include <algorithm>
#include <chrono>
#include <ctime>
#include <mutex>
#include <queue>
#include <thread>
#include <vector>

#include "nemesis/inject/network/ipv4_packet.h"
#include "nemesis/inject/network/packet_queue.h"
#include "os/descriptor.h"

namespace ordeal::nemesis {
namespace {

using Clock = std::chrono::steady_clock;
using std::chrono::nanoseconds;

// 2^64 divided by the golden ratio; spreads small numbers over all bits.
constexpr std::uint64_t golden = 0x9e3779b97f4a7c15;

struct Strike {
  std::uint64_t fault;
  StruckLink link;
  std::uint32_t source;
  std::shared_ptr<Impairment> impairment;

  bool means(const PacketView& packet) const {
    const bool port = !link.to_port || packet.source_port == link.from_port || packet.destination_port == link.to_port;
    return packet.source == source && port;
  }
};

std::uint16_t queue_of(const Node& receiver) {
  return receiver == clients_name ? clients_queue : node_queue;
}

struct Receiver {
  Receiver(const Node& name, const std::string& ip, int network_namespace)
      : node(name),
        address(ipv4_number(ip.c_str())),
        queue(open_packet_queue(network_namespace, name, queue_of(name))) {}

  // If the nodes share the loopback address, NAT has already replaced the destination of a queued packet.
  bool send_copy(PacketQueue::Packet packet) {
    const PacketView view = *view_of(packet);
    return view.destination == INADDR_LOOPBACK ? queue->deliver(with_destination(packet, view, address))
                                               : queue->send(packet);
  }
  void reset_sender(PacketQueue::Packet packet, PacketView view) {
    if (view.destination == INADDR_LOOPBACK) view.destination = address;
    queue->send(reset_for_sender(packet, view));
  }

  Node node;
  std::uint32_t address;
  std::unique_ptr<PacketQueue> queue;
  std::vector<Strike> strikes{};
  // By source address: the number of the last packet that overtook none.
  std::map<std::uint32_t, std::uint64_t> latest{};
};

struct Held {
  Clock::time_point release, came;
  std::uint64_t order = 0;  // counts the packets in the order of their arrival
  Receiver* receiver = nullptr;
  std::uint32_t number = 0, source = 0;
  PacketFate fate{};
  std::vector<std::uint8_t> bytes{};  // a copy, if the packet is changed or sent twice
  // The faults that struck it, and whether each of them wanted to delay it.
  std::vector<std::pair<std::shared_ptr<Impairment>, bool>> by{};
};

struct Later {
  bool operator()(const Held& a, const Held& b) const {
    return std::pair(a.release, a.order) > std::pair(b.release, b.order);
  }
};

}  // namespace

struct PacketDelays::State {
  mutable std::mutex mutex;  // guards everything except the thread and `wake`
  std::map<Node, std::unique_ptr<Receiver>> receivers;
  std::priority_queue<Held, std::vector<Held>, Later> held;
  std::uint64_t came = 0;
  std::mt19937_64 random{golden};
  bool stopping = false;
  os::Wakeup wake;
  std::thread thread;

  // Combines what all faults on the link do to the packet.
  Held judge(Receiver& receiver, std::uint32_t number, PacketQueue::Packet packet) {
    const Clock::time_point now = Clock::now();
    Held result{.release = now, .came = now, .order = ++came, .receiver = &receiver, .number = number};
    const auto view = view_of(packet);
    if (!view) return result;
    result.source = view->source;
    if (view->service == service_of_resets) return result;
    const PacketTraits traits{.bytes = packet.size(),
                              .has_payload = view->has_payload(),
                              .tcp = view->tcp,
                              .opens = view->opens,
                              .connection = (std::uint32_t{view->source_port} << 16) | view->destination_port};
    for (const Strike& strike : receiver.strikes) {
      if (!strike.means(*view)) continue;
      const PacketFate fate = strike.impairment->next(now.time_since_epoch(), traits);
      LinkCounts& counts = strike.impairment->counts;
      ++counts.seen;
      counts.lost += fate.lost ? 1 : 0;
      counts.corrupted += fate.broken ? 1 : 0;
      result.fate.lost |= fate.lost;
      result.fate.twice |= fate.twice;
      result.fate.broken |= fate.broken;
      result.fate.mended |= fate.mended;
      result.fate.ends_connection |= fate.ends_connection;
      result.fate.resets_sender |= fate.resets_sender;
      counts.resets += fate.ends_connection || fate.resets_sender ? 1 : 0;
      result.release += fate.hold;
      result.by.emplace_back(strike.impairment, fate.hold > nanoseconds(0));
    }
    if (result.fate.twice || result.fate.broken) result.bytes.assign(packet.begin(), packet.end());
    if (result.fate.broken) flip_payload_bit(result.bytes, *view, random(), result.fate.mended);
    if (result.fate.ends_connection) result.bytes = reset_for_receiver(packet, *view);
    if (result.fate.resets_sender) receiver.reset_sender(packet, *view);
    return result;
  }

  void take(Receiver& receiver, std::uint32_t number, PacketQueue::Packet packet) {
    Held one = judge(receiver, number, packet);
    if (one.fate.lost) {
      receiver.queue->drop(number);
    } else if (one.release > one.came) {
      held.push(std::move(one));
    } else {
      let_go(one, one.came);
    }
  }

  void let_go(const Held& one, Clock::time_point now) {
    Receiver& receiver = *one.receiver;
    // In a user namespace, recent kernels drop a packet that a queue has changed. So a changed packet that must arrive
    // is sent as a new one.
    const bool must_arrive = one.fate.ends_connection || (one.fate.broken && one.fate.mended);
    if (must_arrive && receiver.send_copy(one.bytes)) {
      receiver.queue->drop(one.number);
    } else {
      receiver.queue->accept(one.number,
                             must_arrive || one.fate.broken ? PacketQueue::Packet(one.bytes) : PacketQueue::Packet());
    }
    std::uint64_t& latest = receiver.latest[one.source];
    const bool overtaken = one.order < latest, copied = one.fate.twice && receiver.send_copy(one.bytes);
    latest = std::max(latest, one.order);
    for (const auto& [impairment, held_it] : one.by) {
      LinkCounts& counts = impairment->counts;
      counts.overtaken += overtaken ? 1 : 0;
      counts.duplicated += copied ? 1 : 0;
      counts.delayed += held_it ? 1 : 0;
      counts.held += held_it ? now - one.came : nanoseconds(0);
    }
  }

  // Releases the packets whose time has come, or all of them.
  void release(bool all) {
    while (!held.empty() && (all || held.top().release <= Clock::now())) {
      let_go(held.top(), Clock::now());
      held.pop();
    }
  }

  // Waits until packets arrive, until one must be released, or until it is woken. Returns the readable queues.
  std::vector<pollfd> await() {
    std::vector<pollfd> polled{{.fd = wake.descriptor(), .events = POLLIN, .revents = 0}};
    timespec timeout{.tv_sec = 3600, .tv_nsec = 0};
    {
      const std::lock_guard lock(mutex);
      for (const auto& [node, receiver] : receivers) {
        polled.push_back({.fd = receiver->queue->descriptor(), .events = POLLIN, .revents = 0});
      }
      if (!held.empty()) {
        const nanoseconds left = std::max(nanoseconds(0), nanoseconds(held.top().release - Clock::now()));
        timeout = {.tv_sec = left.count() / 1'000'000'000, .tv_nsec = left.count() % 1'000'000'000};
      }
    }
    ppoll(polled.data(), polled.size(), &timeout, nullptr);
    if (polled.front().revents != 0) wake.clear();
    std::erase_if(polled, [](const pollfd& one) { return one.revents == 0; });
    return polled;
  }

  void run() {
    for (;;) {
      const std::vector<pollfd> readable = await();
      const std::lock_guard lock(mutex);
      for (const auto& [node, receiver] : receivers) {
        if (!stopping && std::ranges::count(readable, receiver->queue->descriptor(), &pollfd::fd) == 0) continue;
        receiver->queue->receive([&, to = receiver.get()](std::uint32_t number, PacketQueue::Packet packet) {
          take(*to, number, packet);
          release(false);
        });
      }
      release(stopping);
      if (stopping) return;
    }
  }
};

PacketDelays::PacketDelays() : state_(new State) {}

PacketDelays::~PacketDelays() {
  if (state_->thread.joinable()) {
    {
      const std::lock_guard lock(state_->mutex);
      state_->stopping = true;
    }
    state_->wake.notify();
    state_->thread.join();
  }
}

std::uint16_t PacketDelays::listen(const Node& node, const std::string& address, int network_namespace) {
  {
    const std::lock_guard lock(state_->mutex);
    if (state_->receivers.contains(node)) return queue_of(node);
    state_->receivers.emplace(node, std::make_unique<Receiver>(node, address, network_namespace));
  }
  if (!state_->thread.joinable()) state_->thread = std::thread([state = state_.get()] { state->run(); });
  state_->wake.notify();
  return queue_of(node);
}

void PacketDelays::strike(std::uint64_t fault, const StruckLink& link, const Packets& how) {
  const std::lock_guard lock(state_->mutex);
  std::vector<Strike>& strikes = state_->receivers.at(link.to)->strikes;
  const std::uint32_t source = ipv4_number(link.from_address.c_str());
  const std::uint64_t seed = (fault * 1024 + source) * golden + strikes.size();
  strikes.push_back({fault, link, source, std::make_shared<Impairment>(how, seed)});
}

PacketDelays::Counts PacketDelays::counts(std::uint64_t fault) const {
  const std::lock_guard lock(state_->mutex);
  Counts found;
  for (const auto& [node, receiver] : state_->receivers) {
    for (const Strike& strike : receiver->strikes) {
      if (strike.fault == fault) found[{strike.link.from, strike.link.to}] = strike.impairment->counts;
    }
  }
  return found;
}

void PacketDelays::stop(std::uint64_t fault) {
  const std::lock_guard lock(state_->mutex);
  for (const auto& [node, receiver] : state_->receivers) {
    std::erase_if(receiver->strikes, [&](const Strike& strike) { return strike.fault == fault; });
  }
}

}  // namespace ordeal::nemesis
