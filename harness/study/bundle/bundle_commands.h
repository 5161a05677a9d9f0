// Lists what a bundle executes, and asks its recipient whether it may. Executes nothing. One thread.

#pragma once

#include <string>
#include <vector>

#include "harness/record/directory/run_directory.h"

namespace ordeal::harness {

// One line for each command, list of arguments, environment variable and generated file of the target and the
// scenarios, such as "setup.command: sh init.sh". The lines are not escaped for a terminal. Throws ConfigError.
std::vector<std::string> bundle_commands(const RunDirectory& unpacked);

inline constexpr const char* trust_variable = "ORDEAL_TRUST_BUNDLE";  // 1: the user has consented

// For a bundle, prints those lines, and throws ConfigError unless the user consents. It does not ask if the bundle only
// starts raftd as the shipped target does.
void require_consent(const RunDirectory& run);

}  // namespace ordeal::harness
