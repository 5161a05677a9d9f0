// Events that a fault may wait for, instead of a fixed time. Plain values; any thread.
//
//   {fsync, 3, at leader, text "snapshot"}   the leader is about to sync a file with "snapshot" in its path, for the
//                                            third time since the wait began
//   {elected, 1}, {append, 2}                some node becomes leader; then it sends its second message to a peer

#pragma once

#include <chrono>
#include <cstdint>
#include <string>
#include <vector>

#include "nemesis/plan/words.h"

namespace ordeal::nemesis {

enum class EventKind : std::uint8_t {
  elected,       // the leader changes
  acknowledged,  // a write returned ok
  line,          // a node writes a line that contains `text`, which may be empty
  behind,        // a node has applied at least `count` entries fewer than are committed
  fsync,      // a node is about to sync a file with `text` in its path; the call is held up until the fault has struck
  synced,     // such a sync is done, but the node learns of it only after the fault has struck
  append,     // the leader sends a packet with payload to a peer; it is held up until the fault has struck
  condition,  // the condition in `text` is true (harness/spec/script/condition.h)
  sent,       // a node sends a packet with payload to a peer; held like that of `append`
  received,   // a node receives such a packet
  received_bytes,  // likewise, the packet that contains payload byte number `count`
  // A node reaches the point with the name `text`, or any such point if that is empty (nemesis/inject/point.h).
  file_operation,
  message,
  thread,
};

constexpr bool is_point(EventKind kind) {
  return kind >= EventKind::file_operation;
}

constexpr bool is_packet_event(EventKind kind) {
  using enum EventKind;
  return kind == append || kind == sent || kind == received || kind == received_bytes || kind == message;
}

const Words<EventKind>& words(EventKind);

enum class Place : std::uint8_t { any, leader, follower, named };
const Words<Place>& words(Place);  // without `named`, for which a plan writes the node: n2

struct Event {
  EventKind kind = EventKind::elected;
  std::int64_t count = 1;  // 3: the third such event; for `behind` a number of entries
  Place at = Place::any;   // not for elected, acknowledged, append and condition
  std::string node{};      // for Place::named
  std::string text{};
  std::string sender{};  // of a message; empty: any
  bool operator==(const Event&) const = default;
};
std::string place_of(const Event& event);   // "leader", "n2"
std::string to_string(const Event& event);  // "fsync 3 \"snapshot\" at leader"

// A sequence of events. Each is awaited and counted from the moment at which the previous one was seen.
struct Trigger {
  std::vector<Event> events{};
  std::chrono::nanoseconds hold{0};                          // time between the last event and the fault
  std::chrono::nanoseconds within{std::chrono::seconds(5)};  // the longest time to wait, for all of them together
  bool operator==(const Trigger&) const = default;
};
std::string to_string(const Trigger& trigger);  // "elected 1, then append 2"

}  // namespace ordeal::nemesis
