// Finds the files behind the shared mappings of a waiting process. Any thread.

#pragma once

#include <sys/types.h>

#include <cstdint>
#include <filesystem>
#include <optional>
#include <vector>

namespace ordeal::nemesis {

struct MappedPart {
  std::filesystem::path path;  // with " (deleted)" at its end if the file has lost that name
  ino_t inode = 0;
  bool has_name = false, is_writable = false;
  std::uint64_t offset = 0, length = 0;
};

// For a range of addresses; nullopt: unknown.
std::optional<std::vector<MappedPart>> mapped_parts(pid_t thread, std::uint64_t from, std::uint64_t to);

}  // namespace ordeal::nemesis
