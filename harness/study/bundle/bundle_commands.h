// Lists what a bundle executes, so that its recipient can review it. Executes nothing. One thread.

#pragma once

#include <string>
#include <vector>

#include "harness/record/directory/run_directory.h"

namespace ordeal::harness {

// One line for each command, list of arguments, environment variable and generated file of the target and the
// scenarios, such as "setup.command: sh init.sh". The lines are not escaped for a terminal. Throws ConfigError.
std::vector<std::string> bundle_commands(const RunDirectory& unpacked);

}  // namespace ordeal::harness
