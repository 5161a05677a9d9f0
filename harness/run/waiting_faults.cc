#include "harness/run/waiting_faults.h"

#include <fmt/format.h>

#include <algorithm>
#include <thread>
#include <utility>

namespace ordeal::harness {
namespace {

// How often to look for an event.
constexpr auto look_interval = std::chrono::milliseconds(1);
// So long after the event a request to the target has surely been sent.
constexpr auto on_its_way = std::chrono::milliseconds(20);

std::string milliseconds_text(std::chrono::nanoseconds time) {
  return fmt::format("{} ms", std::chrono::duration_cast<std::chrono::milliseconds>(time).count());
}

std::string was_seen(const nemesis::Trigger& trigger, const SeenEvent& seen) {
  return fmt::format("the event ({}) was seen at {:.3f} s{}{}", nemesis::to_string(trigger),
                     std::chrono::duration<double>(seen.at).count(), seen.node.empty() ? "" : " at " + seen.node,
                     seen.detail.empty() ? "" : ": " + seen.detail);
}

bool is_a_request(const nemesis::ScheduledFault& fault) {
  return nemesis::hurts(fault.fault) == nemesis::Hurts::nobody;
}

}  // namespace

void WaitingFaults::add(const nemesis::Schedule& faults, Clock::time_point give_up, EventWorld world,
                        std::function<void()> wake) {
  const nemesis::ScheduledFault& first = faults.front();
  waiting_.push_back({.faults = faults,
                      .when = *first.when,
                      .give_up = give_up,
                      .watch = std::make_unique<EventWatch>(*first.when, first.id, world, std::move(wake))});
}

void WaitingFaults::look(const std::function<void(const End&)>& act) {
  for (std::size_t i = 0; i < waiting_.size();) {
    Waiting& one = waiting_[i];
    const std::optional<SeenEvent>& seen = one.watch->look();
    if (seen && !one.strike_at) one.strike_at = Clock::now() + one.when.hold;
    if (Clock::now() < (seen ? *one.strike_at : one.give_up)) {
      ++i;
      continue;
    }
    const Waiting done = std::move(one);
    waiting_.erase(waiting_.begin() + static_cast<std::ptrdiff_t>(i));
    std::jthread early;
    if (seen && std::ranges::any_of(done.faults, is_a_request)) {
      // The target may not answer while the event holds up its sync or its packet.
      early = std::jthread([&done] {
        std::this_thread::sleep_for(on_its_way);
        done.watch->let_go();
      });
    }
    act({.faults = done.faults,
         .seen = seen,
         .words =
             seen ? was_seen(done.when, *seen) : never_came(done, "within " + milliseconds_text(done.when.within))});
    if (early.joinable()) early.join();
    done.watch->let_go();
  }
}

void WaitingFaults::give_up(const std::function<void(const End&)>& act) {
  for (const Waiting& one : waiting_) {
    act({.faults = one.faults, .seen = std::nullopt, .words = never_came(one, "before the load ended")});
  }
  waiting_.clear();
}

WaitingFaults::Clock::time_point WaitingFaults::next_look() const {
  if (waiting_.empty()) return Clock::time_point::max();
  Clock::time_point next = Clock::now() + look_interval;
  for (const Waiting& one : waiting_) next = std::min(next, one.strike_at.value_or(next));
  return next;
}

std::string WaitingFaults::never_came(const Waiting& one, const std::string& when) {
  std::string words = fmt::format("the event ({}) did not occur {}", nemesis::to_string(one.when), when);
  const std::size_t passed = one.watch->passed();
  if (passed > 0) words += fmt::format("; {} of {} events in the sequence occurred", passed, one.when.events.size());
  return words;
}

}  // namespace ordeal::harness
