// Draws which fault a schedule injects next, from shuffle bags. Pure; one thread at a time.
//
// Every entry of the plan's list is used once before any is repeated, and so is each target or kind within an entry.
// The same one never comes twice in a row when a bag is refilled. Independent draws would now and then leave out a kind
// for a whole run. An entry that is listed twice comes twice as often.
//
//   [partition [halves, bridge], kill [leader]]  ->  kill leader, partition bridge, partition halves, kill leader, ...

#pragma once

#include <cassert>
#include <chrono>
#include <cstddef>
#include <optional>
#include <vector>

#include "nemesis/plan/draw.h"
#include "nemesis/plan/schedule.h"

namespace ordeal::nemesis {

// Draws the numbers below `size`, each once before any is repeated.
class Bag {
 public:
  explicit Bag(std::size_t size) : size_(size) { assert(size > 0); }
  std::size_t next(Draw& draw);

 private:
  void refill(Draw& draw);

  std::size_t size_;
  std::size_t last_ = static_cast<std::size_t>(-1);
  std::vector<std::size_t> left_;
};

// Draws an amount for each setting for which the entry has a range.
void draw_amounts(const FaultSpec& entry, Fault& fault, Draw& draw);

class FaultBags {
 public:
  struct Drawn {
    const FaultSpec* entry;
    Fault fault;  // including its amounts
  };

  explicit FaultBags(const std::vector<FaultSpec>& specs);  // `specs` must outlive it
  // `at_leader`: if the entry can strike the leader, chooses one of the faults that do.
  Drawn next(Draw& draw, bool at_leader = false);

 private:
  const std::vector<FaultSpec>& specs_;
  std::vector<std::vector<Fault>> choices_;
  std::vector<std::vector<Fault>> at_leader_;  // for each entry: its faults that strike the leader
  Bag bag_;
  std::vector<Bag> bags_;
};

// Draws how long a fault that begins at `at` lasts, and shortens it so that it heals within `duration`. nullopt: it
// would be shorter than its minimum. The first fault of a schedule begins earlier instead.
std::optional<ScheduledFault> place(const FaultBags::Drawn& drawn, const DurationRange& usual_lasting,
                                    std::chrono::nanoseconds at, bool is_first, std::chrono::nanoseconds duration,
                                    Draw& draw);

// When it heals if the event that it waits for comes at the last moment.
std::chrono::nanoseconds latest_end(const ScheduledFault& fault);

// Appends the fault. If its entry has `repeat`, appends several shorter faults instead, one after the other, within the
// time that the single one would have lasted. They share one draw, so they strike the same node as long as all run.
void add_fault(const ScheduledFault& fault, const FaultSpec& entry, Draw& draw, Schedule& schedule);

}  // namespace ordeal::nemesis
