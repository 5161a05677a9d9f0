// Finds the files behind the shared mappings of a waiting process. Any thread.

#pragma once

#include <linux/seccomp.h>
#include <sys/types.h>

#include <cstdint>
#include <filesystem>
#include <optional>
#include <vector>

namespace ordeal::nemesis {

struct MappedPart {
  std::filesystem::path path;  // with " (deleted)" at its end if the file has lost that name
  ino_t inode = 0;
  bool has_name = false;
  std::uint64_t offset = 0, length = 0;
};

// For the range with which msync is called; nullopt: unknown.
std::optional<std::vector<MappedPart>> mapped_parts(pid_t thread, const seccomp_data& call);

}  // namespace ordeal::nemesis
