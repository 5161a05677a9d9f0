// How a schedule is drawn
//
// When: the gaps between injections are distributed uniformly between half and one and a half of the interval.
// Exponential gaps, as between independent arrivals, would leave some one-minute runs with hardly any fault, but a run
// should be exercised whatever its seed. The first gap is drawn around the interval or a tenth of the duration,
// whichever is shorter. If `at_once` faults are active, the next one waits until one of them has healed and a tenth of
// an interval has passed, so that the cluster also gets some time without faults.
//
// What: from shuffle bags (fault_bags.h).
//
//   faults [partition [halves, bridge], kill [leader]], interval 10s, lasting 5s, duration 60s may become
//     7.1s kill leader, 15.4s partition bridge, 27.0s partition halves, 35.9s kill leader, ...
//
// A kill that repeats (fault_bags.h) counts as one fault.
//
// If a fault waits for an event, its place in the schedule lasts from the start of the wait to the end of the fault, as
// if the event came at the last moment. If the event comes sooner, or never, the rest of that time stays quiet. So the
// schedule does not depend on the run.
//
// A fault for which the plan gives a time comes once at that time, whatever else is active.
//
// The last faults are shortened so that they heal in time. One that would be shorter than its minimum is not injected.

#include "nemesis/plan/schedule.h"

#include <algorithm>
#include <cassert>

#include "nemesis/plan/draw.h"
#include "nemesis/plan/episodes.h"
#include "nemesis/plan/fault_bags.h"

namespace ordeal::nemesis {
namespace {

using std::chrono::nanoseconds;

// When the active faults will heal.
class Active {
 public:
  // The earliest time, not before `at`, at which fewer than `at_once` faults are active. A fault counts as active
  // until `rest` after it has healed.
  nanoseconds free_at(nanoseconds at, int at_once, nanoseconds rest) {
    std::erase_if(heals_, [&](nanoseconds heal) { return heal + rest <= at; });
    if (heals_.size() < static_cast<std::size_t>(at_once)) return at;
    const auto earliest = std::min_element(heals_.begin(), heals_.end());
    const nanoseconds free = *earliest + rest;
    heals_.erase(earliest);
    return free;
  }
  void add(nanoseconds heals_at) { heals_.push_back(heals_at); }

 private:
  std::vector<nanoseconds> heals_;
};

Schedule draw_one_by_one(const NemesisSpec& spec, nanoseconds duration, Draw& draw) {
  Schedule schedule;
  FaultBags faults(spec.faults);
  Active active;
  const nanoseconds around = std::min(spec.interval, duration / 10);
  nanoseconds at = draw.between(around / 2, around + around / 2);
  while (at < duration) {
    const FaultBags::Drawn drawn = faults.next(draw);
    at = active.free_at(at, spec.at_once, spec.interval / 10);
    const std::optional<ScheduledFault> one = place(drawn, spec.lasting, at, schedule.empty(), duration, draw);
    if (!one) break;
    active.add(latest_end(*one));
    add_fault(*one, *drawn.entry, draw, schedule);
    at = one->at + draw.between(spec.interval / 2, spec.interval + spec.interval / 2);
  }
  return schedule;
}

// The faults for which the plan gives a time. Their draws are separate, so that the others do not change.
Schedule faults_with_times(const NemesisSpec& spec, nanoseconds duration, std::uint64_t seed) {
  Schedule schedule;
  Draw draw(~seed);
  for (const FaultSpec& entry : spec.faults) {
    if (!entry.at || *entry.at >= duration) continue;
    const std::vector<Fault> choices = choices_of(entry);
    Fault fault = draw.one_of(choices);
    draw_amounts(entry, fault, draw);
    const DurationRange range = entry.lasting.value_or(spec.lasting);
    const nanoseconds lasting = std::min(draw.between(range.least, range.most), duration - *entry.at);
    const ScheduledFault one{0, *entry.at, lasting, fault, draw.next_seed(), entry.when};
    add_fault(one, entry, draw, schedule);
  }
  return schedule;
}

}  // namespace

Schedule in_order(Schedule schedule) {
  std::ranges::stable_sort(schedule, {}, &ScheduledFault::at);
  std::uint64_t id = 0;
  for (ScheduledFault& fault : schedule) fault.id = ++id;
  return schedule;
}

bool needs(const NemesisSpec& spec, Mechanism mechanism) {
  const bool watched =
      mechanism == Mechanism::disks && (waits_for(spec, EventKind::fsync) || waits_for(spec, EventKind::synced) ||
                                        waits_for(spec, EventKind::file_operation));
  const auto awaits_packet = [&](const auto& kind) {
    return is_packet_event(kind.value) && waits_for(spec, kind.value);
  };
  const bool queued = mechanism == Mechanism::packets && std::ranges::any_of(words(EventKind{}), awaits_packet);
  const auto is_needed = [mechanism](const FaultSpec& fault) {
    if (const auto* errors = std::get_if<IoErrorSpec>(&fault.what); errors != nullptr && mechanism == Mechanism::reads)
      return std::ranges::count(errors->calls, DiskCall::read) > 0;
    return std::visit([]<typename Spec>(const Spec&) { return mechanism_of<typename Spec::Fault>(); }, fault.what) ==
           mechanism;
  };
  return watched || queued || std::ranges::any_of(spec.faults, is_needed);
}

bool waits_for(const NemesisSpec& spec, EventKind kind) {
  return std::ranges::any_of(spec.faults, [&](const FaultSpec& fault) {
    return fault.when && std::ranges::count(fault.when->events, kind, &Event::kind) > 0;
  });
}

Schedule draw_schedule(const NemesisSpec& spec, nanoseconds duration, std::uint64_t seed) {
  assert(!spec.swarm && spec.at_once >= 1 && spec.interval > nanoseconds(0));
  Schedule schedule = faults_with_times(spec, duration, seed);
  NemesisSpec others = spec;
  std::erase_if(others.faults, [](const FaultSpec& entry) { return entry.at.has_value(); });
  if (!others.faults.empty() && duration > nanoseconds(0)) {
    Draw draw(seed);
    const Schedule drawn =
        others.episodes ? draw_episodes(others, duration, draw) : draw_one_by_one(others, duration, draw);
    schedule.insert(schedule.end(), drawn.begin(), drawn.end());
  }
  return in_order(std::move(schedule));
}

}  // namespace ordeal::nemesis
