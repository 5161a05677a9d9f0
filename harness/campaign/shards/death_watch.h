// Runs a function if this process dies without running its destructors: by SIGKILL, a crash, or _exit(). The function
// runs in a forked copy of the process, so it sees the state at construction and holds the locks that were held then.
// Construct it only while the process has a single thread.

#pragma once

#include <functional>
#include "os/process.h"

namespace ordeal::harness {

class DeathWatch {
 public:
  // Throws std::system_error. The destructor ends the watch without calling the function.
  explicit DeathWatch(const std::function<void()>& on_death);

 private:
  os::Pipe alive_;       // the kernel closes its write end when this process ends
  os::Process watcher_;  // killed before the pipe is closed
};

}  // namespace ordeal::harness
