#include "nemesis/inject/network/relay.h"

#include <netinet/tcp.h>
#include <poll.h>
#include <sys/socket.h>

#include <algorithm>
#include <atomic>
#include <cassert>
#include <system_error>

#include "nemesis/inject/network/relay_state.h"
#include "nemesis/inject/network/socket_name.h"

namespace ordeal::nemesis {
namespace {

std::atomic<Relay*> active_relay = nullptr;

int call_with_address(auto call, int socket, std::uint32_t address, std::uint16_t port) {
  const SocketName name({address, port}, AF_INET);
  return call(socket, name.get(), name.size()) == 0 ? 0 : errno;
}

int integer_option(int socket, int name) {
  int value = 0;
  socklen_t size = sizeof value;
  ::getsockopt(socket, SOL_SOCKET, name, &value, &size);
  return value;
}

std::uint16_t port_of_socket(int socket) {
  sockaddr_in name{};  // IPv6 has the port at the same place
  socklen_t size = sizeof name;
  ::getsockname(socket, reinterpret_cast<sockaddr*>(&name), &size);
  return ntohs(name.sin_port);
}

os::Descriptor socket_at(std::uint32_t address) {
  os::Descriptor made(::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0));
  const int on = 1;
  ::setsockopt(made.get(), IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);  // accepted sockets inherit it
  if (!made.is_open() || call_with_address(::bind, made.get(), address, 0) != 0)
    throw std::system_error(errno, std::generic_category(), "the relay cannot create a socket");
  return made;
}

// Moves the segments of all connections. The caller must hold the mutex.
class RelayPump {
 public:
  using Stream = RelayState::Stream;
  using Kind = RelayedSegment::Kind;
  explicit RelayPump(RelayState& state) : state_(state) {}

  // Counts the packet for each rule of that stage that applies to it.
  bool matches(const TcpHeader& packet, RuleSet::Action stage) {
    bool is_matched = false;
    for (RelayState::Rule& rule : state_.hosts[packet.to].rules) {
      if (rule.action != stage || (rule.source != 0 && rule.source != packet.from) ||
          rule.from_port.value_or(packet.from_port) != packet.from_port ||
          rule.to_port.value_or(packet.to_port) != packet.to_port)
        continue;
      ++rule.hits;
      is_matched = true;
    }
    return is_matched;
  }

  void receive(Stream& stream) {
    const ssize_t size = ::recv(stream.source.get(), buffer_.data(), buffer_.size(), MSG_DONTWAIT);
    if (size < 0 && (errno == EAGAIN || errno == EINTR)) return;
    if (size <= 0) return end(stream, size == 0 ? Kind::end : Kind::reset);
    const RelayedSegment& segment = *stream.segments.emplace_back(std::make_shared<RelayedSegment>(
        RelayedSegment{.bytes = {buffer_.data(), static_cast<std::size_t>(size)}, .header = stream.header}));
    stream.header.sequence += static_cast<std::uint32_t>(size);
    stream.bytes += segment.bytes.size();
    ++state_.hosts[segment.header.to].counts[segment.header.from].sent;
    for (RelayInbox* tap : state_.hosts[segment.header.to].taps) post(*tap, segment, TappedPacket::Path::incoming);
    for (RelayInbox* tap : state_.hosts[segment.header.from].taps) {
      if (tap->with_outgoing) post(*tap, segment, TappedPacket::Path::outgoing);
    }
  }

  // False: the connection is over.
  bool advance(RelayState::Connection& connection) {
    for (const std::size_t side : {0U, 1U}) {
      for (const std::shared_ptr<RelayedSegment>& segment : connection[side].segments) pass_queues(segment);
      if (deliver(connection[side], connection[1 - side])) continue;
      const linger with_reset{1, 0};
      for (const Stream& stream : connection)
        ::setsockopt(stream.source.get(), SOL_SOCKET, SO_LINGER, &with_reset, sizeof with_reset);
      return false;
    }
    return std::ranges::any_of(connection, [](const Stream& one) { return one.is_reading || !one.segments.empty(); });
  }

