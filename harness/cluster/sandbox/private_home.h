// A mount namespace in which $HOME, $TMPDIR, /tmp, /var/tmp and /dev/shm are copy-on-write: programs see the files of
// this machine, and their changes stay in memory until the run ends. All nodes of a run share one, and its test
// commands another. Needs no root. Only inside the sandbox; any thread.

#pragma once

#include <filesystem>
#include <mutex>
#include <utility>

#include <map>
#include "os/descriptor.h"

namespace ordeal::harness {

class PrivateHome {
 public:
  // The run directory stays the real one, even if it lies in one of those directories.
  explicit PrivateHome(std::filesystem::path run_directory, bool is_only_temporary = false)
      : run_directory_(std::move(run_directory)), is_only_temporary_(is_only_temporary) {}

  // A descriptor for setns(), which this object owns. The first call builds the namespace. Throws std::system_error.
  int mount_namespace();
  // Copies each regular file that was written, such as /tmp/a to `directory`/tmp/a. The writers must have ended.
  void save_changes(const std::filesystem::path& directory) const;

 private:
  void build();

  const std::filesystem::path run_directory_;
  const bool is_only_temporary_;  // $HOME and /dev/shm stay shared
  std::mutex mutex_;
  os::Descriptor namespace_;                                 // guarded by mutex_
  std::map<std::filesystem::path, os::Descriptor> changes_;  // the upper layers, by where they appear; likewise
};

}  // namespace ordeal::harness
