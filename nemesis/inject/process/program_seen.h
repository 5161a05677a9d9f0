// Reads from /proc what a process executes: its program, command line and environment. Any thread.

#pragma once

#include <sys/types.h>

#include <optional>
#include <string>
#include <vector>

namespace ordeal::nemesis {

struct ProgramSeen {
  std::string executable;               // /proc/PID/exe
  std::vector<std::string> words{};     // /proc/PID/cmdline
  std::vector<std::string> settings{};  // /proc/PID/environ, sorted
  bool operator==(const ProgramSeen&) const = default;
};

// nullopt: there is no such process, or it has no program (a zombie, a kernel thread).
std::optional<ProgramSeen> program_of(pid_t process);

// What has changed: "/usr/bin/b instead of /usr/bin/a, with --new, without --old"; empty: nothing.
std::string difference(const ProgramSeen& before, const ProgramSeen& now);

}  // namespace ordeal::nemesis
