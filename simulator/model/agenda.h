// Virtual time, and the events that are due in it. Events with equal times run in the order in which they were
// scheduled. Pure; one thread.

#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <utility>

namespace ordeal::simulator {

using Time = std::chrono::nanoseconds;  // on the monotonic clock of a host without clock faults
inline constexpr Time never = Time::max();
inline constexpr Time boot_time = std::chrono::seconds(1000);
inline constexpr Time wall_clock_offset = std::chrono::seconds(1'798'761'600) - boot_time;  // starts on 2027-01-01

class Agenda {
 public:
  using Key = std::pair<Time, std::uint64_t>;

  Time now() const { return now_; }
  void advance_to(Time time) { now_ = std::max(now_, time); }

  Key at(Time time, std::function<void()> event) {
    return events_.emplace(Key(time, ++scheduled_), std::move(event)).first->first;
  }
  void cancel(const Key& key) { events_.erase(key); }

  // False: no event is due until then.
  bool run_next(Time until = never) {
    if (events_.empty() || events_.begin()->first.first > until) return false;
    const auto next = events_.extract(events_.begin());
    advance_to(next.key().first);
    next.mapped()();
    return true;
  }

 private:
  Time now_ = boot_time;
  std::uint64_t scheduled_ = 0;
  std::map<Key, std::function<void()>> events_;
};

// An event that can be moved, and that ends with its owner. The event may destroy its timer.
class Timer {
 public:
  Timer(Agenda& agenda, std::function<void()> event) : agenda_(agenda), event_(std::move(event)) {}
  ~Timer() { set(never); }
  Timer(const Timer&) = delete;
  Timer& operator=(const Timer&) = delete;

  Time due() const { return key_.first; }
  void set(Time time) {
    if (due() != never) agenda_.cancel(key_);
    key_ = time == never ? Agenda::Key(never, 0) : agenda_.at(time, [this] { fire(); });
  }
  void set_at_latest(Time time) {
    if (time < due()) set(time);
  }

 private:
  void fire() {
    key_.first = never;
    std::function<void()>{event_}();
  }

  Agenda& agenda_;
  const std::function<void()> event_;
  Agenda::Key key_{never, 0};
};

}  // namespace ordeal::simulator
