// The events of some of the keys, each with what matters of its call: what pairing passes on to the checks of single
// keys.  Not thread-safe.
//
//   0 process 3 key 7 invoke write 41      writes: now 1, write 41
//   1 process 5 key 7 invoke read          (left out: a read matters only when it returns)
//   2 process 3 key 7 ok     write 41      oks: now 3, called 1, write 41
//   3 process 5 key 7 ok     read  41      oks: now 4, called 2, read 41
//   4 process 5 key 7 invoke cas [41 42]   slow, after 1 write and 2 oks: now 5, cas 41 42
//
// Nobody can predict which kind of event comes next. So events of the two frequent kinds are stored separately, for
// the fast path. Each of the others, which are called slow, tells how many of each kind precede it.

#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <memory>
#include <span>
#include <vector>

#include "checker/compact_event.h"

namespace ordeal::checker {

// A moment is Event::index + 1, so that there is one before all events.
using Moment = std::uint64_t;
inline constexpr Moment before_all = 0;
inline constexpr Moment never = std::numeric_limits<Moment>::max();

struct PairedEvent {
  Moment now = before_all;     // of the event
  Moment called = before_all;  // when its call happened; for a call the same as `now`
  Atom value = {};             // the value of the call; for the completion of a read, what it read
  KeyId key = no_key;
  Verb f = verb::read;
  EventType type = EventType::invoke;
  bool mismatch = false;  // for a completion: its error is "mismatch"
};

// How many events of each kind precede an event.
struct PairedPlace {
  std::size_t writes = 0, oks = 0, slow = 0;
};

struct SlowEvent {
  PairedEvent event = {};
  Atom second = Atom::absent();
  PairedPlace place = {};
};

// What was open at a moment. All reads and cas that are still open, or called later, on the keys of these events were
// called at `oldest` or later. The exceptions are the stragglers, which had already been open at the two previous such
// moments.
struct Straggler {
  KeyId key = no_key;
  Moment called = before_all;
};
struct Horizon {
  PairedPlace place;
  Moment oldest = before_all;
  std::size_t stragglers_end = 0;  // one past its last straggler; its first one follows that of the previous horizon
};

class PairedEvents {
 public:
  void clear() {
    writes_.size = oks_.size = 0;
    slow_.clear();
    horizons_.clear();
    stragglers_.clear();
  }
  // Makes room for this many more events of each kind, and keeps those that are there. Untouched memory costs nothing.
  void make_room(std::size_t more) {
    writes_.make_room(more);
    oks_.make_room(more);
  }
  // Where the next event must be written.
  PairedEvent* end_of_writes() { return writes_.events.get() + writes_.size; }
  PairedEvent* end_of_oks() { return oks_.events.get() + oks_.size; }
  void end_at(const PairedEvent* end_of_writes, const PairedEvent* end_of_oks) {
    writes_.size = static_cast<std::size_t>(end_of_writes - writes_.events.get());
    oks_.size = static_cast<std::size_t>(end_of_oks - oks_.events.get());
  }
  void add_slow(const PairedEvent& event, Atom second) {
    slow_.push_back({.event = event, .second = second, .place = place()});
  }
  void add_straggler(Straggler straggler) { stragglers_.push_back(straggler); }
  void add_horizon(Moment oldest) {
    horizons_.push_back({.place = place(), .oldest = oldest, .stragglers_end = stragglers_.size()});
  }

  std::span<const PairedEvent> writes() const { return {writes_.events.get(), writes_.size}; }  // the calls of writes
  std::span<const PairedEvent> oks() const { return {oks_.events.get(), oks_.size}; }  // the oks of reads and writes
  std::span<const SlowEvent> slow() const { return slow_; }  // all others, and the first event of each key
  std::span<const Horizon> horizons() const { return horizons_; }
  std::span<const Straggler> stragglers() const { return stragglers_; }
  PairedPlace place() const { return {writes_.size, oks_.size, slow_.size()}; }  // the end of all three
  std::size_t bytes() const {
    return (writes_.size + oks_.size) * sizeof(PairedEvent) + slow_.capacity() * sizeof(SlowEvent) +
           horizons_.capacity() * sizeof(Horizon) + stragglers_.capacity() * sizeof(Straggler);
  }

 private:
  struct Row {
    std::unique_ptr<PairedEvent[]> events;
    std::size_t size = 0, capacity = 0;

    void make_room(std::size_t more) {
      if (size + more <= capacity) return;
      capacity = std::max(size + more, 2 * capacity);
      auto grown = std::make_unique_for_overwrite<PairedEvent[]>(capacity);
      std::copy_n(events.get(), size, grown.get());
      events = std::move(grown);
    }
  };
  Row writes_, oks_;
  std::vector<SlowEvent> slow_;
  std::vector<Horizon> horizons_;
  std::vector<Straggler> stragglers_;
};

}  // namespace ordeal::checker
