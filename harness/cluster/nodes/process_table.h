// Reads the processes of the machine from /proc, and finds those that belong to a node.

#pragma once

#include <sys/resource.h>
#include <sys/types.h>

#include <filesystem>
#include <string_view>
#include <vector>
#include "os/procfs.h"

namespace ordeal::harness {

// All processes that exist now. Any thread.
std::vector<os::TaskStat> read_process_table();

// The processes in the session that `leader` began and all their descendants, without zombies, ascending.
//
//   leader 10 -> worker 11 -> daemon 12 with a session of its own: 12 counts by its parent 11
//   leader 10 and 11 gone, 13 of session 10 adopted by init: 13 counts by its session
std::vector<pid_t> live_processes_of(pid_t leader, const std::vector<os::TaskStat>& table);

// A daemon leaves its session, and its parent ends. Then only its environment tells whose it is. So each node's command
// gets this variable. It holds the node's folder, since other runs have nodes with the same names.
inline constexpr std::string_view node_mark = "ORDEAL_NODE";
// A daemon may also clear its environment, so the command gets a second mark: this value as its RLIMIT_LOCKS, a limit
// that every process inherits and that Linux does not enforce.
rlim_t limit_mark_of(const std::filesystem::path& folder);
// The processes in `table` whose parent has ended and that have one of these marks, without zombies. Any thread.
std::vector<pid_t> daemons_of(const std::filesystem::path& folder, const std::vector<os::TaskStat>& table);

bool has_in_environment(pid_t process, const std::string& assignment);  // "NAME=value"

}  // namespace ordeal::harness