 private:
  static void end(Stream& stream, Kind kind) {
    stream.is_reading = false;
    stream.segments.push_back(std::make_shared<RelayedSegment>(RelayedSegment{kind, {}, stream.header}));
  }

  static void post(RelayInbox& inbox, const RelayedSegment& segment, TappedPacket::Path path,
                   std::shared_ptr<RelayedSegment> held = nullptr) {
    constexpr std::size_t tap_capacity = 2000;
    if (!held && inbox.entries.size() >= tap_capacity) {
      inbox.has_overflowed = true;
      return;
    }
    inbox.entries.push_back({std::move(held), tcp_packet(segment.header, segment.bytes),
                             std::chrono::system_clock::now().time_since_epoch(), path});
    inbox.arrived.notify();
  }

  void pass_queues(const std::shared_ptr<RelayedSegment>& segment) {
    using enum RuleSet::Action;
    while (segment->stage != drop && !segment->is_queued && segment->due <= std::chrono::steady_clock::now()) {
      const RuleSet::Action stage = std::exchange(segment->stage, segment->stage == watch ? impair : drop);
      RelayInbox* const queue = state_.hosts[segment->header.to].queues.at(static_cast<std::size_t>(stage));
      segment->is_queued = queue != nullptr && segment->kind == Kind::data && matches(segment->header, stage);
      if (segment->is_queued) post(*queue, *segment, TappedPacket::Path::incoming, segment);
    }
  }

  // Without acknowledgments, TCP stops after its initial window.
  bool is_cut(Stream& stream, const Stream& back, const RelayedSegment& segment) {
    constexpr int initial_window = 10;
    if (matches(segment.header, RuleSet::Action::drop)) return true;
    if (!matches(back.header, RuleSet::Action::drop)) stream.unacknowledged = -1;
    return ++stream.unacknowledged > initial_window;
  }

  // False: the connection is reset.
  bool deliver(Stream& stream, Stream& back) {
    const int sink = back.source.get();
    for (stream.awaits_room = false; !stream.segments.empty(); stream.segments.pop_front()) {
      RelayedSegment& segment = *stream.segments.front();
      const auto now = std::chrono::steady_clock::now();
      if (segment.is_queued || segment.stage != RuleSet::Action::drop || segment.due > now) return true;
      if (is_cut(stream, back, segment)) {
        segment.due = now + std::chrono::milliseconds(100);
        return true;
      }
      if (segment.kind == Kind::reset) return false;
      // Also for the end, because a shutdown would abort a connection that is still being opened.
      const ssize_t sent = ::send(sink, segment.bytes.data(), segment.bytes.size(), MSG_DONTWAIT | MSG_NOSIGNAL);
      if (sent < 0 && errno != EAGAIN) {
        if (!back.is_reading) end(back, Kind::reset);  // otherwise a later write does, after the peer's last bytes
        stream.bytes -= std::min(stream.bytes, segment.bytes.size());
        continue;
      }
      const auto count = static_cast<std::size_t>(std::max<ssize_t>(sent, 0));
      stream.bytes -= std::min(stream.bytes, count);
      stream.awaits_room = !segment.bytes.erase(0, count).empty() || sent < 0;
      if (stream.awaits_room) return true;
      if (segment.kind == Kind::end) ::shutdown(sink, SHUT_WR);
      if (segment.kind == Kind::data) ++state_.hosts[segment.header.to].counts[segment.header.from].delivered;
    }
    return true;
  }

