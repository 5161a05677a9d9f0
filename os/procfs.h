// Reads /proc, where processes may disappear at any moment; the results are then empty. Any thread.

#pragma once

#include <sys/types.h>

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace ordeal::os {

std::vector<pid_t> ids_in(const std::string& directory);  // the processes in /proc, or the threads in /proc/PID/task
std::vector<std::string> read_strings(const std::string& file);  // separated by zeros, as in cmdline and environ

// The file `stat` of a process or thread.
struct TaskStat {
  pid_t pid = 0, parent = 0, session = 0;
  char state = 'X';  // as ps prints it
  int threads = 1;
  std::int64_t start_ticks = 0;  // since boot

  // If only the first thread has ended, the state is Z, although others live on and keep sockets open.
  bool is_zombie() const { return state == 'X' || (state == 'Z' && threads <= 1); }
  bool operator==(const TaskStat&) const = default;
};
std::optional<TaskStat> parse_stat(const std::string& line);
std::optional<TaskStat> read_stat(const std::string& file);

// For how long the present threads of the process have run or waited for a CPU.
std::chrono::nanoseconds runnable_time(pid_t process);

}  // namespace ordeal::os
