// A mount namespace whose root is a container image. Only inside the sandbox; any thread.
//
//   /                  the image, below a writable overlay in memory
//   /proc, /sys, /dev  those of the sandbox, with a private /dev/shm
//   NODE-DIR           the node's directory, at the same path as outside
//   /var/lib/db        a volume: a symbolic link to NODE-DIR/data/var/lib/db
//
// Volumes are links, not mounts, so that the kernel reports the same path for a data file inside and outside. Disk
// faults rely on that.

#pragma once

#include <filesystem>
#include <map>
#include <set>
#include <string>

#include "os/descriptor.h"

namespace ordeal::harness {

struct RootLayout {
  std::filesystem::path image;
  std::string layer;           // names the writable overlay, which outlives the namespace
  bool new_layer = true;       // starts with an empty overlay; required for the first use of a name
  std::filesystem::path data;  // inside the node's directory
  std::set<std::string> volumes{};
  std::map<std::string, std::filesystem::path> mounts{};  // read-only; paths outside, by their paths inside
  std::string directory = "/";                            // the working directory; created if it is missing
};

struct RootFilesystem {
  os::Descriptor mount_namespace, root;
};

// Throws std::runtime_error.
RootFilesystem mount_root(const RootLayout& layout);

}  // namespace ordeal::harness
