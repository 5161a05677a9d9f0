// Draws a schedule of faults from a seed. Pure; any thread.

#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <vector>

#include "nemesis/plan/fault.h"

namespace ordeal::nemesis {

// One entry of a plan's `faults` list: a kind, and what it is drawn from.
struct FaultSpec {
  FaultKinds::Spec what;
  std::optional<DurationRange> lasting = std::nullopt;  // nullopt: the duration of the whole nemesis applies
  std::optional<Trigger> when = std::nullopt;           // nullopt: it does not wait for an event
  std::optional<std::chrono::nanoseconds> at = {};      // it comes once, at this time; nullopt: the times are drawn
  bool operator==(const FaultSpec&) const = default;
};

// Groups of faults that follow each other closely. Many bugs need a second fault while the first one still lasts or has
// just healed, and then time to show.
struct Episodes {
  Range<int> faults{2, 4};  // how many in each
  // From the start of one fault to the start of the next.
  DurationRange apart{std::chrono::milliseconds(1), std::chrono::seconds(1)};
  DurationRange calm{std::chrono::milliseconds(500), std::chrono::seconds(2)};  // after the last one has healed
  bool operator==(const Episodes&) const = default;
};

struct NemesisSpec {
  std::chrono::nanoseconds interval = std::chrono::seconds(5);  // mean time between injections
  DurationRange lasting{std::chrono::seconds(1), std::chrono::seconds(8)};
  int at_once = 1;                                  // the largest number of faults active at the same time
  std::optional<Episodes> episodes = std::nullopt;  // replaces the interval and `at_once`
  std::vector<FaultSpec> faults;
  bool swarm = false;  // everything above is still to be drawn (swarm.h)
  bool operator==(const NemesisSpec&) const = default;
};

// Whether any fault, or an event that one waits for, needs this mechanism.
bool needs(const NemesisSpec& spec, Mechanism mechanism);
// Whether any fault waits for such an event.
bool waits_for(const NemesisSpec& spec, EventKind kind);

// What an entry requires from the target's file.
std::vector<Demand> demands_of(const FaultSpec& spec);

// Everything that an entry may become, without the amounts that are drawn.
std::vector<Fault> choices_of(const FaultSpec& spec);

// Every injection and healing lies within [0, duration]. Of the faults whose times are drawn, never more than `at_once`
// overlap. The first one comes early enough that even a short run is exercised. The same arguments give the same
// schedule with every standard library.
Schedule draw_schedule(const NemesisSpec& spec, std::chrono::nanoseconds duration, std::uint64_t seed);

// An entry of a plan that injects exactly this fault at its time. If the fault has an aim, the entry names the nodes
// and links that were struck, as far as a plan can. `nodes` are all nodes of the cluster.
FaultSpec entry_of(const ScheduledFault& fault, const std::vector<Node>& nodes);

// Sorts by `at` and numbers the faults from 1.
Schedule in_order(Schedule schedule);

// Removes from `spec` what makes no sense with so few nodes: a minority-third of three nodes, a bridge of two. So no
// time is wasted on faults without effect. If it asks for every graph, they are listed.
NemesisSpec feasible(const NemesisSpec& spec, const std::vector<Node>& nodes);

}  // namespace ordeal::nemesis
