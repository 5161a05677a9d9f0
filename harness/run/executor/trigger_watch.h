// Waits for the events of a trigger (nemesis/plan/event.h) in order, by what is visible from outside the nodes:
// responses, leadership, logs, status, disk system calls and packets. One thread at a time.
//
// The system call or packet that revealed the last event is held until release(), so that a fault takes effect at
// exactly that point.

#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "harness/run/executor/environment.h"
#include "nemesis/inject/network/packet_watch.h"
#include "nemesis/plan/event.h"

namespace ordeal::harness {

struct SeenEvent {
  nemesis::Node node;  // for `append`, the sender; may be empty
  std::chrono::nanoseconds at{0};
  std::string detail{};  // "n1>n2"
};

struct WatchContext {
  const Environment& environment;
  nemesis::PacketWatch& packets;
  Bindings bindings;           // for the names in events, and for every spare node
  std::function<void()> wake;  // called from any thread when an event may have occurred
  std::function<bool(const nemesis::Node& sender, const nemesis::Node& receiver)> is_cut;  // by a partition
  bool needs_leader = true;  // the fault's targets may depend on the leader
};

// Such a trigger needs no polling. So a simulation takes the same course up to the point, whichever fault waits there.
bool has_only_points(const nemesis::Trigger& trigger);

class EventSource;

class TriggerWatch {
 public:
  // Events count from now. `id` must be unique among all watches.
  TriggerWatch(nemesis::Trigger trigger, std::uint64_t id, WatchContext context);
  ~TriggerWatch();  // releases
  TriggerWatch(const TriggerWatch&) = delete;
  TriggerWatch& operator=(const TriggerWatch&) = delete;

  // The last event, once it has occurred. Call it often: most events are found by polling.
  const std::optional<SeenEvent>& poll();
  void release();
  // When and where the last event occurred, or else that it did not occur `in_time`: "within 20 ms".
  std::string describe(const std::string& in_time) const;

 private:
  std::unique_ptr<EventSource> watch_next_event() const;

  const nemesis::Trigger trigger_;
  const std::uint64_t id_;
  const WatchContext context_;
  const bool observes_leader_;
  std::size_t occurred_ = 0;
  std::unique_ptr<EventSource> source_;
  std::optional<SeenEvent> seen_;
};

}  // namespace ordeal::harness
