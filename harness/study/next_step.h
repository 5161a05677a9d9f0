// Chooses the command that usually follows a run. Only reads the run directory; any thread.

#pragma once

#include <string>

#include "harness/record/directory/run_directory.h"
#include "harness/run/process/program.h"

namespace ordeal::harness {

// An empty `binary` means the target's own. A run's copy of a target is replaced by its original.
CommandArguments search_command(const std::string& target, const std::string& binary);
CommandArguments target_check_command(const std::string& target, const std::string& binary);

// A failure is shrunk and then bundled, an inconclusive run is repeated, and a pass leads to a search.
CommandArguments step_after(const RunDirectory& run);

}  // namespace ordeal::harness
