// Shrinks a failed deterministic run to a scenario that fails every time with its seed. One run decides each candidate.
// Main thread only, because it starts child processes.
//
// Any change to a script changes the timing of all that follows. So a step may stay that the bug does not need, but
// that the seed does. The result is minimal in this sense: with the same seed, it does not fail without any one step.

#pragma once

#include "harness/study/shrink/minimize.h"
#include "harness/study/shrink/shrink_run.h"

namespace ordeal::harness {

// `run` comes from read_simulated_run(). nullopt: no scenario failed, which has then been reported.
std::optional<Shrunk> shrink_exactly(const RunDirectory& directory, const RecordedRun& run, const Leads& leads,
                                     const ShrinkOptions& options);

}  // namespace ordeal::harness
