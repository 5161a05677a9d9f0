#include "harness/record/events/machine_strain.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>

#include "harness/text/quantities.h"

namespace ordeal::harness {
namespace {

using std::chrono::nanoseconds;
using namespace std::chrono_literals;

// A heartbeat takes several turns on a processor, and fast targets start elections after some tens of milliseconds.
constexpr nanoseconds bearable_wait = 5ms;
constexpr nanoseconds bearable_lateness = 200ms;
// Each of the two by itself counts only if it is much worse: a few turns may be late by chance, and so may a timer.
constexpr nanoseconds certain_wait = 50ms, suspicious_lateness = 50ms;
constexpr nanoseconds bearable_queueing = 800ms;  // such a thread works at a fifth of its speed
constexpr nanoseconds bearable_sync = 250ms;      // an election needs several, one after the other
constexpr std::uint64_t least_turns = 10;         // fewer prove nothing

bool turns_come_late(const Strain& strain) {
  return (strain.wait > bearable_wait && strain.late > suspicious_lateness) || strain.wait > certain_wait ||
         strain.late > bearable_lateness;
}

Strain strain_of_side(const ProcessorShares& before, const ProcessorShares& after, bool of_harness) {
  nanoseconds waited{0}, queued{0};
  std::uint64_t turns = 0;
  for (const auto& [thread, now] : after) {
    const auto then = before.find(thread);
    if (now.of_harness != of_harness || then == before.end() || now.turns < then->second.turns) continue;
    waited += std::max(now.waited - then->second.waited, nanoseconds(0));
    queued = std::max(queued, now.waited - then->second.waited);
    turns += now.turns - then->second.turns;
  }
  // A thread that is still waiting has had no turn yet.
  if (turns < least_turns && waited < 1s) return {.queued = queued};
  return {.wait = waited / static_cast<std::int64_t>(std::max<std::uint64_t>(turns, 1)), .queued = queued};
}

}  // namespace

Strain strain_between(const ProcessorShares& before, const ProcessorShares& after, nanoseconds late) {
  const Strain nodes = strain_of_side(before, after, /*of_harness=*/false);
  const Strain harness = strain_of_side(before, after, /*of_harness=*/true);
  return {.wait = std::max(nodes.wait, harness.wait), .late = late, .queued = nodes.queued};
}

bool is_too_much(const Strain& strain) {
  return turns_come_late(strain) || strain.queued > bearable_queueing || strain.sync > bearable_sync;
}

int bearable_nodes(int nodes, const Strain& strain) {
  const double excess =
      std::max(static_cast<double>(strain.wait.count()) / static_cast<double>(bearable_wait.count()),
               static_cast<double>(strain.late.count()) / static_cast<double>(bearable_lateness.count()));
  // With more nodes, each waits for more others and has more to do for them. So the load grows with the square.
  return std::max(1, static_cast<int>(nodes / std::sqrt(std::max(excess, 1.0))));
}

std::string words_of(const Strain& strain, int nodes) {
  if (!turns_come_late(strain) && strain.sync > bearable_sync) {
    return fmt::format("the machine was overloaded: an fsync took {}; use --store on a less busy disk",
                       duration_text(strain.sync));
  }
  if (!turns_come_late(strain)) {
    return fmt::format("the machine was overloaded: a node spent {} of one second waiting for a CPU",
                       duration_text(std::min<nanoseconds>(strain.queued, 1s)));
  }
  return fmt::format(
      "the machine was overloaded: threads waited {} for a CPU on average, and ordeal's timers fired up to {} late; at "
      "its current load it can sustain about {} of the {} nodes",
      duration_text(strain.wait), duration_text(strain.late), bearable_nodes(nodes, strain), nodes);
}

}  // namespace ordeal::harness
