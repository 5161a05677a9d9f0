// One program as a child process, such as an `ordeal run`. It never outlives this process: the kernel kills it when the
// thread that started it ends, in whatever way, and the child's whole sandbox ends with it. So children must be started
// from the main thread.

#pragma once

#include <csignal>
#include <filesystem>
#include <string>
#include <vector>
#include "os/process.h"

namespace ordeal::harness {

class Child : public os::Process {
 public:
  // `command` starts with the program; its output is appended to `output`. Throws std::system_error.
  Child(const std::vector<std::string>& command, const std::filesystem::path& output);

  void ask_to_end() const { signal(SIGTERM); }
};

}  // namespace ordeal::harness
