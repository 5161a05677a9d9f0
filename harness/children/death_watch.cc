#include "harness/children/death_watch.h"

#include <fcntl.h>
#include <signal.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <exception>
#include <system_error>

namespace ordeal::harness {
namespace {

[[noreturn]] void await_death(int alive, const std::function<void()>& on_death) {
  struct sigaction survive = {};
  survive.sa_handler = [](int) {};  // programs that on_death() starts would inherit SIG_IGN
  survive.sa_flags = SA_RESTART;
  for (const int signal : {SIGINT, SIGTERM, SIGHUP, SIGPIPE}) ::sigaction(signal, &survive, nullptr);
  char none = 0;
  while (::read(alive, &none, 1) < 0 && errno == EINTR) continue;
  try {
    on_death();
  } catch (const std::exception& error) {
    std::fprintf(stderr, "ordeal: error: %s\n", error.what());
  }
  ::_exit(0);
}

}  // namespace

DeathWatch::DeathWatch(const std::function<void()>& on_death) {
  int ends[2] = {};
  if (::pipe2(ends, O_CLOEXEC) != 0) throw std::system_error(errno, std::generic_category(), "cannot create a pipe");
  std::fflush(nullptr);  // otherwise the copy could write buffered output a second time
  watcher_ = ::fork();
  if (watcher_ == 0) {
    ::close(ends[1]);
    await_death(ends[0], on_death);
  }
  const int error = errno;
  ::close(ends[0]);
  alive_ = ends[1];
  if (watcher_ < 0) {
    ::close(alive_);
    throw std::system_error(error, std::generic_category(), "cannot fork");
  }
  ::setpgid(watcher_, watcher_);  // timeout(1) and shells kill whole process groups
}

DeathWatch::~DeathWatch() {
  ::kill(watcher_, SIGKILL);
  ::waitpid(watcher_, nullptr, 0);
  ::close(alive_);
}

}  // namespace ordeal::harness
