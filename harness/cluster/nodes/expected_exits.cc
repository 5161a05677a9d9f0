// The exits that are no failure: after a disk error, a corruption or a removal, by design, or at a failpoint.

#include <fmt/format.h>
#include <signal.h>

#include <algorithm>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/detached.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/use_awaitable.hpp>

#include "harness/cluster/nodes/node_life.h"
#include "harness/record/events/crash_report.h"
#include "harness/record/events/reason_for_end.h"
#include "harness/record/logs/log_tail.h"
#include "harness/record/redaction/printable.h"
#include "harness/record/redaction/secrets.h"
#include "nemesis/inject/process/process_state.h"

namespace ordeal::harness {
namespace {

namespace asio = boost::asio;
using std::chrono::milliseconds;

constexpr std::size_t longest_report = 200;  // lines

// nullptr: no probe shows that the program works. A paused process accepts connections, and a command may be `true`.
const ProbeSpec* proof_of_service(const Target& target, const std::string& role_name) {
  const Role* role = find_role(target, role_name);
  const std::optional<LeaderProbe>& leader = role != nullptr ? role->leader : target.leader;
  const ProbeSpec& probe = leader ? leader->question : role != nullptr ? role->ready.question : target.ready.question;
  const bool only_connects = probe.way == ProbeSpec::Way::tcp && probe.send.empty();
  return only_connects || (!leader && probe.way == ProbeSpec::Way::command) ? nullptr : &probe;
}

}  // namespace

void NodeProcesses::permit_exit(const nemesis::Node& name, std::string_view why) {
  Node& node = at(name);
  std::unique_lock lock(mutex_);
  if (!node.starting && (!node.running || os::has_ended(node.session))) return;
  const bool could_end = node.may_end(), is_disk_error = why == disk_error_injected;
  const bool is_new = !std::exchange(is_disk_error          ? node.may_abort
                                     : why == being_removed ? node.is_leaving
                                                            : node.is_damaged,
                                     true);
  if (why == being_removed) node.may_stay = false;
  ++node.permits;
  const bool watches_halts = could_end || node.survived_disk_error;
  lock.unlock();
  if (is_disk_error && is_new) asio::co_spawn(monitor_->loop, end_permits_of_survivor(node), asio::detached);
  if (!could_end)
    node.log.mark(fmt::format("from {:.3f} s on {}{}{}", in_seconds(clock_()), node.name(), may_end_mark, why));
  if (!watches_halts && !target_.halt_messages.empty())
    asio::co_spawn(monitor_->loop, kill_when_halted(node), asio::detached);
}

void NodeProcesses::expect_removal(const nemesis::Node& name, Removal stage) {
  Node& node = at(name);
  std::unique_lock lock(mutex_);
  if (stage == Removal::accepted) {
    node.is_removed = true;
    return;
  }
  node.removals = std::max(0, node.removals + (stage == Removal::rejected ? -1 : 1));
  const bool may_be_removed = node.removals > 0;
  node.may_stay = !may_be_removed;
  lock.unlock();
  if (!exits_when_removed()) return;
  if (may_be_removed) return permit_exit(name, being_removed);
  asio::co_spawn(monitor_->loop, end_permits_of_survivor(node), asio::detached);
}

// Time alone would prove nothing, because the node may be paused, or be shutting down.
asio::awaitable<void> NodeProcesses::end_permits_of_survivor(Node& node) {
  constexpr std::chrono::seconds interval{1};
  constexpr int responses_of_survivor = 6;
  const ProbeSpec* const probe = proof_of_service(target_, "");
  asio::steady_timer timer(monitor_->loop);
  for (int responses = 0, permits = 0; responses < responses_of_survivor;) {
    timer.expires_after(interval);
    co_await timer.async_wait(asio::use_awaitable);
    bool serves = std::ranges::count(processes(node.name()), nemesis::ProcessState::stopped, nemesis::state_of) == 0;
    if (serves && probe != nullptr) {
      const NodeProbe request = question(node.name(), *probe);
      const ProbeResponse response = co_await ask(request, interval);
      serves = response.status != 0;
    }
    const std::lock_guard lock(mutex_);
    if (!node.running || (!node.may_abort && !node.may_stay)) co_return;
    responses = std::exchange(permits, node.permits) != node.permits ? 0 : responses + (serves ? 1 : 0);
  }
  const NodeLog::Position end = node.log.end();
  std::unique_lock lock(mutex_);
  if (std::exchange(node.may_abort, false)) node.survived_disk_error = end;
  if (std::exchange(node.may_stay, false)) node.is_leaving = false;
  const bool may_end = node.may_end();
  lock.unlock();
  if (!may_end) node.log.mark(survival_mark);
}

// A node that waits for its operator is as correct as one that exits, and all checks know how to treat an exit.
asio::awaitable<void> NodeProcesses::kill_when_halted(Node& node) {
  asio::steady_timer timer(monitor_->loop);
  std::map<std::pair<std::filesystem::path, std::string>, LogTail> tails;
  while (true) {
    timer.expires_after(milliseconds(20));
    co_await timer.async_wait(asio::use_awaitable);
    if (const std::lock_guard lock(mutex_);
        !(node.may_end() || node.survived_disk_error) || !(node.running || node.starting))
      co_return;
    for (const std::filesystem::path& log : outputs(node.name())) {
      for (const std::string& message : target_.halt_messages) {
        if (!tails.contains({log, message})) tails.try_emplace({log, message}, log, present_life(log));
        if (!tails.at({log, message}).wrote({message})) continue;
        node.log.mark(fmt::format("killing {}, which has logged one of its halt-messages", node.name()));
        std::unique_lock lock(mutex_);
        node.has_halted = true;
        lock.unlock();
        co_return signal_all_of(node, SIGKILL);
      }
    }
  }
}

// Many runtimes end a panic with an ordinary exit status, as do many servers that stop, leave, or give up joining.
// After a disk error or a corruption, a panic is the usual way to shut down.
bool NodeProcesses::has_panicked(const Node& node, const os::ExitStatus& status) const {
  std::unique_lock lock(mutex_);
  const bool may_abort = node.may_abort || node.is_damaged;
  const bool has_failed = status.code().value_or(0) != 0 || (may_abort && status.means_signal(SIGABRT));
  if (!has_failed || status.means_signal(target_.stop_signal)) return false;
  const NodeLog::Position from = node.exit_wanted ? node.before_stop : NodeLog::Position();
  lock.unlock();
  return std::ranges::any_of(node.log.lines_after(from, longest_report), [&](const std::vector<std::string>& lines) {
    const CrashReport report = crash_report({.node = {}, .status = status, .last_lines = lines});
    // A panic may be how a server stops after such a fault, but a nil pointer never is.
    if (may_abort) return is_programming_error(report.cause);
    return (is_crash_exit(status, report.excerpt) || is_programming_error(report.cause)) &&
           report.cause.find("LeakSanitizer") == std::string::npos;
  });
}

// A node may exit with one of the target's `exit-messages`, or notice a disk error only much later.
bool NodeProcesses::explain_exit(const Node& node, NodeExit& exit) const {
  std::unique_lock lock(mutex_);
  const std::optional<NodeLog::Position> survived = node.survived_disk_error;
  const bool is_leaving = node.is_leaving || node.removals > 0;
  lock.unlock();
  if (!survived && target_.exit_messages.empty()) return false;
  const auto streams = node.log.lines_after(survived.value_or(NodeLog::Position()), SIZE_MAX);
  for (const ExitMessage& declared : target_.exit_messages) {
    const bool is_of_removal = declared.when == ExitMessage::Condition::removed;
    if ((is_of_removal && !is_leaving) || !ends_with_message(streams, printable(declared.message, SIZE_MAX))) continue;
    if (!is_of_removal) exit.declared_message = redacted(declared.message);  // the verdict checks its condition
    exit.expected = true;
  }
  for (const std::vector<std::string>& lines : streams) {
    const CrashReport report = crash_report({.node = {}, .status = exit.status, .last_lines = lines});
    exit.expected |= survived && std::ranges::any_of(report.excerpt, mentions_disk_error);
  }
  return exit.expected;
}

bool NodeProcesses::has_exited_by_design(const nemesis::Node& name) const {
  const Node& node = at(name);
  const std::lock_guard lock(mutex_);
  const auto last =
      std::find_if(exits_.rbegin(), exits_.rend(), [&](const NodeExit& exit) { return exit.node == name; });
  return !node.running && !target_.is_volatile && last != exits_.rend() && !last->declared_message.empty();
}

void NodeProcesses::expect_crash(const nemesis::Node& name, const std::string& role, const std::string& pattern) {
  Node& node = at(name);
  const NodeLog::Position end = node.log.end();
  std::unique_lock lock(mutex_);
  if (!node.expected_crashes.emplace(pattern, role).second) return;
  const bool is_first = node.expected_crashes.size() == 1;
  if (is_first) node.before_crash = end;
  lock.unlock();
  node.log.mark(std::string(expected_crash_mark) + pattern);
  if (is_first) boost::asio::co_spawn(monitor_->loop, watch_for_survival(node), boost::asio::detached);
}

std::optional<NodeProcesses::ExpectedCrash> NodeProcesses::expected_crash(const Node& node) const {
  std::unique_lock lock(mutex_);
  const std::map<std::string, std::string> roles = node.expected_crashes;
  const NodeLog::Position from = node.before_crash;
  lock.unlock();
  if (roles.empty()) return std::nullopt;
  const auto [output, errors] = node.log.lines_after(from, SIZE_MAX);
  for (const auto& [pattern, role] : roles) {
    auto line = final_crash_line(errors, output, pattern);
    if (!line) line = final_crash_line(output, errors, pattern);
    if (line) return ExpectedCrash{*line, role};
  }
  return std::nullopt;
}

// A node that keeps serving has recovered from its failpoint, so that line must not excuse a later exit. Time alone
// would prove nothing, because the node may be paused or writing a core dump.
boost::asio::awaitable<void> NodeProcesses::watch_for_survival(Node& node) {
  constexpr std::chrono::milliseconds interval{200};
  constexpr int responses_of_survivor = 4;
  const auto forget_up_to = [&](const NodeLog::Position& position) {
    const std::lock_guard lock(mutex_);
    node.before_crash = std::max(node.before_crash, position);
  };
  boost::asio::steady_timer timer(monitor_->loop);
  while (true) {
    const NodeLog::Position earlier = node.log.end();  // a line that began before it is complete after the wait
    timer.expires_after(interval);
    co_await timer.async_wait(boost::asio::use_awaitable);
    const pid_t life = life_of(node);
    const std::optional<ExpectedCrash> crash = expected_crash(node);
    if (!crash) forget_up_to(earlier);
    const ProbeSpec* const probe = life != 0 && crash ? proof_of_service(target_, crash->role) : nullptr;
    if (probe == nullptr) continue;
    const NodeLog::Position after_line = node.log.end();
    const NodeProbe request = question(node.name(), *probe);
    int responses = 0;
    while (responses < responses_of_survivor && life_of(node) == life) {
      timer.expires_after(interval);
      co_await timer.async_wait(boost::asio::use_awaitable);
      const ProbeResponse response = co_await ask(request, 5 * interval);
      if (response.status != 0) ++responses;
    }
    if (life_of(node) != life) continue;
    forget_up_to(after_line);
    node.log.mark(node.name() + " has survived its failpoint");
  }
}

void NodeProcesses::restart_after_expected_crashes() {
  const std::lock_guard one_at_a_time(starting_);
  for (const auto& node : nodes_) {
    if (const std::lock_guard lock(mutex_); closed_ || node->spare || !node->awaits_restart) continue;
    launch_one(*node);
  }
}

}  // namespace ordeal::harness
