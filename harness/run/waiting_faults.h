// Keeps the faults that wait for an event (event_watch.h), until it comes or their time is over. Used by one thread,
// that of the nemesis.

#pragma once

#include <chrono>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "harness/run/event_watch.h"
#include "nemesis/plan/fault.h"

namespace ordeal::harness {

class WaitingFaults {
 public:
  using Clock = std::chrono::steady_clock;

  // How the waiting ended.
  struct End {
    const nemesis::Schedule& faults;
    std::optional<SeenEvent> seen;  // nullopt: the event never came
    std::string words;              // "the event (...) was seen at 1.234 s at n2"
  };

  // The faults must all wait for the same event. For `world` and `wake` see event_watch.h.
  void add(const nemesis::Schedule& faults, Clock::time_point give_up, EventWorld world, std::function<void()> wake);

  // Calls `act` for the faults that wait no longer. What their event holds up goes on only after that, or, if one of
  // them is something that the target is asked for, once it was asked.
  void look(const std::function<void(const End&)>& act);
  // Calls `act` for all faults that still wait, and forgets them.
  void give_up(const std::function<void(const End&)>& act);

  // When to look again; the end of time: no fault waits.
  Clock::time_point next_look() const;

 private:
  struct Waiting {
    nemesis::Schedule faults;
    nemesis::Trigger when;
    Clock::time_point give_up;
    std::unique_ptr<EventWatch> watch;
    std::optional<Clock::time_point> strike_at{};  // set once the event was seen
  };
  static std::string never_came(const Waiting& one, const std::string& when);

  std::vector<Waiting> waiting_;
};

}  // namespace ordeal::harness
