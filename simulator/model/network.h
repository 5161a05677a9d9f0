// Carries TCP segments and UDP datagrams between hosts, with random latency, through the rules of faults. Pure; one
// thread.
//
// The stages at the receiver are those of the real firewall (nemesis/inject/network/firewall.h):
//
//   send -> latency -> tap -> watch (a queue) -> impair (a queue) -> drop -> deliver

#pragma once

#include <array>
#include <compare>
#include <memory>
#include <string>
#include <vector>

#include "simulator/model/random_stream.h"

namespace ordeal::simulator {

using Ip = std::uint32_t;
inline constexpr Ip ipv6_loopback = 0x7fff'fffe;  // stands for ::1, which is the only IPv6 address of a host

struct Address {
  Ip ip = 0;
  std::uint16_t port = 0;
  auto operator<=>(const Address&) const = default;
};

struct Segment {
  enum Flag : std::uint8_t { fin = 0x01, syn = 0x02, reset = 0x04, push = 0x08, ack = 0x10 };

  Address from{}, to{};
  std::uint32_t sequence = 0, acknowledged = 0;
  std::uint8_t flags = 0;
  std::shared_ptr<const std::string> payload{};  // nullptr only if the segment takes no sequence number
  Ip dialed = 0;                                 // the destination as the program named it, such as 127.0.0.1
  bool reports_gap = false;                      // its sender has received later data out of order
  std::uint8_t service = 0;                      // of the IP header
  bool is_datagram = false;                      // UDP, which has no sequence numbers or flags

  bool has(int any_of) const { return (flags & any_of) != 0; }
  std::string_view data() const { return payload ? *payload : std::string_view(); }
  std::uint32_t length() const { return has(syn | fin) ? 1 : static_cast<std::uint32_t>(data().size()); }
};

class Network {
 public:
  enum Stage : std::uint8_t { watch, impair, drop };
  struct Rule {
    Stage stage;
    std::uint64_t fault;
    Ip source = 0;                             // 0 matches anything, here and below
    std::uint16_t from_port = 0, to_port = 0;  // of TCP
    std::int64_t hits = 0;
  };
  struct Counts {  // of datagrams, and segments with data or SYN
    std::uint64_t sent = 0, delivered = 0;
  };
  struct Interface {
    std::vector<Rule> rules;
    // By stage. True: it has taken the segment, which continues only through resume().
    std::array<std::function<bool(const Segment&)>, 2> queues;
    std::vector<std::function<void(const Segment&, bool is_outgoing)>> taps;
    std::map<Ip, Counts*> counts;  // by sender, if they are wanted
  };

  Network(Agenda& agenda, RandomStream random, std::function<void(const Segment&)> deliver)
      : agenda_(agenda), random_(random), deliver_(std::move(deliver)) {}

  Interface& interface(Ip host) { return interfaces_[host]; }

  // Returns the time of arrival. Passing it to the next call keeps the segments of a connection in order.
  Time send(const Segment& segment, Time not_before = {});
  void resume(const Segment& segment, Stage passed);

 private:
  void arrive(const Segment& segment);
  bool matches(const Segment& segment, Stage stage);
  bool is_queued(const Segment& segment, Stage stage);

  Agenda& agenda_;
  RandomStream random_;
  std::function<void(const Segment&)> deliver_;
  std::map<Ip, Interface> interfaces_;
  std::map<std::uint64_t, RandomStream> links_;
};

}  // namespace ordeal::simulator
