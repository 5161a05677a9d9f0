// A new private directory that is removed with this object. Any thread.

#pragma once

#include <cerrno>
#include <cstdlib>
#include <filesystem>
#include <string>
#include <system_error>

namespace ordeal::harness {

class ScratchDirectory {
 public:
  // Appends random characters to `prefix`. Throws std::system_error.
  explicit ScratchDirectory(const std::filesystem::path& prefix) {
    std::string name = std::filesystem::absolute(prefix).lexically_normal().string() + "XXXXXX";
    std::filesystem::create_directories(std::filesystem::path(name).parent_path());
    if (::mkdtemp(name.data()) == nullptr)
      throw std::system_error(errno, std::generic_category(), "cannot create " + name);
    path_ = name;
  }
  ~ScratchDirectory() {
    std::error_code ignored;  // leftover files do no harm
    std::filesystem::remove_all(path_, ignored);
  }
  ScratchDirectory(const ScratchDirectory&) = delete;
  ScratchDirectory& operator=(const ScratchDirectory&) = delete;

  const std::filesystem::path& path() const { return path_; }  // absolute

 private:
  std::filesystem::path path_;
};

}  // namespace ordeal::harness
