// The state of a node over its lives (a life lasts from a start to the next exit), shared by the sources of
// NodeProcesses: node_starts.cc starts it, node_ends.cc ends it, node_clocks.cc sets its clocks, node_changes.cc
// prepares its next life. The comments name the locks.

#pragma once

#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/io_context.hpp>
#include <chrono>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <thread>

#include "harness/cluster/nodes/node_description.h"
#include "harness/cluster/nodes/node_log.h"
#include "harness/cluster/nodes/node_processes.h"
#include "harness/cluster/nodes/start_log.h"
#include "harness/record/logs/log_limit.h"
#include "nemesis/inject/clock/node_clock.h"
#include "nemesis/inject/disk/call_listener.h"
#include "nemesis/inject/disk/node_disk.h"
#include "nemesis/inject/disk/outside_watch.h"

namespace ordeal::harness {

inline double in_seconds(std::chrono::nanoseconds time) {
  return std::chrono::duration<double>(time).count();
}

struct NodeProcesses::Node {
  explicit Node(const NodeDescription& described)
      : description(described), log(described.folder), variables(described.variables) {}
  const std::string& name() const { return description.sandbox.name; }
  // Listens for the system calls of the next life. Returns the socket for launch(), or -1.
  int intercept_calls(bool for_clocks, bool with_reads);
  void become_member() {  // the caller must hold mutex_
    spare = joining = is_removed = false;
    removals = 0;
  }

  const NodeDescription& description;
  NodeLog log;
  StartLog start_log{description.folder};         // guarded by starting_
  int starts = 0;                                 // guarded by starting_
  std::unique_ptr<nemesis::NodeClock> clock;      // has its own lock, which is taken before mutex_
  std::optional<nemesis::OutsideWatch> outside;   // always set; has its own lock
  std::optional<nemesis::CallListener> listener;  // unless `disk` listens; guarded by starting_
  // Everything below is guarded by mutex_.
  NodeVariables variables;
  bool joined = false;   // it joined a running cluster as a new server
  bool joining = false;  // it did, and has not been ready since: it may give up while nobody answers it
  bool other = false;    // it starts as the target's other version
  bool spare = false;
  std::optional<bool> is_member;  // of the group under test, once ordeal has added or retired it
  bool has_started = false;       // in any life
  std::string pending_step;       // why the setup steps of this start are not complete; empty: they are
  bool prepared = false;          // what its first start needs has been done
  pid_t session = 0;              // number of the started process, which leads the session; 0: no process of it is left
  std::weak_ptr<const os::Process> process{};  // the started process, until its exit is recorded
  bool starting = false;  // true until it is known whether the start succeeded; the process may run already
  bool running = false;
  bool elsewhere = false;  // `session` is a process of another machine
  bool exit_wanted = false;
  bool is_overdue = false;                    // it was asked to stop, and has exceeded the target's limit
  std::vector<std::string> arguments_once{};  // for the next start
  NodeLog::Position before_stop{};            // the end of the output when `exit_wanted` was set
  // Why it may end by itself without being blamed.
  bool may_abort = false;  // in response to a disk error, until it has survived that
  bool is_damaged = false;
  bool is_leaving = false, may_stay = false;               // the second: its removal was rejected
  int permits = 0;                                         // how often one of these was set
  std::optional<NodeLog::Position> survived_disk_error{};  // the end of the output at that time
  bool may_end() const { return may_abort || is_damaged || is_leaving; }
  bool has_halted = false;                              // it was killed after one of its halt messages
  int removals = 0;                                     // requests to remove it that may have been carried out
  bool is_removed = false;                              // the target has accepted one
  bool started_as_removed = false;                      // this life began after such a request
  std::map<std::string, std::string> expected_crashes;  // the role for each pattern; see expect_crash()
  NodeLog::Position before_crash{};                     // the output up to there has nothing to do with such a crash
  bool awaits_restart = false;                          // after such a crash
  // Since when it has been ready in its present life, if that is watched.
  std::optional<std::chrono::steady_clock::time_point> ready;
  os::ExitStatus status = "never started";  // or how it ended last
  std::unique_ptr<nemesis::NodeDisk> disk;  // nullptr: not watched. Has its own lock, which is taken before mutex_
};

struct NodeProcesses::Monitor {
  Monitor(std::vector<std::filesystem::path> node_folders, const Target& target)
      : logs(std::move(node_folders), AlarmMatcher(target.log_alarms, target.log_alarm_patterns)),
        thread([this] { loop.run(); }) {}
  ~Monitor() {
    loop.stop();
    thread.join();
  }

  LogLimiter logs;
  boost::asio::io_context loop{1};
  boost::asio::executor_work_guard<boost::asio::io_context::executor_type> keep_running{loop.get_executor()};
  std::thread thread;
};

}  // namespace ordeal::harness
