// A mount namespace in which $HOME, $TMPDIR, /tmp, /var/tmp and /dev/shm are copy-on-write: programs see the files of
// this machine, and their changes stay in memory until the run ends. All nodes of a run share it. Needs no root. Only
// inside the sandbox; any thread.

#pragma once

#include <filesystem>
#include <mutex>
#include <utility>

#include "os/descriptor.h"

namespace ordeal::harness {

class PrivateHome {
 public:
  // The run directory stays the real one, even if it lies in one of those directories.
  explicit PrivateHome(std::filesystem::path run_directory) : run_directory_(std::move(run_directory)) {}

  // A descriptor for setns(), which this object owns. The first call builds the namespace. Throws std::system_error.
  int mount_namespace();

 private:
  const std::filesystem::path run_directory_;
  std::mutex mutex_;
  os::Descriptor namespace_;  // guarded by mutex_
};

}  // namespace ordeal::harness
