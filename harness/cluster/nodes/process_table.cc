#include "harness/cluster/nodes/process_table.h"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <set>
#include <string>

#include "harness/cluster/sandbox/init.h"
#include "simulator/guest/guest.h"

namespace ordeal::harness {

std::vector<os::TaskStat> read_process_table() {
  std::vector<os::TaskStat> table;
  for (const pid_t pid : os::ids_in("/proc"))
    if (const auto entry = os::read_stat(fmt::format("/proc/{}/stat", pid))) table.push_back(*entry);
  if (loopback_subnet().empty()) return table;
  // Without a PID namespace, the ID of a node that has ended may pass to any process of the machine.
  const std::vector<pid_t> own = live_processes_of(::getppid(), table);
  std::erase_if(table, [&](const os::TaskStat& entry) { return !std::ranges::binary_search(own, entry.pid); });
  return table;
}

bool has_in_environment(pid_t process, const std::string& assignment) {
  return std::ranges::count(os::read_strings(fmt::format("/proc/{}/environ", process)), assignment) > 0;
}

rlim_t limit_mark_of(const std::filesystem::path& folder) {
  return std::hash<std::string>()(folder.native()) >> 2;
}

std::vector<pid_t> daemons_of(const std::filesystem::path& folder, const std::vector<os::TaskStat>& table) {
  const std::string variable = fmt::format("{}={}", node_mark, folder.native());
  const pid_t reaper = simulator::guest::is_active || !loopback_subnet().empty() ? ::getppid() : 1;
  std::vector<pid_t> daemons;
  for (const os::TaskStat& entry : table) {
    if (entry.parent != reaper || entry.pid == ::getpid() || entry.is_zombie()) continue;
    rlimit locks{};
    ::prlimit(entry.pid, RLIMIT_LOCKS, nullptr, &locks);
    if (locks.rlim_cur == limit_mark_of(folder) || has_in_environment(entry.pid, variable))
      daemons.push_back(entry.pid);
  }
  return daemons;
}

std::vector<pid_t> live_processes_of(pid_t leader, const std::vector<os::TaskStat>& table) {
  std::set<pid_t> members;
  for (const os::TaskStat& entry : table)
    if (entry.pid == leader || entry.session == leader) members.insert(entry.pid);
  for (bool grown = true; grown;) {
    grown = false;
    for (const os::TaskStat& entry : table)
      if (members.contains(entry.parent)) grown |= members.insert(entry.pid).second;
  }
  for (const os::TaskStat& entry : table)
    if (entry.is_zombie()) members.erase(entry.pid);
  return {members.begin(), members.end()};
}

}  // namespace ordeal::harness
