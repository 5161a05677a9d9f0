// The modification times of files, in virtual time. Only the supervisor's thread.
//
// Writes are native, and the kernel stamps them with real time. So inotify reports which files a step has changed, and
// they get the time at which that step ended.

#pragma once

#include <sys/stat.h>

#include "simulator/supervisor/tasks.h"

namespace ordeal::simulator {

class FileTimes {
 public:
  FileTimes(Agenda& agenda, Poller& poller);  // throws std::system_error

  // Follows the changes of a regular file or a directory, by the clock of `host`. Returns its time, which the caller
  // may change; nullptr: there is no such file. Throws std::system_error.
  Time* follow(const std::string& path, const Host& host);

  // A file that is not followed keeps its real time if it is older than the simulation.
  Time modified(const struct stat& file);

 private:
  struct File {
    Time modified;
    const Host* host;
  };

  void read_changes();
  Time now_at(const Host& host) const { return agenda_.now() + host.wall_offset(agenda_.now()); }

  Agenda& agenda_;
  Poller::Watch changes_;
  Time real_start_{};
  std::map<std::pair<dev_t, ino_t>, File> files_;
  std::map<int, std::pair<dev_t, ino_t>> watches_;
};

}  // namespace ordeal::simulator
