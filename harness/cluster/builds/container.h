// The file system of one node that runs from an image. The server and its probe commands share it, as with
// `docker exec`. Only inside the sandbox; any thread.

#pragma once

#include <filesystem>
#include <functional>
#include <memory>
#include <mutex>

#include "harness/cluster/builds/image.h"
#include "harness/cluster/sandbox/sandbox.h"
#include "os/process.h"

namespace ordeal::harness {

class Container {
 public:
  Container(Target target, std::filesystem::path image_path);  // throws like load_image()

  Image select(bool upgraded);  // chooses the version for the next mount(); throws like load_image()

  // Call it before each start, once the node's files are written. What the node has written survives, also over a
  // change of version, unless the start is the `first` on its data directory. Throws ClusterError.
  void mount(const SandboxNode& node, const NodeVariables& variables, bool first);

  // Gives the command the image's entrypoint, PATH and environment. The child must call the result, which works like
  // Command::before_exec, after enter_node(). Throws std::system_error.
  std::function<const char*()> adapt(os::Command& command) const;

 private:
  struct Mounted;

  const Target target_;
  const std::filesystem::path image_path_;
  const Image original_;
  mutable std::mutex mutex_;  // guards everything below
  bool upgraded_ = false;
  std::shared_ptr<const Mounted> mounted_;
};

}  // namespace ordeal::harness
