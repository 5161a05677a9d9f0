#include "harness/campaign/shards/death_watch.h"

#include <signal.h>
#include <unistd.h>

#include <exception>

#include "os/log.h"

namespace ordeal::harness {
namespace {

int await_death(os::Pipe& alive, const std::function<void()>& on_death) {
  struct sigaction survive = {};
  survive.sa_handler = [](int) {};  // programs that on_death() starts would inherit SIG_IGN
  survive.sa_flags = SA_RESTART;
  for (const int signal : {SIGINT, SIGTERM, SIGHUP, SIGPIPE}) ::sigaction(signal, &survive, nullptr);
  alive.write_end.close();
  alive.read_end.read_rest();
  try {
    on_death();
  } catch (const std::exception& error) {
    os::log_error("{}", error.what());
  }
  return 0;
}

}  // namespace

DeathWatch::DeathWatch(const std::function<void()>& on_death)
    : watcher_(os::Process::fork([&] { return await_death(alive_, on_death); })) {
  ::setpgid(watcher_.pid(), watcher_.pid());  // timeout(1) and shells kill whole process groups
}

}  // namespace ordeal::harness
