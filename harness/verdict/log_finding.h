// Did a node write a log line that raises an alarm? Reads the logs in the run directory. Any thread.

#pragma once

#include <vector>

#include "harness/record/directory/run_directory.h"
#include "harness/record/logs/timed_log.h"
#include "harness/spec/target/target.h"
#include "harness/verdict/violation.h"

namespace ordeal::harness {

// Appends a violation for each alarm, and returns the finding that holds if none of them stands.
checker::Finding check_logs(const Target& target, const RunDirectory& folder, const LogTiming& timing,
                            std::vector<Violation>& violations);

}  // namespace ordeal::harness
