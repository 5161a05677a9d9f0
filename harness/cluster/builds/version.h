// Finds out which build of the target is installed, and whether it is new enough. Any thread, but for an image
// outside of a sandbox, the process must have a single thread.

#pragma once

#include <filesystem>
#include <string_view>

#include "harness/record/results/results.h"
#include "harness/spec/target/target.h"

namespace ordeal::harness {

// A version may be given as people print it: "v2.0", "etcd Version: 3.5.1", "kv-2.1.0-rc1". Both functions are pure.
bool is_version(std::string_view printed);
// Compares number by number, and ignores the text around them: 3.4 < v3.4.1 < 3.10, and 1-rc2 is 1.
bool is_older(std::string_view version, std::string_view than);

// Asks in the way that the target's `version` describes, outside of any sandbox. Throws ConfigError if the version is
// too old, or unknown without `may_be_unknown`. Empty: it is unknown, or the target has no `version`.
std::string require_version(const Target& target, const std::filesystem::path& binary, bool may_be_unknown = false);
// The same for the target's `upgrade`, whose program or image is `binary`. Its version may be unknown, and is so if the
// probe would describe the original program instead.
std::string require_other_version(Target target, const std::filesystem::path& binary);

std::string version_of(const Target& target, const std::filesystem::path& binary);  // empty: unknown

// Describes the program as it is installed now.
Build build_of(const Target& target, const std::filesystem::path& binary);

}  // namespace ordeal::harness
