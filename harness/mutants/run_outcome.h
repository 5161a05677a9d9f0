// What an `ordeal run` or `ordeal campaign` says, after its end, about the program that it tested. Any thread.

#pragma once

#include <filesystem>

#include "harness/mutants/score.h"

namespace ordeal::harness {

struct EndedRun {
  std::filesystem::path store;   // the store of this run alone: store/latest is the run folder
  std::filesystem::path output;  // what the run printed
  int wait_status = 0;
};

// Reads results.json. If there is none because the nodes never became ready, the program is broken; any later failure
// is the harness's own. Throws ConfigError if the run refused its plan, and std::runtime_error if the machine refused
// the sandbox, because then no run can tell anything.
RunOutcome outcome_of(const EndedRun& run);

// `length` is the duration of the campaign with clusters and checks, because that is how long a user waits. Throws what
// outcome_of(EndedRun) throws.
RunOutcome outcome_of_search(const EndedRun& campaign, Seconds length);

}  // namespace ordeal::harness
