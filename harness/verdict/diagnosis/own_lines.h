// Finds the log lines that belong to a failure, which are all that the `log` of a known failure can match. Any thread.
//
// They are those of its node, or else of all nodes, from two seconds before it began until it was proven. A node's
// earlier lives never count, since a restart clears its memory:
//
//   n1   "no snapshot for peer"   panic   |   start   "the log is corrupt"   panic
//        '------ first crash -------'                 '------ second crash -----'

#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "harness/record/events/fault_spans.h"
#include "harness/record/logs/timed_log.h"
#include "harness/record/results/run_failure.h"
#include "harness/verdict/violation.h"

namespace ordeal::harness {

// Without the lines of the harness. A violation that has no time lasts from the last fault to the end of the run.
std::vector<std::string> own_lines_of(const Violation& violation, const std::filesystem::path& run,
                                      const LogTiming& timing, const std::vector<FaultSpan>& faults);

// Sets `is_known`, `logged` and `nearby`.
void match_known(const std::vector<KnownPattern>& known, const std::vector<std::string>& own_lines,
                 RunFailure& failure);

}  // namespace ordeal::harness
