#include "nemesis/plan/episodes.h"

#include <algorithm>
#include <cassert>

#include "nemesis/plan/fault_bags.h"

namespace ordeal::nemesis {
namespace {

using std::chrono::nanoseconds;

// How much the faults of a relay overlap. An injector needs some milliseconds, and a heartbeat between two partitions
// would defeat their purpose.
constexpr std::chrono::milliseconds overlap{20};

nanoseconds begin_of_next(const ScheduledFault& last, const Episodes& episodes, Draw& draw) {
  switch (draw.below(3)) {
    case 0:
      return last.at;
    case 1:
      return last.at + draw.between(episodes.apart.least, episodes.apart.most);
    default:
      return last.at + std::max(last.lasting - overlap, last.lasting / 2);
  }
}

}  // namespace

Schedule draw_episodes(const NemesisSpec& spec, nanoseconds duration, Draw& draw) {
  assert(spec.episodes && !spec.faults.empty() && duration > nanoseconds(0));
  const Episodes& episodes = *spec.episodes;
  Schedule schedule;
  FaultBags faults(spec.faults);
  nanoseconds end = draw.between(nanoseconds(0), std::min(episodes.calm.most, duration / 10));
  while (end < duration) {
    const int count = draw.between(episodes.faults.least, episodes.faults.most);
    const std::optional<std::uint64_t> shared = draw.heads() ? std::optional(draw.next_seed()) : std::nullopt;
    const bool at_leader = shared && draw.heads();
    nanoseconds at = end;
    Schedule waiting;  // for events, in this episode
    for (int i = 0; i < count; ++i) {
      const FaultBags::Drawn drawn = faults.next(draw, at_leader);
      std::optional<ScheduledFault> one = place(drawn, spec.lasting, at, schedule.empty(), duration, draw);
      if (!one) return schedule;
      if (shared) one->draw = *shared;
      if (one->when) {
        waiting.push_back(*one);
        one->at = std::min(one->at, std::ranges::find(waiting, one->when, &ScheduledFault::when)->at);
      }
      add_fault(*one, *drawn.entry, draw, schedule);
      end = std::max(end, latest_end(*one));
      at = begin_of_next(*one, episodes, draw);
    }
    end += draw.between(episodes.calm.least, episodes.calm.most);
  }
  return schedule;
}

}  // namespace ordeal::nemesis