  RelayState& state_;
  std::array<char, 32 << 10> buffer_;
};

void run_relay(RelayState& state, const std::stop_token& stop) {
  constexpr std::size_t window_bytes = 4 << 20;
  constexpr int retry_ms = 10;
  const std::stop_callback on_stop(stop, [&] { state.changed.notify(); });
  RelayPump pump(state);
  std::vector<pollfd> polled;
  std::vector<RelayState::Stream*> streams;  // those in `polled`; only this thread removes any
  for (std::unique_lock lock(state.mutex); !stop.stop_requested();) {
    state.connections.remove_if([&](RelayState::Connection& connection) { return !pump.advance(connection); });
    polled.clear();
    streams.clear();
    bool has_segments = false;
    for (RelayState::Connection& connection : state.connections) {
      for (const std::size_t side : {0U, 1U}) {
        RelayState::Stream& stream = connection[side];
        has_segments |= !stream.segments.empty();
        const int events = (stream.is_reading && stream.bytes < window_bytes ? POLLIN : 0) |
                           (connection[1 - side].awaits_room ? POLLOUT : 0);
        polled.push_back({events == 0 ? -1 : stream.source.get(), static_cast<short>(events), 0});
        streams.push_back(&stream);
      }
    }
    polled.push_back({state.changed.descriptor(), POLLIN, 0});
    lock.unlock();
    ::poll(polled.data(), polled.size(), has_segments ? retry_ms : -1);
    if (polled.back().revents != 0) state.changed.clear();
    lock.lock();
    for (std::size_t at = 0; at < streams.size(); ++at) {
      if ((polled[at].events & POLLIN) != 0 && (polled[at].revents & ~POLLOUT) != 0) pump.receive(*streams[at]);
    }
  }
}

}  // namespace

Relay::Relay(const std::vector<std::string>& addresses) : state_(std::make_unique<RelayState>()) {
  for (const std::string& text : addresses) {
    const std::uint32_t address = state_->addresses.emplace_back(ipv4_number(text.c_str()));
    assert(address >> 24 == IN_LOOPBACKNET);
    ::listen((state_->hosts[address].listener = socket_at(address)).get(), SOMAXCONN);
  }
  thread_ = std::jthread([this](const std::stop_token& stop) { run_relay(*state_, stop); });
  active_relay = this;
}

Relay::~Relay() {
  active_relay = nullptr;
}

Relay* Relay::active() {
  return active_relay;
}

bool Relay::serves(std::uint32_t address) const {
  return std::ranges::count(state_->addresses, address) > 0;
}

int Relay::connect(int socket, std::uint32_t from, std::uint32_t to, std::uint16_t port) try {
  const std::lock_guard lock(state_->mutex);
  RelayState::Connection connection;
  auto& [forth, back] = connection;
  back.source = socket_at(from);
  const std::uint16_t from_port = port_of_socket(back.source.get());
  forth.header = {from, to, from_port, port, 0, 0, 0, RelayedSegment::data_flags};
  back.header = {to, from, port, from_port, 0, 0, 0, RelayedSegment::data_flags};
  RelayPump pump(*state_);
  if (pump.matches(forth.header, RuleSet::Action::drop) || pump.matches(back.header, RuleSet::Action::drop))
    return ETIMEDOUT;
  const int error = call_with_address(::connect, back.source.get(), to, port);  // the loopback device refuses at once
  const int refusal = error == EINPROGRESS ? integer_option(back.source.get(), SO_ERROR) : error;
  if (refusal != 0) return refusal;
  const int listener = state_->hosts[to].listener.get();
  const SocketName entrance({to, port_of_socket(listener)}, integer_option(socket, SO_DOMAIN));
  const int result = ::connect(socket, entrance.get(), entrance.size()) == 0 ? 0 : errno;
  if (result != 0 && result != EINPROGRESS) return result;
  // A connection that was given up on earlier may still wait in the backlog.
  for (sockaddr_in peer{}; !forth.source.is_open() || ntohs(peer.sin_port) != port_of_socket(socket);) {
    if (!os::await_ready(listener, POLLIN, std::chrono::steady_clock::now() + std::chrono::seconds(2)))
      return ETIMEDOUT;
    socklen_t size = sizeof peer;
    forth.source = os::Descriptor(::accept4(listener, reinterpret_cast<sockaddr*>(&peer), &size, SOCK_CLOEXEC));
    if (!forth.source.is_open()) return errno;
  }
  state_->connections.push_back(std::move(connection));
  state_->changed.notify();
  return result;
} catch (const std::system_error& error) {
  return error.code().value();
}

}  // namespace ordeal::nemesis
