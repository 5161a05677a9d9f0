// How the lives of nodes end, and which processes belong to a node until then.

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <re2/re2.h>
#include <signal.h>
#include <sys/wait.h>

#include <algorithm>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/detached.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <cassert>
#include <tuple>
#include <utility>

#include "harness/cluster/groups/group_watch.h"
#include "harness/cluster/groups/supervisor.h"
#include "harness/cluster/nodes/exit_watch.h"
#include "harness/cluster/nodes/node_life.h"
#include "harness/cluster/nodes/process_table.h"
#include "harness/cluster/probes/resource_usage.h"
#include "harness/record/events/crash_report.h"
#include "harness/text/json_field.h"
#include "nemesis/inject/process/program_seen.h"
#include "os/process.h"

namespace ordeal::harness {

namespace {

namespace asio = boost::asio;
using std::chrono::milliseconds;
using std::chrono::steady_clock;

// NodeLog::last_lines() begins at a line that may explain the exit, and can stop short of the end. If that line is not
// the cause, reports quote the last line. A node that hangs may have named the place in either log.
std::vector<std::string> lines_of_exit(const NodeLog& log, NodeExit exit, const NodeLog::Position& before_stop) {
  constexpr std::ptrdiff_t per_log = 10;
  std::vector<std::string>& lines = exit.last_lines;
  if (exit.was_overdue) {
    for (const std::vector<std::string>& written : log.lines_after(before_stop, SIZE_MAX))
      lines.insert(lines.end(), written.end() - std::min(std::ssize(written), per_log), written.end());
    if (!lines.empty()) return lines;
  }
  lines = log.last_lines();
  if (lines.empty() || !crash_report(exit).cause.empty()) return lines;
  const std::vector<std::string> all = log.last_lines(SIZE_MAX);
  std::copy_n(all.rbegin(), std::min(all.size(), lines.size() - 1), lines.rbegin());
  return lines;
}

}  // namespace

void NodeProcesses::watch(Node& node, os::Process process) {
  const pid_t pid = process.pid();
  auto handle = std::make_shared<ExitWatch>(monitor_->loop.get_executor(), std::move(process));
  {
    const std::lock_guard lock(mutex_);
    node.session = pid;
    node.process = std::shared_ptr<const os::Process>(handle, &handle->child());
    node.starting = false;
    node.running = true;
    node.ready.reset();
    begin_start_steps(node);
  }
  observer_->node_started(node.name());
  if (listeners_.began && !is_unobserved_) listeners_.began(node.name(), pid);
  const auto await_end = [](NodeProcesses& cluster, Node& watched,
                            std::shared_ptr<ExitWatch> exit) -> asio::awaitable<void> {
    const int status = co_await exit->wait();
    cluster.record_end(watched, exit->child().pid(), status);
  };
  asio::co_spawn(monitor_->loop, await_end(*this, node, std::move(handle)), asio::detached);
}

// The node counts as running until everything is recorded, so that whoever waits for the exit finds it in exits().
void NodeProcesses::record_end(Node& node, pid_t pid, int wait_status) {
  NodeExit exit;
  exit.node = node.name();
  exit.time = clock_();
  exit.status = os::describe_status(wait_status);
  bool may_be_removed = false;
  NodeLog::Position before_stop{};
  {
    const std::lock_guard lock(mutex_);
    before_stop = node.before_stop;
    // Even a server that keeps running when it is removed may refuse to start afterwards.
    may_be_removed = node.started_as_removed && node.removals > 0;
    const bool is_outside = node.joining || (may_be_removed && node.is_removed);
    exit.expected = (node.exit_wanted || node.may_end() || is_outside || node.has_halted) && !os::is_crash(wait_status);
    // Stopping is the right response to a failed write, and abort() is how C and C++ programs panic. There is no time
    // limit, because a crash handler or a core dump can take seconds.
    exit.expected |= WIFSIGNALED(wait_status) && WTERMSIG(wait_status) == SIGABRT && node.may_abort;
    if (node.has_halted && exit.expected) exit.status = "halted";  // The signal was not the node's doing.
    // A node that a disk fault has affected need not shut down properly.
    exit.was_overdue = node.is_overdue && !node.may_abort && !node.is_damaged && !os::is_crash(wait_status);
  }
  if (exit.was_overdue) exit.expected = may_be_removed = false;
  if (exit.expected && has_panicked(node, exit.status)) exit.expected = false;
  const bool may_be_intended =
      !exit.expected && !exit.was_overdue && (!os::is_crash(wait_status) || WTERMSIG(wait_status) == SIGABRT);
  if (const auto crash = may_be_intended ? expected_crash(node) : std::nullopt) {
    exit.last_lines = {crash->line};
    const std::lock_guard lock(mutex_);
    exit.expected = node.awaits_restart = true;
  }
  const bool is_explained = !exit.expected && may_be_intended && explain_exit(node, exit);
  exit.may_be_removed =
      may_be_removed && !exit.expected && !os::is_crash(wait_status) && !has_panicked(node, exit.status);
  if (!exit.expected || !exit.declared_message.empty()) exit.last_lines = lines_of_exit(node.log, exit, before_stop);
  node.log.mark(fmt::format("{} (pid {}){}{:.3f} s: {}{}", node.name(), pid, ended_mark, in_seconds(exit.time),
                            exit.status,
                            is_explained    ? explained_mark
                            : exit.expected ? ""
                                            : unexpected_mark));
  tell_end(node, exit);
}

void NodeProcesses::tell_end(Node& node, const NodeExit& exit) {
  observer_->node_ended(node.name());
  {
    const std::lock_guard lock(mutex_);
    exits_.push_back(exit);
  }
  if (listeners_.exit && !is_unobserved_) listeners_.exit(exit);
  {
    const std::lock_guard lock(mutex_);
    node.running = false;
    node.status = exit.status;
  }
  ended_.notify_all();
}

void NodeProcesses::began_elsewhere(const nemesis::Node& name, pid_t process) {
  Node& node = at(name);
  observer_->node_started(name);
  const std::lock_guard lock(mutex_);
  node.session = process;
  node.elsewhere = node.running = true;
  node.ready.reset();
  begin_start_steps(node);
}

void NodeProcesses::ended_elsewhere(const NodeExit& exit) {
  tell_end(at(exit.node), exit);
}

void NodeProcesses::forget_lives_elsewhere() {
  const std::lock_guard lock(mutex_);
  for (const auto& node : nodes_) node->running = false;
  ended_.notify_all();
}

void NodeProcesses::emptied_elsewhere(const nemesis::Node& node) const {
  if (nemesis::NodeDisk* const emptied = disk(node)) emptied->forget();
  if (listeners_.emptied) listeners_.emptied(node);
}

void NodeProcesses::expect_exit(const nemesis::Node& name) {
  Node& node = at(name);
  const NodeLog::Position end = node.log.end();
  const std::lock_guard lock(mutex_);
  const bool lives = node.starting || (node.running && !os::has_ended(node.session));
  if (lives && !std::exchange(node.exit_wanted, true)) node.before_stop = end;  // otherwise it has ended by itself
}

void NodeProcesses::blame_slow_stop(const nemesis::Node& name) {
  Node& node = at(name);
  const std::vector<pid_t> remaining = processes(name);
  std::unique_lock lock(mutex_);
  node.is_overdue = true;
  if (node.running || remaining.empty()) return;
  lock.unlock();
  // Only the launcher has exited. Nothing would report the end of the server, which is not our child.
  record_end(node, remaining.front(), W_EXITCODE(0, SIGKILL));
}

std::optional<milliseconds> NodeProcesses::stops_within() const {
  return target_.stops_within ? std::optional(std::chrono::ceil<milliseconds>(*target_.stops_within)) : std::nullopt;
}

std::optional<os::ExitStatus> NodeProcesses::await_exit(const nemesis::Node& name, milliseconds within) {
  const Node& node = at(name);
  const auto deadline = steady_clock::now() + within;
  std::unique_lock lock(mutex_);
  if (!ended_.wait_until(lock, deadline, [&] { return !node.running; })) return std::nullopt;
  while (true) {
    lock.unlock();
    const bool gone = processes(name).empty();
    lock.lock();
    if (gone) return node.status;
    if (steady_clock::now() >= deadline) return std::nullopt;
    // Nothing reports the end of processes that are not our own children.
    ended_.wait_until(lock, std::min(deadline, steady_clock::now() + milliseconds(2)));
  }
}

std::optional<os::ExitStatus> NodeProcesses::end_of(const nemesis::Node& name) {
  const Node& node = at(name);
  const std::lock_guard lock(mutex_);
  return node.running ? std::nullopt : std::optional(node.status);
}

std::vector<NodeExit> NodeProcesses::exits() const {
  const std::lock_guard lock(mutex_);
  return exits_;
}

std::vector<pid_t> NodeProcesses::processes(const nemesis::Node& name) const {
  Node& node = at(name);
  const auto [session, elsewhere, running] = [&] {
    const std::lock_guard lock(mutex_);
    return std::tuple(node.session, node.elsewhere, node.running);
  }();
  if (elsewhere) return running ? std::vector{session} : std::vector<pid_t>();
  if (session == 0) return {};
  const std::vector<os::TaskStat> table = read_process_table();
  std::vector<pid_t> live = live_processes_of(session, table);
  for (const pid_t daemon : daemons_of(node.description.folder, table)) {
    if (std::ranges::find(live, daemon) != live.end()) continue;
    for (const pid_t one : live_processes_of(daemon, table)) {
      if (std::ranges::find(live, one) == live.end()) live.push_back(one);
    }
  }
  const std::lock_guard lock(mutex_);
  // Forgets the session as soon as it is empty, since the kernel may reuse its number.
  if (live.empty() && !node.running && node.session == session) node.session = 0;
  return live;
}

ResourceUsage NodeProcesses::resources(const nemesis::Node& node) const {
  return measure_resources(processes(node), data_folder(node), target_.growth.ignored_files);
}

nemesis::RunningProgram NodeProcesses::program(const nemesis::Node& node, const std::string& name) const {
  const auto known = target_.programs.find(name);
  if (known == target_.programs.end()) return {};
  nemesis::RunningProgram program{.supervised = known->second.supervised};
  if (const Role* role = find_role(target_, name)) {
    if (role->runs_on(node)) program.processes = processes(node);
    program.supervised = is_supervised(target_, node);
    std::erase_if(program.processes, [&](pid_t process) {
      return program.supervised && !has_in_environment(process, std::string(role_assignment) + name);
    });
    return program;
  }
  const re2::RE2& pattern = compiled_pattern(known->second.matches);
  for (const pid_t process : processes(node)) {
    const std::optional<nemesis::ProgramSeen> seen = nemesis::program_of(process);
    if (seen && re2::RE2::PartialMatch(fmt::format("{}", fmt::join(seen->words, " ")), pattern))
      program.processes.push_back(process);
  }
  return program;
}

void NodeProcesses::expect_kill(const nemesis::Node& node, const std::vector<pid_t>& processes) {
  if (is_supervised(target_, node)) announce_kill(at(node).description.folder, processes);
}

void NodeProcesses::program_ended(const nemesis::Node& node) {
  observer_->node_ended(node, /*all_programs=*/false);
  if (listeners_.program_ended) listeners_.program_ended(node);
}

void NodeProcesses::signal_all_of(const Node& node, int signal) const {
  std::shared_ptr<const os::Process> child;
  {
    const std::lock_guard lock(mutex_);
    assert(!node.elsewhere && "here its numbers are those of other processes");
    child = node.process.lock();
  }
  for (const pid_t pid : processes(node.name())) {
    if (child && child->pid() == pid)
      child->signal(signal);
    else
      ::kill(pid, signal);
  }
}

// Repeats, since a process may fork while it is being killed.
bool NodeProcesses::kill_all_of(const Node& node) {
  const auto deadline = steady_clock::now() + std::chrono::seconds(10);
  do {
    signal_all_of(node, SIGKILL);
    if (await_exit(node.name(), milliseconds(10))) return true;
  } while (steady_clock::now() < deadline);
  return false;
}

std::vector<nemesis::Node> NodeProcesses::stop_all(milliseconds grace) {
  group_watch_->stop();
  {
    const std::lock_guard none_starts(starting_);
    closed_ = true;
  }
  for (const auto& node : nodes_) {
    expect_exit(node->name());
    if (grace.count() == 0) continue;
    signal_all_of(*node, target_.stop_signal);
    signal_all_of(*node, SIGCONT);  // a paused process would not end
  }
  std::vector<nemesis::Node> killed;
  const auto deadline = steady_clock::now() + grace;
  for (const auto& node : nodes_) {
    const auto left = std::chrono::ceil<milliseconds>(deadline - steady_clock::now());
    if (await_exit(node->name(), std::max(left, milliseconds(0)))) continue;
    killed.push_back(node->name());
    kill_all_of(*node);
  }
  for (const auto& node : nodes_) node->log.flush();
  monitor_->logs.finish();
  return killed;
}

}  // namespace ordeal::harness
