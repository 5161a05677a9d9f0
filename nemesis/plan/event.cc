#include "nemesis/plan/event.h"

#include <fmt/format.h>

namespace ordeal::nemesis {

const Words<EventKind>& words(EventKind) {
  static const Words<EventKind> table{
      {EventKind::elected, "elected", "A different node becomes the leader"},
      {EventKind::acknowledged, "acknowledged", "A write is acknowledged to a client"},
      {EventKind::line, "line", "A node logs a line that contains the given text"},
      {EventKind::behind, "behind", "A node's applied index lags the commit index by the given number of entries"},
      {EventKind::fsync, "fsync", "A node is about to sync; the call blocks until the fault is injected"},
      {EventKind::synced, "synced", "A sync has completed; the call does not return until the fault is injected"},
      {EventKind::append, "append", "A packet from the leader reaches a peer; it is held until the fault is injected"},
      {EventKind::sent, "sent", "A node sends a packet to a peer; it is held until the fault is injected"},
      {EventKind::received, "received", "A packet from a peer reaches a node; it is held until the fault is injected"},
      {EventKind::received_bytes, "received-bytes", "A node receives the given number of bytes from its peers"},
      {EventKind::condition, "that", "A condition on the nodes' status or metrics is true, such as Leader.term > 2"},
      {EventKind::file_operation, "file-operation",
       "A node is about to change a file, as in sync wal-#.log; it is held"},
      {EventKind::message, "message", "A packet of the given size reaches a node, as in 48 bytes; it is held"},
      {EventKind::thread, "thread", "A simulated thread is about to run, as in 2 after futex; it is held"},
  };
  return table;
}

const Words<Place>& words(Place) {
  static const Words<Place> table{
      {Place::any, "any", "Any node; events are counted separately for each node"},
      {Place::leader, "leader", "The current leader"},
      {Place::follower, "follower", "Any node except the leader"},
  };
  return table;
}

std::string place_of(const Event& event) {
  return event.at == Place::named ? event.node : std::string(name_of(event.at));
}

std::string to_string(const Event& event) {
  if (event.kind == EventKind::condition) return event.text;
  std::string text = fmt::format("{} {}", name_of(event.kind), event.count);
  if (event.kind == EventKind::line && event.count == 1) text = "line";
  if (!event.text.empty()) text += fmt::format(" \"{}\"", event.text);
  if (!event.sender.empty()) text += " from " + event.sender;
  if (event.at != Place::any) text += " at " + place_of(event);
  return text;
}

std::string to_string(const Trigger& trigger) {
  std::string text;
  for (const Event& event : trigger.events) text += (text.empty() ? "" : ", then ") + to_string(event);
  return text;
}

}  // namespace ordeal::nemesis
