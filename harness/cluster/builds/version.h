// Finds out which build of the target is installed, and whether it is new enough. Any thread, but for an image
// outside of a sandbox, the process must have a single thread.

#pragma once

#include <filesystem>
#include <string_view>

#include "harness/record/results/results.h"
#include "harness/spec/target/target.h"

namespace ordeal::harness {

// Compares part by part: 3.4 < 3.4.1 < 3.10. Anything after a part's digits is ignored: 1-rc2 is 1. Pure.
bool is_older(std::string_view version, std::string_view than);

// Asks in the way that the target's `version` describes, outside of any sandbox. Throws ConfigError if the installed
// version is too old or unknown. Does nothing if the target demands no version.
void require_version(const Target& target, const std::filesystem::path& binary);

std::string version_of(const Target& target, const std::filesystem::path& binary);  // empty: unknown

// Describes the program as it is installed now.
Build build_of(const Target& target, const std::filesystem::path& binary);

}  // namespace ordeal::harness
