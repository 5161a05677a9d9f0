// Tells the faults of a plan as the steps of a scenario, which wait for events where the plan waits for times. Pure;
// any thread.
//
//   partition: {kinds: [isolate-leader],      - await: {leader: L1, followers: [F2, F3]}
//               at: 1s, lasting: 2s}          - drop: {as: f4, from: [F2, F3], to: [L1]}, and the other way
//                                             - await: {leader: L6, not: [L1], followers: [F7]}
//                                             - invoke: {at: L6, write: 2}, and a read at every node
//                                             - heal: f4
//
// The faults begin and heal in the same order. Whether the steps still fail is for a run to say: a failure that needs
// many clients at once is lost on the way.

#pragma once

#include <optional>

#include "harness/config/plan.h"
#include "harness/config/target.h"
#include "harness/shrink/fewer_steps.h"

namespace ordeal::harness {

// nullopt: the plan has no faults, another workload than registers, or a fault for which there is no step here. There
// are steps for kills, stops and pauses of whole nodes, power failures and partitions.
std::optional<WrittenSteps> plan_as_steps(const Plan& plan, const Target& target);

}  // namespace ordeal::harness
