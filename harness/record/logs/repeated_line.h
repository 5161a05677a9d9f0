// Finds what each node kept logging during an outage. Needs only the run directory. Any thread.

#pragma once

#include <filesystem>
#include <vector>

#include "harness/record/logs/timed_log.h"
#include "harness/record/results/results.h"

namespace ordeal::harness {

// Lines are equal if their log_template() is. A node that repeated no line at least three times is left out. The order
// is that of Outage::logged.
std::vector<RepeatedLogLine> repeated_log_lines(const std::filesystem::path& run_directory, const Outage& outage,
                                                const LogTiming& timing);

}  // namespace ordeal::harness
