// What the programs of a node read of its clocks. Plain values; any thread.

#pragma once

#include "nemesis/inject/clock/clock_page.h"

namespace ordeal::nemesis {

struct ClockReport {
  int controlled = 0;  // processes whose clocks can be set
  int beyond = 0;      // processes that are not affected, since they have executed another program
  ClockSeen wall;
  ClockSeen monotonic;
};

// The sum of both; `last` is taken from the second if that has any reads.
ClockSeen operator+(const ClockSeen& one, const ClockSeen& other);

}  // namespace ordeal::nemesis
