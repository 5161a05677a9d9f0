// Finds the files that identify a build whose binary is only an interpreter. Any thread.

#pragma once

#include <filesystem>
#include <vector>

#include "harness/spec/target/target.h"

namespace ordeal::harness {

// The target's `build`; or the script, jar, module or class path in an interpreter's command; or else the binary. A
// directory stands for its files in sorted order. Never empty. Throws ConfigError if `build` has no file.
std::vector<std::filesystem::path> build_files(const Target& target, const std::filesystem::path& binary);

}  // namespace ordeal::harness
