#include "os/procfs.h"

#include <dirent.h>

#include <cinttypes>
#include <cstdio>
#include <cstdlib>
#include <memory>
#include <sstream>

#include "os/descriptor.h"

namespace ordeal::os {

std::vector<pid_t> ids_in(const std::string& directory) {
  std::vector<pid_t> ids;
  const std::unique_ptr<DIR, int (*)(DIR*)> entries(::opendir(directory.c_str()), ::closedir);
  while (const dirent* entry = entries ? ::readdir(entries.get()) : nullptr)
    if (const pid_t id = std::atoi(entry->d_name); id > 0) ids.push_back(id);
  return ids;
}

std::vector<std::string> read_strings(const std::string& file) {
  const std::string bytes = open_file(file).read_rest();
  std::vector<std::string> strings;
  for (std::size_t at = 0; at < bytes.size(); at += strings.back().size() + 1) strings.emplace_back(&bytes[at]);
  return strings;
}

// The name may contain spaces and parentheses: "12 (a) b) S 1 12 12 ...".
std::optional<TaskStat> parse_stat(const std::string& line) {
  TaskStat task{.pid = std::atoi(line.c_str())};
  const std::size_t name_end = line.rfind(')');
  if (task.pid <= 0 || name_end == std::string::npos) return std::nullopt;
  const int found =
      std::sscanf(&line[name_end], ") %c %d %*s %d %*s %*s %*s %*s %*s %*s %*s %*s %*s %*s %*s %*s %*s %d %*s %" SCNd64,
                  &task.state, &task.parent, &task.session, &task.threads, &task.start_ticks);
  return found == 5 ? std::optional(task) : std::nullopt;
}

std::optional<TaskStat> read_stat(const std::string& file) {
  return parse_stat(open_file(file).read_rest());
}

std::chrono::nanoseconds runnable_time(pid_t process) {
  const std::string tasks = "/proc/" + std::to_string(process) + "/task/";
  std::chrono::nanoseconds total{0};
  for (const pid_t thread : ids_in(tasks)) {
    std::int64_t running = 0, waiting = 0;
    std::istringstream(open_file(tasks + std::to_string(thread) + "/schedstat").read_rest()) >> running >> waiting;
    total += std::chrono::nanoseconds(running + waiting);
  }
  return total;
}

}  // namespace ordeal::os
