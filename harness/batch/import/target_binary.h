// The program that a run starts as its nodes. Any thread.

#pragma once

#include <filesystem>
#include <string>

#include "harness/spec/target/target.h"

namespace ordeal::harness {

// The target's program, or the one that --binary names instead (empty: none). Throws ConfigError; also if the target's
// program is older than the target's file requires.
std::filesystem::path target_binary(const std::string& instead, const Target& target);

}  // namespace ordeal::harness
