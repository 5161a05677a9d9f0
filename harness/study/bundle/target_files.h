// Makes a target file independent of this machine: finds the local files that it refers to, and rewrites their paths to
// ${here}/files/NUMBER/... Files below one local root keep their relative positions. Writes nothing. One thread.

#pragma once

#include <cstdint>
#include <filesystem>
#include <map>
#include <string>
#include <vector>

#include "harness/study/bundle/local_paths.h"

namespace ordeal::harness {

inline constexpr std::uint64_t max_referenced_bytes = 256 << 20, max_referenced_files = 10'000;  // for one path

struct PortableTarget {
  std::string yaml{};
  std::map<std::string, std::filesystem::path> files{};  // by their names in the bundle
  std::string vocabulary{};          // its keys, and the names of its program and files, which a replay needs unchanged
  bool captures = false;             // setup steps capture values
  std::vector<std::string> notes{};  // what was left out, for the recipient
};

// `program` is the binary or image that was tested. Unless it is a script, the recipient has to install it. A script
// brings the files next to it that it imports or names. Private keys, and files from which a setup step captures a
// value, are left out. `extra` are further files and directories. Adds the new locations to `paths`.
PortableTarget portable_target(const std::string& yaml, const std::filesystem::path& program,
                               const std::vector<std::filesystem::path>& extra, LocalPaths& paths);

}  // namespace ordeal::harness
