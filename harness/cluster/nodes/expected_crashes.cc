// The crashes that an action causes on purpose, as with a failpoint.

#include <algorithm>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/detached.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/use_awaitable.hpp>

#include "harness/cluster/nodes/node_life.h"
#include "harness/record/events/reason_for_end.h"

namespace ordeal::harness {
namespace {

// nullptr: no probe shows that the program works. A paused process accepts connections, and a command may be `true`.
const ProbeSpec* proof_of_service(const Target& target, const std::string& role_name) {
  const Role* role = find_role(target, role_name);
  const std::optional<LeaderProbe>& leader = role != nullptr ? role->leader : target.leader;
  const ProbeSpec& probe = leader ? leader->question : role != nullptr ? role->ready.question : target.ready.question;
  const bool only_connects = probe.way == ProbeSpec::Way::tcp && probe.send.empty();
  return only_connects || (!leader && probe.way == ProbeSpec::Way::command) ? nullptr : &probe;
}

}  // namespace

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
  constexpr std::size_t longest_stack = 200;
  std::unique_lock lock(mutex_);
  const std::map<std::string, std::string> roles = node.expected_crashes;
  const NodeLog::Position from = node.before_crash;
  lock.unlock();
  if (roles.empty()) return std::nullopt;
  const auto [output, errors] = node.log.lines_after(from, longest_stack);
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
