// What the harness can ask of the simulator in which it runs. Each request replaces a kernel facility that would bypass
// the simulation. Requests take no virtual time. Plain values; any thread.

#pragma once

#include <sys/types.h>

#include <cstdint>
#include <limits>
#include <variant>

#include "nemesis/plan/clock_skew.h"

namespace ordeal::simulator::guest {

// The harness's descriptor of a network namespace. Any value that AddHost has not named means the harness's own host.
using HostHandle = int;
using ChannelId = std::int64_t;

struct AddHost {
  HostHandle host;
  std::uint32_t address;  // 10.77.0.1 is 0x0a4d0001
};
struct SharePort {  // on every host, this port of 127.0.0.1 leads to `owner`
  std::uint16_t port;
  std::uint32_t owner;
};
struct StartClock {
  std::int64_t elapsed_ns;  // since time 0 of the history
};
struct Finish {        // ends the trace; from now on, computation takes time
  bool was_disturbed;  // by a signal from outside
};

// Stages are numbered as in model/network.h.
struct AddRule {
  HostHandle host;
  std::uint8_t stage;
  std::uint64_t fault;
  std::uint32_t source;              // 0: any
  std::uint16_t from_port, to_port;  // 0: any
};
struct RemoveRules {
  HostHandle host;
  std::uint8_t stage;
  std::uint64_t fault;
};
struct CountDropped {  // returns the number
  HostHandle host;
  std::uint64_t fault;
  std::uint32_t source;
};
struct PacketCount {
  std::uint64_t sent = 0, delivered = 0;
};
struct CountPackets {  // returns the address of a PacketCount that stays current, since it is read many times a second
  HostHandle host;
  std::uint32_t source;
};

struct OpenChannel {  // returns its ID
  int event;          // an eventfd, which the simulator keeps readable while messages wait
};
struct CloseChannel {
  ChannelId channel;
};
struct MessageHeader {
  std::uint64_t number = 0;  // from 1; a gap means that the channel overflowed
  std::int64_t wall_time = 0;
  std::uint32_t size = 0;
  bool is_outgoing = false, is_last = false;
};
inline constexpr std::size_t max_message_bytes = 65536;
struct Receive {  // returns 1, or 0 if no message waits
  ChannelId channel;
  MessageHeader* header;
  std::uint8_t* bytes;
};

struct TapPackets {  // sends copies of IPv4 packets to the channel
  ChannelId channel;
  HostHandle host;
  bool with_outgoing;
};
struct QueuePackets {  // sends the packets that match a rule of the stage, and holds each until its PacketVerdict
  ChannelId channel;
  HostHandle host;
  std::uint8_t stage;
};
struct PacketVerdict {
  ChannelId channel;
  std::uint64_t number;
  bool accept;
  const std::uint8_t* replacement;
  std::size_t size;  // 0: the packet is unchanged
};
struct SendPacket {
  HostHandle host;
  const std::uint8_t* bytes;
  std::size_t size;
};

struct ForwardDiskCalls {  // of the calling process and its descendants, each as a seccomp_notif
  ChannelId channel;
};
struct AnswerDiskCall {
  std::uint64_t id;
  int error;
  bool let_through;
};

struct SetClocks {
  HostHandle host;
  nemesis::ClockSetting setting;
};
struct ClockReads {  // the offsets that programs saw since the last SetClocks
  std::uint64_t count = 0;
  std::int64_t last = 0;
  std::int64_t least = std::numeric_limits<std::int64_t>::max(), most = std::numeric_limits<std::int64_t>::min();
};
struct ReadClocks {
  HostHandle host;
  ClockReads *wall, *monotonic;
};

struct IsStopped {  // by SIGSTOP; /proc shows every traced process as stopped
  pid_t process;
};

struct Turn {
  pid_t thread;
  std::uint16_t host;     // 1 is n1
  std::uint64_t ordinal;  // among the children of its process; 0 is the main thread
  char call[32];          // in which it has waited
  char output[256];       // the start of what that call is about to print, if anything
};
struct HoldTurns {  // sends a Turn whenever a thread of a node is about to run, and holds that thread
  ChannelId channel;
};
struct ReleaseTurn {  // closing the channel releases all
  ChannelId channel;
  pid_t thread;
};

using Request =
    std::variant<AddHost, SharePort, StartClock, Finish, AddRule, RemoveRules, CountDropped, CountPackets, OpenChannel,
                 CloseChannel, Receive, TapPackets, QueuePackets, PacketVerdict, SendPacket, ForwardDiskCalls,
                 AnswerDiskCall, SetClocks, ReadClocks, IsStopped, HoldTurns, ReleaseTurn>;

inline constexpr int request_call = 0x0dea1;  // a system call that no kernel has; its argument points to a Request

}  // namespace ordeal::simulator::guest
