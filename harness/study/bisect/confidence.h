// How many replays a commit must pass to count as good. Pure; any thread.
//
// Assumes that every bad commit fails as often as the measured one. That rate is uncertain too, so the chances are
// averaged over all rates that fit the measurement (a beta distribution from a uniform prior).

#pragma once

#include "harness/record/results/rate.h"

namespace ordeal::harness {

// The chance that a bad commit passes this many replays in a row.
double miss_chance(const Rate& measured, int replays);

// The fewest replays, up to `most`, whose miss_chance() is at most `risk`.
int replays_needed(const Rate& measured, double risk, int most);

}  // namespace ordeal::harness
