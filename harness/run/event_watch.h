// Waits for the events of a trigger (nemesis/plan/event.h), one after the other, on a running cluster. Uses what can be
// seen from outside: answers to clients, who leads, output, statuses, system calls for disks, packets.
//
// The system call or packet that revealed an event is held up until let_go(), so that a fault strikes at exactly that
// stage. Used by one thread, that of the nemesis. `wake` is called from any thread when it is worthwhile to look again.

#pragma once

#include <chrono>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "harness/run/record/recorder.h"
#include "nemesis/inject/cluster.h"
#include "nemesis/inject/network/packet_watch.h"
#include "nemesis/plan/event.h"

namespace ordeal::harness {

class ClusterStatus;

struct SeenEvent {
  nemesis::Node node;  // where it was seen; for `append` the sender
  std::chrono::nanoseconds at{0};
  std::string detail{};  // "n1>n2"
};

// What the watches observe. All of it must outlive them.
struct EventWorld {
  nemesis::Cluster& cluster;
  Recorder& recorder;
  ClusterStatus* statuses;  // nullptr: nobody polls the statuses, so `behind` is never seen
  nemesis::PacketWatch& packets;
};

// Watches for a single event, from its construction on.
class EventSource {
 public:
  virtual ~EventSource() = default;  // releases what is held up
  virtual std::optional<SeenEvent> look() = 0;
};

class EventWatch {
 public:
  EventWatch(nemesis::Trigger trigger, std::uint64_t id, EventWorld world, std::function<void()> wake);
  ~EventWatch();
  EventWatch(const EventWatch&) = delete;
  EventWatch& operator=(const EventWatch&) = delete;

  // The last event, once it was seen; nullopt: not yet. Call it again and again, as most events are found by looking.
  const std::optional<SeenEvent>& look();
  // Call it when the fault has struck.
  void let_go() { source_.reset(); }
  std::size_t passed() const { return passed_; }  // how many events were seen

 private:
  nemesis::Trigger trigger_;
  const std::uint64_t id_;
  const EventWorld world_;
  const std::function<void()> wake_;
  std::size_t passed_ = 0;
  std::unique_ptr<EventSource> source_;
  std::optional<SeenEvent> seen_;
};

}  // namespace ordeal::harness
