// Generates a script from a seed, to find bugs that nobody has thought of. Pure; any thread.
//
// A workload runs in the background while one cluster goes through a sequence of episodes. A grammar composes them:
//
//   episode       prepare (degrade? activity interruption?)+ oracle+
//   prepare       join? re-election? (all nodes are level | some are behind | a deposed leader's log has diverged)
//   activity      replication | election | catch-up | snapshot transfer | membership change | restart | ...
//   interruption  any failure, of any nodes, at the k-th packet, byte, sync, log line or acknowledgement
//   oracle        a bare majority serves | all nodes catch up | a chosen node leads | a restart changes nothing
//
// After an interruption, the next activity is usually the recovery from it. For example:
//
//   pause: {as: f1, nodes: F}                                                prepare: F falls behind
//   bulk: {at: L, write: 90, bytes: 64KiB}
//   kill: {as: f2, nodes: F, when: {received-bytes: 3000000, at: F}}         interrupts the snapshot transfer,
//   heal: f1                                                                 which starts here
//   power-failure: {as: f3, nodes: [L, F], when: {fsync: 2, at: F}}          interrupts the restart,
//   heal: f2                                                                 which starts here
//   cut: {as: c4, between: L, and: [F, G]}                                   oracle: F and G must serve without L
//
// Only the oracles expect anything of the cluster. The checkers decide everything else.

#pragma once

#include <cstdint>

#include "harness/spec/script/script.h"
#include "harness/spec/target/capabilities.h"

namespace ordeal::harness::generate {

// The script is well formed, and uses only what the target supports. Consecutive seeds focus on each activity in turn.
// An odd seed repeats a theme instead: a fixed sequence for a race that the grammar composes too rarely.
script::Script random_script(std::uint64_t seed, const Capabilities& capabilities);
// Only the themes, in turn. They are much cheaper than the grammar. A target that supports none gets random_script().
script::Script theme_script(std::uint64_t seed, const Capabilities& capabilities);
// Storms (episodes/storm.cc), with the settings for each activity in turn.
script::Script storm_script(std::uint64_t seed, const Capabilities& capabilities);
// Many crashes in the nodes' work on their files (episodes/storage.cc). A target that cannot restart gets a storm.
script::Script storage_script(std::uint64_t seed, const Capabilities& capabilities);
// What operators do, one task after the other (episodes/operations.cc). A target that declares none gets a storm.
script::Script operations_script(std::uint64_t seed, const Capabilities& capabilities);

// Removes the requests where ordeal sends none. The test commands get a moment wherever a response was awaited.
script::Script for_load_of(const Capabilities& capabilities, script::Script generated);

}  // namespace ordeal::harness::generate
