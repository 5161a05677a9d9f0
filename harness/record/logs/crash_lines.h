// Searches the logs of a run for the causes of its crashes. The last lines that the history records may hold only the
// end of a long crash dump. Any thread.

#pragma once

#include <filesystem>
#include <vector>

#include "harness/record/logs/timed_log.h"
#include "harness/record/results/results.h"

namespace ordeal::harness {

// Replaces the last lines of an unexpected exit with the excerpt of its crash report, if they miss its cause or stack.
// Examines up to 5,000 lines before each of the first 20 unexpected exits of a node.
std::vector<NodeExit> with_crash_lines(std::vector<NodeExit> exits, const std::filesystem::path& run_directory);

// The first crash at the node of a role with `on-exit: restart`, whose supervisor saw only an exit status.
std::optional<NodeExit> crash_of_restarted_role(const std::filesystem::path& node_directory, const LogTiming& timing);

}  // namespace ordeal::harness
