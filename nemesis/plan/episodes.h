// Draws faults that come in episodes (see Episodes in schedule.h). Pure; any thread.
//
//   partition halves  |--------------|
//   kill leader            |------|                                     the next episode
//   power-failure one                |----|   calm ............... |--------- ...
//
// Each fault begins in one of three ways, which are equally likely: together with the previous one; some time after it;
// or as its relay, just before it heals, so that the cluster gets no rest in between. In half of the episodes all
// faults share one random draw, so that faults which strike "one" node all strike the same. In half of those, every
// fault strikes the leader if it can: the leader is stopped while it is cut off, and goes on without hearing that
// another node leads. Faults that wait for the same event begin to wait together, and so strike together.

#pragma once

#include <chrono>

#include "nemesis/plan/draw.h"
#include "nemesis/plan/schedule.h"

namespace ordeal::nemesis {

// The result is neither sorted nor numbered. `spec` must have episodes and faults, and the duration must be longer than
// zero. There is always at least one fault, and all are healed within the duration.
Schedule draw_episodes(const NemesisSpec& spec, std::chrono::nanoseconds duration, Draw& draw);

}  // namespace ordeal::nemesis
