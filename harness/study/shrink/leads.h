// Reads what a failed run already shows about the steps that matter, from its history, its witness and its experiments.
// Executes nothing. Any thread.

#pragma once

#include <set>
#include <string>

#include "harness/record/directory/recorded_run.h"
#include "harness/study/shrink/minimize.h"

namespace ordeal::harness {

Leads leads_in(const RunDirectory& directory, const RecordedRun& run);  // `run` has failed

// A failure counts even if some faults had no effect, but a pass does not.
struct FaultEffects {
  std::set<std::string> kinds{};  // that took effect
  bool suffice = true;            // for a pass
};
FaultEffects fault_effects_in(const RunDirectory& directory, const Plan& settings);

}  // namespace ordeal::harness
