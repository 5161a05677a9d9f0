#include "simulator/model/tcp.h"

#include <cassert>
#include <cerrno>

namespace ordeal::simulator {
namespace {

using namespace std::chrono_literals;

constexpr std::size_t max_segment_bytes = 32 << 10;
constexpr std::int32_t window_bytes = 512 << 10;
constexpr Time first_timeout = 200ms, connect_timeout = 1s, ack_delay = 40ms;  // as on Linux
constexpr Time keepalive_interval = 15s;

std::int32_t sequence_distance(std::uint32_t from, std::uint32_t to) {
  return static_cast<std::int32_t>(to - from);
}

}  // namespace

Connection::Connection(Tcp& tcp, Address local_address, Address remote_address, Ip dialed_ip, State state)
    : local(local_address),
      remote(remote_address),
      dialed(dialed_ip),
      tcp_(tcp),
      state_(state),
      next_sequence_(static_cast<std::uint32_t>(mix(0, ++tcp.opened_))),
      retransmission_(tcp.agenda_, [this] { time_out(); }),
      delayed_ack_(tcp.agenda_, [this] { transmit({}); }) {}

std::string_view Connection::readable() const {
  if (received_.empty() || received_.begin()->first > consumed_) return {};
  const auto& [position, segment] = *received_.begin();
  return segment.data().substr(static_cast<std::size_t>(consumed_ - position));
}

void Connection::consume(std::size_t bytes) {
  assert(bytes > 0 && bytes <= readable().size());
  if (bytes == readable().size()) received_.erase(received_.begin());
  consumed_ += static_cast<std::int64_t>(bytes);
  if (state_ == State::closed) return;
  delayed_ack_.set_at_latest(tcp_.agenda_.now() + (consumed_ - reported_ > window_bytes / 8 ? 0ms : ack_delay));
  check_end();
}

bool Connection::has_room() const {
  if (state_ != State::open || is_shut_down_) return false;
  return unacknowledged_.empty() || sequence_distance(unacknowledged_.front().sequence, next_sequence_) < window_bytes;
}

void Connection::write(std::string_view bytes) {
  assert(has_room());
  for (std::size_t at = 0; at < bytes.size(); at += max_segment_bytes)
    enqueue(Segment::push, bytes.substr(at, max_segment_bytes));
}

void Connection::shut_down() {
  if (state_ == State::open && !std::exchange(is_shut_down_, true)) enqueue(Segment::fin, {});
}

void Connection::abort() {
  if (state_ == State::closed) return;
  if (state_ != State::connecting) transmit({.flags = Segment::reset});
  close(ECONNRESET);
}

void Connection::receive(const Segment& segment) {
  if (segment.has(Segment::reset)) return close(state_ == State::connecting ? ECONNREFUSED : at_end_ ? 0 : ECONNRESET);
  if (state_ != State::open && !complete_handshake(segment)) return;
  if (segment.has(Segment::ack)) receive_acknowledgment(segment);
  if (segment.has(Segment::syn)) return transmit({});
  if (segment.length() > 0) receive_data(segment);
  check_end();
}

bool Connection::complete_handshake(const Segment& segment) {
  if (!segment.has(Segment::ack) || segment.acknowledged != next_sequence_) {
    // The peer still has an earlier connection between the same ports.
    if (state_ == State::connecting) transmit({.flags = Segment::reset});
    return false;
  }
  if (state_ == State::connecting) {
    if (!segment.has(Segment::syn)) return false;
    consumed_ = segment.sequence + std::int64_t{1};
  }
  state_ = State::open;
  return true;
}

void Connection::receive_acknowledgment(const Segment& segment) {
  if (sequence_distance(next_sequence_, segment.acknowledged) > 0) return;
  const std::size_t before = unacknowledged_.size();
  for (; !unacknowledged_.empty(); unacknowledged_.pop_front()) {
    const Segment& oldest = unacknowledged_.front();
    if (sequence_distance(oldest.sequence + oldest.length(), segment.acknowledged) < 0) break;
  }
  const bool has_progress = unacknowledged_.size() < before;
  if ((has_progress && std::exchange(timeouts_, 0) > 0) || segment.reports_gap) {
    for (const Segment& waiting : unacknowledged_) resend_if_lost(waiting);
  }
  if (has_progress) arm_timer();
}

void Connection::receive_data(const Segment& segment) {
  const std::int32_t ahead = sequence_distance(static_cast<std::uint32_t>(consumed_), segment.sequence);
  if (ahead < 0 || ahead > 4 * window_bytes) return transmit({});  // a duplicate, or from an earlier connection
  received_.emplace(consumed_ + ahead, segment);
  if (received_.begin()->first > consumed_) transmit({});
}

void Connection::check_end() {
  if (!received_.empty() && received_.begin()->first == consumed_ && received_.begin()->second.has(Segment::fin)) {
    received_.clear();
    ++consumed_;
    at_end_ = true;
    transmit({});
  }
  if (at_end_ && is_shut_down_ && unacknowledged_.empty()) close(0);
}

void Connection::enqueue(int flags, std::string_view bytes) {
  unacknowledged_.push_back({.sequence = next_sequence_,
                             .flags = static_cast<std::uint8_t>(flags),
                             .payload = std::make_shared<const std::string>(bytes)});
  next_sequence_ += unacknowledged_.back().length();
  if (timeouts_ < 2) transmit(unacknowledged_.back());  // the first timeout is Linux's tail loss probe
  if (unacknowledged_.size() == 1) arm_timer();
}

// Completes the header. An empty segment becomes an acknowledgment.
void Connection::transmit(Segment segment) {
  segment.from = local;
  segment.to = remote;
  segment.dialed = dialed;
  if (!segment.payload) segment.sequence = next_sequence_;
  if (state_ != State::connecting) segment.flags |= Segment::ack;
  segment.acknowledged = static_cast<std::uint32_t>(reported_ = consumed_);
  segment.reports_gap = !received_.empty() && received_.begin()->first > consumed_;
  delayed_ack_.set(never);
  last_arrival_ = tcp_.network_.send(segment, last_arrival_);
}

// Copies in the network and at the receiver share the payload, which replaces selective acknowledgments.
void Connection::resend_if_lost(const Segment& segment) {
  if (segment.payload.use_count() == 1) transmit(segment);
}

void Connection::time_out() {
  if (unacknowledged_.empty()) {
    transmit({});  // a peer that has forgotten the connection responds with a reset
  } else if (unacknowledged_.front().payload.use_count() == 1) {
    // Linux merges small segments when it retransmits, so they get through even if no acknowledgment comes back.
    const std::size_t resent = ++timeouts_ <= 2 ? std::min<std::size_t>(unacknowledged_.size(), 8) : 1;
    for (std::size_t at = 0; at < resent; ++at) resend_if_lost(unacknowledged_[at]);
  }
  arm_timer();
}

void Connection::arm_timer() {
  const Time timeout = state_ == State::open ? first_timeout * (1 << std::clamp(timeouts_ - 1, 0, 3)) : connect_timeout;
  retransmission_.set(tcp_.agenda_.now() + (unacknowledged_.empty() ? keepalive_interval : timeout));
}

// Every caller holds a reference of its own.
void Connection::close(int error) {
  state_ = State::closed;
  error_ = error;
  unacknowledged_.clear();
  for (auto& [position, segment] : received_)  // so that the peer retransmits, and learns of the end
    segment.payload = std::make_shared<const std::string>(segment.data());
  retransmission_.set(never);
  delayed_ack_.set(never);
  tcp_.connections_.erase({local, remote});
}

bool Tcp::is_listening(Ip host, Address bound) const {
  if (bound.ip != 0) return listener_for({host, bound.port}, bound.ip) != nullptr;
  return listeners_.lower_bound({host, bound.port, 0}) != listeners_.upper_bound({host, bound.port, ~Ip{0}});
}

std::uint64_t Tcp::listen(Ip host, Address bound, Accept accept) {
  listeners_[{host, bound.port, bound.ip}][++listened_] = std::move(accept);
  return listened_;
}

void Tcp::stop_listening(Ip host, Address bound, std::uint64_t listener) {
  auto& group = listeners_.at({host, bound.port, bound.ip});
  group.erase(listener);
  if (group.empty()) listeners_.erase({host, bound.port, bound.ip});
}

std::uint16_t Tcp::unused_port(Ip host) {
  constexpr unsigned first = 32768, count = 28232;  // Linux's ip_local_port_range
  for (unsigned tried = 0; tried < count; ++tried) {
    const Address local{host, static_cast<std::uint16_t>(first + ports_used_[host]++ % count)};
    const auto next = connections_.lower_bound({local, {}});
    if ((next == connections_.end() || next->first.first != local) && !is_listening(host, {0, local.port}))
      return local.port;
  }
  return 0;
}

std::shared_ptr<Connection> Tcp::connect(Address local, Address remote, Ip dialed) {
  auto connection = std::make_shared<Connection>(*this, local, remote, dialed, Connection::State::connecting);
  if (!connections_.try_emplace({local, remote}, connection).second) return nullptr;
  connection->enqueue(Segment::syn, {});
  return connection;
}

const Tcp::Accept* Tcp::listener_for(Address local, Ip dialed, std::uint16_t remote_port) const {
  auto found = listeners_.find({local.ip, local.port, dialed});
  if (found == listeners_.end()) found = listeners_.find({local.ip, local.port, 0});
  if (found == listeners_.end()) return nullptr;
  return &std::next(found->second.begin(), remote_port % std::ssize(found->second))->second;
}

void Tcp::deliver(const Segment& segment) {
  using enum Connection::State;
  if (const auto found = connections_.find({segment.to, segment.from}); found != connections_.end()) {
    const std::shared_ptr<Connection> connection = found->second;
    const bool was_accepting = connection->state() == accepting;
    connection->receive(segment);
    if (connection->on_change) std::function<void()>{connection->on_change}();
    if (!was_accepting || connection->state() != open) return;
    const Accept* accept = listener_for(connection->local, connection->dialed, connection->remote.port);
    accept != nullptr ? (*accept)(connection) : connection->abort();
  } else if (segment.flags == Segment::syn && listener_for(segment.to, segment.dialed) != nullptr) {
    const auto connection = std::make_shared<Connection>(*this, segment.to, segment.from, segment.dialed, accepting);
    connections_[{segment.to, segment.from}] = connection;
    connection->consumed_ = segment.sequence + std::int64_t{1};
    connection->enqueue(Segment::syn, {});
  } else if (!segment.has(Segment::reset)) {
    network_.send({.from = segment.to, .to = segment.from, .sequence = segment.acknowledged, .flags = Segment::reset});
  }
}

}  // namespace ordeal::simulator
