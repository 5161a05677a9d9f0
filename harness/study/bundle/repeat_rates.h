// The measurements of how often the failure of a run repeats. Any thread.

#pragma once

#include <string>
#include <vector>

#include "harness/record/directory/run_directory.h"
#include "harness/record/results/rate.h"

namespace ordeal::harness {

struct RepeatRate {
  std::string what;  // "Replays of the recorded run"
  Rate rate;
};

// Adds to the totals in replays.json. Throws std::system_error.
void add_replays(const RunDirectory& folder, bool retargeted, const Rate& rate);

// From the shrunk files, replays.json and experiments.json. Ignores damaged files.
std::vector<RepeatRate> repeat_rates(const RunDirectory& folder);

}  // namespace ordeal::harness
