// Runs a function if this process dies without running its destructors: by SIGKILL, a crash, or _exit(). The function
// runs in a forked copy of the process, so it sees the state at construction and holds the locks that were held then.
// Construct it only while the process has a single thread.

#pragma once

#include <sys/types.h>

#include <functional>

namespace ordeal::harness {

class DeathWatch {
 public:
  explicit DeathWatch(const std::function<void()>& on_death);  // throws std::system_error
  ~DeathWatch();                                               // ends the watch without calling the function
  DeathWatch(const DeathWatch&) = delete;
  DeathWatch& operator=(const DeathWatch&) = delete;

 private:
  pid_t watcher_ = -1;
  int alive_ = -1;  // the write end of a pipe, which the kernel closes when this process ends
};

}  // namespace ordeal::harness
