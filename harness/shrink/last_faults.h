// The plan with which shrinking begins: the last faults that a run saw before it failed. Pure; any thread.
//
//   recorded    42 faults in 18.1 s, then a stale read
//   plan        the last 3 of them, the first one after 1 s, and the load ends 5 s after the failure would come
//
// Most failures need no more than that, and such a plan takes a third of the time. When it does not fail, ask for more.
//
// If a bug needs a fault in a short window, the same faults at the same times seldom hit it. So they come again and
// again, in any order, and the first failure ends the run:
//
//   again       kill leader, about every 800 ms for 20 s

#pragma once

#include <cstddef>
#include <cstdint>

#include "harness/campaign/recorded_run.h"

namespace ordeal::harness {

// How the plan names the victims of the recorded faults. Most failures depend on who leads, which a plan can say but a
// recorded node's name cannot; some on the very nodes.
enum class Whom : std::uint8_t { as_drawn, as_struck };

std::size_t faults_until_failure(const RecordedRun& run);

// `run` has results and a schedule. `most` faults; all of them keep the times at which they struck.
Plan plan_of_last_faults(const RecordedRun& run, std::size_t most, Whom whom);

// The faults of such a plan without their times, as close to each other as they were.
Plan again_and_again(Plan plan);

}  // namespace ordeal::harness
