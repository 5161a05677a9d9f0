// Unpacks a bundle from somebody else. One thread.

#pragma once

#include <cstdint>
#include <filesystem>
#include <string>
#include <vector>

#include "harness/record/directory/recorded_run.h"

namespace ordeal::harness {

inline constexpr int bundle_format = 1;
inline constexpr std::uint64_t max_bundle_bytes = std::uint64_t{4} << 30, max_bundle_members = 100'000;

// Creates the directory `to` from the archive's top directory. Accepts only files and directories within it, up to the
// limits. Throws ConfigError, and then leaves nothing behind.
void unpack_bundle(const std::filesystem::path& archive, const std::filesystem::path& to,
                   std::uint64_t max_bytes = max_bundle_bytes);

// What the sender left out or changed. Throws ConfigError if the manifest is damaged or of a newer format.
std::vector<std::string> bundle_notes(const RunDirectory& unpacked);

}  // namespace ordeal::harness
