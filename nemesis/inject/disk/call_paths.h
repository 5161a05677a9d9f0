// The paths that a system call of a waiting process names. Any thread.

#pragma once

#include <linux/seccomp.h>
#include <sys/types.h>

#include <filesystem>
#include <optional>
#include <string>

namespace ordeal::nemesis {

// The paths that a call names. They are absolute, and their folders contain no links.
struct Paths {
  std::filesystem::path path;                // the name that is created or removed; for a rename, the new name
  std::filesystem::path from;                // for a rename, the old name
  bool exchange = false;                     // for a rename: the two names are exchanged
  bool replaces = true;                      // for a rename: it replaces what has the new name already
  bool leaves_whiteout = false;              // for a rename
  bool may_create = false, empties = false;  // for an open
};
std::optional<Paths> paths_of(pid_t thread, const seccomp_data& call);

// A file that a thread is about to open or execute.
struct OpenedFile {
  pid_t thread = 0;
  std::filesystem::path path;  // absolute, but with its links
  bool writes = false, appends = false, truncates = false;
};
// Returns nullopt for other calls, and for a write that needs the file to exist or to be absent.
std::optional<OpenedFile> opened_file_of(pid_t thread, const seccomp_data& call);

// Whether the path is the directory or lies below it. Both must be canonical.
inline bool is_within(const std::string& path, const std::filesystem::path& directory) {
  const std::string& prefix = directory.native();
  return path.starts_with(prefix) && (path.size() == prefix.size() || path[prefix.size()] == '/');
}

}  // namespace ordeal::nemesis
