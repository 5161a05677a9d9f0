// How a node's clock differs from the real one. Pure; any thread.

#pragma once

#include <cstdint>
#include <vector>

#include "nemesis/plan/fault.h"

namespace ordeal::nemesis {

// shown = real + offset + (real - since) * slope, plus the strobe in every second period; all in nanoseconds. The
// routine that runs inside the node (clock_routine.cc) reads these fields from memory, so their layout matters.
struct ClockSkew {
  std::int64_t since = 0;   // the real time from which slope and strobe count
  std::int64_t offset = 0;  // the difference at `since` and before
  std::int64_t slope = 0;   // how much faster it runs, in units of slope_one
  std::int64_t strobe = 0;  // added in every second period, counted from `since`
  std::int64_t period = 0;  // 0: there is no strobe
  bool operator==(const ClockSkew&) const = default;

  // Runs at twice the speed; the negative value makes the clock stand still.
  static constexpr std::int64_t slope_one = std::int64_t{1} << 32;

  // What must be added to the real time. Always inlined, since the routine in the node cannot call functions.
  [[gnu::always_inline]] constexpr std::int64_t at(std::int64_t real) const {
    const std::int64_t passed = real - since;
    if (passed < 0) return offset;
    const std::int64_t gained = static_cast<std::int64_t>((static_cast<Wide>(passed) * slope) >> 32);
    const bool strobed = period > 0 && (passed / period) % 2 == 1;
    return offset + gained + (strobed ? strobe : 0);
  }

 private:
  __extension__ using Wide = __int128;
};

// A node's two clocks. The monotonic one also stands for the others that count from some starting point:
// CLOCK_MONOTONIC, _RAW, _COARSE and CLOCK_BOOTTIME. The wall clock stands for CLOCK_REALTIME, _COARSE, CLOCK_TAI,
// gettimeofday and time.
struct ClockSetting {
  ClockSkew wall;
  ClockSkew monotonic;
  bool operator==(const ClockSetting&) const = default;
};

// The real time on both clocks.
struct RealTime {
  std::int64_t wall = 0;
  std::int64_t monotonic = 0;
};

// An active fault, and when it began.
struct LastingChange {
  ClockChange change;
  RealTime since;
};

// What a node's clocks must show from `now` on, while the faults in `lasting` are active. The wall clock shows the sum
// of all faults, so it is right again after the last one; if there are two strobes, the later one counts. The monotonic
// clock goes on from what it shows under `before`, and its rate is never negative. `begun` is the fault of `lasting`
// that begins now, whose jump the monotonic clock still has to make; nullptr: none begins.
ClockSetting setting_under(const std::vector<LastingChange>& lasting, const ClockSetting& before,
                           const ClockChange* begun, RealTime now);

}  // namespace ordeal::nemesis
