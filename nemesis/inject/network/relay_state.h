// What the thread of a Relay (relay.cc) shares with its firewalls, queues and taps (relay_stages.cc). Everything is
// guarded by the one mutex.

#pragma once

#include <array>
#include <chrono>
#include <deque>
#include <list>
#include <map>
#include <mutex>
#include <vector>

#include "nemesis/inject/network/ipv4_packet.h"
#include "nemesis/inject/network/relay.h"
#include "os/descriptor.h"

namespace ordeal::nemesis {

struct RelayedSegment {
  enum class Kind : std::uint8_t { data, end, reset };
  static constexpr std::uint8_t reset_flag = 0x04, data_flags = 0x18;  // of TCP

  void retransmit() {
    is_queued = false;
    stage = RuleSet::Action::impair;
    due = std::chrono::steady_clock::now() + std::chrono::milliseconds(200);  // the shortest timeout of Linux
  }

  Kind kind = Kind::data;
  std::string bytes{};
  TcpHeader header{};
  RuleSet::Action stage = RuleSet::Action::watch;  // the next that it has to pass
  bool is_queued = false;
  std::chrono::steady_clock::time_point due{};
};

// The segments that a queue or a tap has not yet received.
struct RelayInbox {
  struct Entry {
    std::shared_ptr<RelayedSegment> segment;  // nullptr for a tap
    std::vector<std::uint8_t> packet;
    std::chrono::nanoseconds time;
    TappedPacket::Path path;
  };
  std::deque<Entry> entries;
  os::Wakeup arrived;
  bool with_outgoing = false, has_overflowed = false;
};

struct RelayState {
  struct Rule {
    RuleSet::Action action;
    std::uint64_t fault;
    std::uint32_t source;  // 0: any
    std::optional<std::uint16_t> from_port, to_port;
    std::int64_t hits = 0;
  };
  struct Host {
    os::Descriptor listener;
    std::vector<Rule> rules;
    std::array<RelayInbox*, 2> queues{};  // by stage
    std::vector<RelayInbox*> taps;
    std::map<std::uint32_t, LinkCount> counts;  // by source
  };
  struct Stream {  // one direction of a connection
    os::Descriptor source;
    TcpHeader header{};  // of the next segment
    std::deque<std::shared_ptr<RelayedSegment>> segments{};
    std::size_t bytes = 0;
    int unacknowledged = 0;  // segments that were delivered while the other direction was cut
    bool is_reading = true, awaits_room = false;
  };
  using Connection = std::array<Stream, 2>;

  Host& host_of(int handle) {
    const auto index = static_cast<std::size_t>(Relay::handle_of(0) - handle);
    return hosts[index < addresses.size() ? addresses[index] : 0];
  }

  std::vector<std::uint32_t> addresses;  // constant
  std::mutex mutex;
  std::map<std::uint32_t, Host> hosts;
  std::list<Connection> connections;
  os::Wakeup changed;
};

}  // namespace ordeal::nemesis
