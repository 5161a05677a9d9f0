// Finds the files that identify a build whose binary is only an interpreter. Any thread.

#pragma once

#include <filesystem>
#include <vector>

#include "harness/spec/target/target.h"

namespace ordeal::harness {

// The target's `build`; or the script, jar, module or class path in an interpreter's command; or else the binary. A
// directory stands for its files in sorted order. Never empty. Throws ConfigError if `build` has no file.
std::vector<std::filesystem::path> build_files(const Target& target, const std::filesystem::path& binary);

// True if the build would be identified only by a program that starts the server's code, such as `erl`. Changes of that
// code would then go unnoticed.
bool is_only_launcher(const Target& target, const std::filesystem::path& binary);

}  // namespace ordeal::harness
