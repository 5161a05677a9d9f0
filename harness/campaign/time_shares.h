// Two rules that divide a campaign's time between kinds of runs. Pure; one thread.

#pragma once

#include <algorithm>
#include <chrono>
#include <utility>
#include <vector>

#include "harness/campaign/run_profile.h"

namespace ordeal::harness {

// Long and heavy runs each get a quarter of the slots, and long runs a quarter of the time.
struct LargeRunShare {
  static constexpr int one_in = 4;

  bool admits(const RunProfile& next, const std::vector<RunProfile>& running, std::chrono::nanoseconds left) const {
    const auto is_crowded = [&](bool RunProfile::* kind) {
      const auto alike = std::ranges::count(running, true, kind);
      return next.*kind && alike > 0 && (alike + 1) * one_in > std::ssize(running) + 1;
    };
    const std::chrono::nanoseconds total = long_time + next.length;
    const bool is_untimely = next.is_long && (total * one_in > total + short_time || next.length > left);
    return !is_crowded(&RunProfile::is_long) && !is_crowded(&RunProfile::is_heavy) && !is_untimely;
  }

  std::chrono::nanoseconds long_time{0}, short_time{0};  // of the finished runs
};

// Simulations get half of the time of the CPUs or jobs, so the cheaper mode gets more runs. All runs of a round, which
// differ only in their build, have the same mode.
struct SimulationShare {
  void pass(std::chrono::nanoseconds time, int capacity) { credit += time * capacity / 2 - time * running; }
  bool includes(std::uint64_t round) {
    if (std::exchange(last_round, round) != round) includes_last_round = credit.count() > 0;
    return includes_last_round;
  }

  std::int64_t running = 0;            // simulations, at the last start of a run
  std::chrono::nanoseconds credit{0};  // their share so far, less what they have used
  std::uint64_t last_round = 0;        // the number of its first run
  bool includes_last_round = false;
};

}  // namespace ordeal::harness
