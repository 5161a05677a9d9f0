// A model of TCP in virtual time. Pure; one thread.
//
// It keeps what distributed systems can notice: the handshake, refused and reset connections, half-closed streams, back
// pressure, and stalls that outlast their cause. With the link from B to A cut for one second:
//
//   0.0 s  A sends x. B receives it, but the acknowledgment is lost.
//   0.2 s  A sends x again. So it does at 0.4 s and 0.8 s, and from 0.4 s on it holds back new data.
//   1.6 s  A sends x again. The acknowledgment arrives, and the stream continues.
//
// Where it differs from Linux it is milder, so that it causes no outage of its own. There is no congestion control, the
// retransmission timeout stops growing at 1.6 s, and a sender knows whether a copy of a segment is still under way.

#pragma once

#include <deque>
#include <tuple>

#include "simulator/model/network.h"

namespace ordeal::simulator {

class Tcp;

class Connection {
 public:
  enum class State : std::uint8_t { connecting, accepting, open, closed };

  Connection(Tcp& tcp, Address local_address, Address remote_address, Ip dialed_ip, State state);

  const Address local, remote;
  const Ip dialed;
  std::function<void()> on_change;  // called after each segment that arrives, never by the functions below

  State state() const { return state_; }
  int error() const { return error_; }  // once it is closed: 0, ECONNREFUSED or ECONNRESET

  std::string_view readable() const;  // the next bytes
  void consume(std::size_t bytes);
  bool at_end() const { return at_end_; }  // the peer has shut down, and all of its data was consumed

  bool has_room() const;
  void write(std::string_view bytes);
  void shut_down();
  void abort();

 private:
  friend class Tcp;

  void receive(const Segment& segment);
  bool complete_handshake(const Segment& segment);
  void receive_acknowledgment(const Segment& segment);
  void receive_data(const Segment& segment);
  void check_end();
  void enqueue(int flags, std::string_view bytes);
  void transmit(Segment segment);
  void resend_if_lost(const Segment& segment);
  void time_out();
  void arm_timer();
  void close(int error);

  Tcp& tcp_;
  State state_;
  int error_ = 0;

  std::uint32_t next_sequence_;
  std::deque<Segment> unacknowledged_;
  int timeouts_ = 0;  // since the last progress
  bool is_shut_down_ = false;
  Time last_arrival_{};

  std::map<std::int64_t, Segment> received_;  // by sequence numbers that do not wrap around
  std::int64_t consumed_ = 0, reported_ = 0;  // only consumed bytes are acknowledged, which provides back pressure
  bool at_end_ = false;

  Timer retransmission_, delayed_ack_;
};

// The connections of all hosts.
class Tcp {
 public:
  using Accept = std::function<void(std::shared_ptr<Connection>)>;

  Tcp(Agenda& agenda, Network& network) : agenda_(agenda), network_(network) {}

  void deliver(const Segment& segment);  // from the network

  // An IP of 0 in `bound` stands for all addresses of the host. Listeners with one address share its connections.
  bool is_listening(Ip host, Address bound) const;
  std::uint64_t listen(Ip host, Address bound, Accept accept);
  void stop_listening(Ip host, Address bound, std::uint64_t listener);
  std::uint16_t unused_port(Ip host);  // 0: none is left
  // nullptr: the pair of addresses is in use.
  std::shared_ptr<Connection> connect(Address local, Address remote, Ip dialed);

 private:
  friend class Connection;

  const Accept* listener_for(Address local, Ip dialed, std::uint16_t remote_port = 0) const;

  Agenda& agenda_;
  Network& network_;
  std::map<std::tuple<Ip, std::uint16_t, Ip>, std::map<std::uint64_t, Accept>>
      listeners_;  // by host, port and bound IP
  std::map<std::pair<Address, Address>, std::shared_ptr<Connection>> connections_;
  std::map<Ip, unsigned> ports_used_;
  std::uint64_t opened_ = 0, listened_ = 0;
};

}  // namespace ordeal::simulator
