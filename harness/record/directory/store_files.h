// Reads the files of a store, and nothing outside of it. Below the store no symbolic link is followed, not even one
// that is created while a path is being opened. Pipes and devices are not opened. Any thread.

#pragma once

#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "os/descriptor.h"

namespace ordeal::harness {

struct StoreFile {
  os::Descriptor descriptor{};
  bool is_folder = false;
  std::uint64_t size = 0;
  std::int64_t changed_s = 0;  // since 1970
};

struct StoreEntry {
  std::string name;
  bool is_folder = false;
  std::uint64_t size = 0;  // of a file
};

class StoreFiles {
 public:
  explicit StoreFiles(const std::filesystem::path& store);  // throws ConfigError when there is no such folder

  const std::filesystem::path& path() const { return path_; }

  // All paths are relative to the store. nullopt: there is no such file or folder, or a part of the path is a link.
  std::optional<StoreFile> open(const std::filesystem::path& path) const;
  bool has(const std::filesystem::path& path) const { return open(path).has_value(); }
  // A number that changes whenever the file changes, found without opening it; 0: there is no such file.
  std::uint64_t stamp(const std::filesystem::path& file) const;
  // Sorted by name; without links, pipes and devices.
  std::vector<StoreEntry> list(const std::filesystem::path& folder) const;
  // The first, or the last, `most` bytes of a file; empty: there is none.
  std::string read(const std::filesystem::path& file, std::uint64_t most) const;
  std::string read_end(const std::filesystem::path& file, std::uint64_t most) const;

 private:
  std::filesystem::path path_;
  os::Descriptor folder_;
};

}  // namespace ordeal::harness
