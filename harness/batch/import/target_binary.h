// The program that a run starts as its nodes. Any thread.

#pragma once

#include <filesystem>
#include <string>

#include "harness/spec/target/target.h"

namespace ordeal::harness {

// The target's program, or the one that --binary names instead (empty: none). Throws ConfigError; also if the program
// is older than the target's file requires, unless a stored test names it, which must remain repeatable.
std::filesystem::path target_binary(const std::string& instead, const Target& target, bool is_stored = false);

}  // namespace ordeal::harness
