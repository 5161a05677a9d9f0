// Draws a scenario from a seed, to find bugs that nobody has thought of. Pure; any thread.
//
// A scenario is a row of episodes on one cluster. Each is a short program in which it is drawn who hears the leader
// while clients write, what happens to it, with which nodes the others go on, and which come back when:
//
//   cut: {as: c1, between: [L1, F1], and: [F2, F3, F4]}    some hear the leader, some do not
//   send: {as: w1, at: L1, write: 1}                       clients do not wait for the answer
//   kill: [L1]                                             or it is stopped, loses its power, stays alone, ...
//   await: {leader: L2, not: [L1, F1], followers: [...]}   a connected majority always goes on
//   invoke: {at: L2, read: linearizable, ...}
//   heal: c1                                               or the cut lasts a while longer
//
// A bug needs one episode together with the right settings, and independent draws would seldom bring these together. So
// the seed picks a theme: an episode that comes several times, among others, with the settings that suit it. Times are
// multiples of the target's election timeout.
//
// No particular answers are demanded, except that a write succeeds and the followers catch up when all has healed.
// Whatever they are, the history is judged.

#pragma once

#include <cstdint>
#include <string>

#include "harness/config/target.h"

namespace ordeal::harness {

// Returns the text of a file random.yaml, so that a failing scenario can be read, shortened and kept. It uses only what
// the target's file supports.
std::string draw_scenario(std::uint64_t seed, const Target& target);

}  // namespace ordeal::harness
