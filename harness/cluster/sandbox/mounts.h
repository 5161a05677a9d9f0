// The steps from which mount namespaces are built. They throw std::system_error. Only inside the sandbox; any thread.

#pragma once

#include <sys/mount.h>

#include <cerrno>
#include <filesystem>
#include <string>
#include <system_error>

namespace ordeal::harness {

inline void require_call(long result, const std::string& action) {
  if (result != 0) throw std::system_error(errno, std::generic_category(), "cannot " + action);
}

inline void mount_tmpfs(const std::filesystem::path& at) {
  std::filesystem::create_directories(at);
  require_call(mount("tmpfs", at.c_str(), "tmpfs", 0, nullptr), "mount a tmpfs on " + at.native());
}

inline bool is_at_or_below(const std::filesystem::path& path, const std::filesystem::path& directory) {
  return (path / "").native().starts_with((directory / "").native());
}

}  // namespace ordeal::harness
