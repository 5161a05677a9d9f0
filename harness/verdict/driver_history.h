// Checks the history that a run's test commands wrote, as `ordeal check FILE` does, and places it beside the faults.
// One thread at a time.

#pragma once

#include "checker/linearizable.h"
#include "checker/pipeline/check.h"
#include "harness/record/directory/run_directory.h"
#include "harness/record/events/history_digest.h"
#include "harness/verdict/command_check.h"

namespace ordeal::harness {

// Adds the operations to `digest`, and writes them to run.operations(). `results` must have the times of the run. A
// history that is missing or malformed gives the verdict `unknown`. `last_success` is the latest time at which a
// successful operation may have completed.
checker::CheckResult check_driver_history(const DriverHistorySpec& spec, const RunDirectory& run,
                                          const CommandCheck& commands, const Results& results,
                                          const checker::LinearizableOptions& limits, HistoryDigest& digest,
                                          std::optional<std::chrono::nanoseconds>& last_success);

}  // namespace ordeal::harness
