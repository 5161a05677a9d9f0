// The smallest known test for the failure of a run. Any thread.

#pragma once

#include <string>

#include "harness/batch/import/recorded_run.h"

namespace ordeal::harness {

// Begins a shrunk scenario that was made for one simulated seed, and says little about real time.
inline constexpr const char* exactly_shrunk_mark = "# Fails with --deterministic";

struct Reproducer {
  RecordedRun run{};     // its results and build are always those of the recorded run
  std::string shrunk{};  // the name of the file that `run` executes; empty: it is the recorded run
};

// Prefers the shrunk plan to the shrunk scenario, because its failure rate rests on more runs. Throws ConfigError.
Reproducer reproducer_of(const RunFolder& folder, bool use_shrunk = true);

// Makes the faults of a plan choose their nodes again.
void retarget(RecordedRun& run);

}  // namespace ordeal::harness
