// The scripts in which a plan is shrunk: a load, and one step for each entry of the plan's `faults`. Pure; any thread.
//
//   recorded       42 faults in 18.1 s, then a stale read
//   last_faults()  the last 3, the first of them after 1 s; the load ends 5 s after the failure is due
//   repeated()     the same 3 in any order, one about every 800 ms for 20 s
//
// Most failures need only the last faults, which take a third of the time. If a bug needs a fault within a narrow
// window, the recorded times seldom hit it again. Repetition and triggers improve the odds.

#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include "harness/record/directory/recorded_run.h"
#include "harness/spec/script/script.h"
#include "harness/spec/target/target.h"

namespace ordeal::harness {

// Most failures depend on a role, such as the leader, which another node may have in the next run. Some depend on the
// recorded nodes.
enum class FaultTargets : std::uint8_t { chosen_again, recorded };

// `run` has results and a schedule.
std::size_t faults_before_failure(const RecordedRun& run);
script::Script last_faults(const RecordedRun& run, std::size_t count, FaultTargets targets);

// Removes the times of the faults, so that to_plan() repeats them, about as densely as before.
script::Script repeated(script::Script faults);

// The same faults, each waiting for an event: one script for each kind of event that the target can show.
std::vector<script::Script> with_triggers(const script::Script& faults, const Target& target);

Plan to_plan(const script::Script& faults);

}  // namespace ordeal::harness
