// Keeps many states of directories in memory. Equal blocks are stored once, so a state costs about as much as it has
// changed, and equal states have the same address. One thread at a time.

#pragma once

#include <cstdint>
#include <filesystem>
#include <map>
#include <set>
#include <string>
#include <unordered_set>

namespace ordeal::harness {

struct ImageEntry {
  std::filesystem::file_type type{};
  std::filesystem::perms permissions{};
  std::uint64_t size = 0;
  std::string link{};                                    // the target of a symbolic link
  std::map<std::uint64_t, const std::string*> blocks{};  // by offset; the rest of the file is zeros

  auto operator<=>(const ImageEntry&) const = default;
};
using DirectoryImage = std::map<std::string, ImageEntry>;  // by relative path; without times, sockets and devices

class ImageStore {
 public:
  // The result lives as long as the store. Throws std::system_error, for example if a file vanishes meanwhile.
  const DirectoryImage& add(const std::filesystem::path& directory);
  std::uint64_t bytes() const { return bytes_; }

 private:
  ImageEntry read_entry(const std::filesystem::path& path);

  std::unordered_set<std::string> blocks_;
  std::set<DirectoryImage> images_;
  std::uint64_t bytes_ = 0;
};

std::uint64_t data_bytes(const DirectoryImage& image);  // without blocks of zeros
// Replaces the directory. Throws std::system_error.
void restore_image(const DirectoryImage& image, const std::filesystem::path& directory);

}  // namespace ordeal::harness
