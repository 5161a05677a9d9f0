// One invocation of a test command, with the processes that it leaves running. Its memory is bounded whatever they
// print. One thread at a time.

#pragma once

#include <deque>
#include <optional>
#include <string>

#include "harness/cluster/commands/command_site.h"
#include "harness/cluster/commands/failed_tests.h"
#include "harness/record/events/command_event.h"
#include "nemesis/inject/disk/call_listener.h"
#include "os/procfs.h"

namespace ordeal::harness {

class CommandProcess {
 public:
  // The site must outlive it. A command that cannot be started ends at once.
  CommandProcess(CommandSite& site, const TestCommand& command, int number, std::uint64_t seed);

  const CommandEvent& state() const { return state_; }
  bool poll();                       // copies new output to the log, without blocking; false: the command has ended
  void end(CommandEvent::State as);  // kills it and its children, unless it has ended by itself
  // They need this object for their output and their system calls.
  std::vector<pid_t> children(const std::vector<os::TaskStat>& table) const;
  void kill_children();

 private:
  bool copy_output();
  std::string take_line();

  CommandSite& site_;
  CommandEvent state_;
  std::string mark_;  // as for a node's daemons
  os::Pipe output_;
  std::string line_;
  std::deque<std::string> last_lines_;
  FailedTests failed_tests_;
  std::optional<nemesis::CallListener> listener_;
  std::optional<os::Process> process_;
};

}  // namespace ordeal::harness
