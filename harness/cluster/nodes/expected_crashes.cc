// The crashes that an action causes on purpose, as with a failpoint.

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/detached.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/use_awaitable.hpp>

#include "harness/cluster/nodes/node_life.h"
#include "harness/record/events/reason_for_end.h"

namespace ordeal::harness {

void NodeProcesses::expect_crash(const nemesis::Node& name, const std::string& pattern) {
  Node& node = at(name);
  std::unique_lock lock(mutex_);
  if (!node.expected_crashes.insert(pattern).second) return;
  const bool is_first = node.expected_crashes.size() == 1;
  lock.unlock();
  node.log.mark(std::string(expected_crash_mark) + pattern);
  if (is_first) boost::asio::co_spawn(monitor_->loop, watch_for_survival(node), boost::asio::detached);
}

std::optional<std::string> NodeProcesses::expected_crash_line(const Node& node) const {
  constexpr std::size_t longest_stack = 200;
  std::unique_lock lock(mutex_);
  const std::set<std::string> patterns = node.expected_crashes;
  lock.unlock();
  if (patterns.empty()) return std::nullopt;
  const std::vector<std::string> lines = node.log.last_lines(longest_stack);
  for (const std::string& pattern : patterns) {
    if (auto line = final_crash_line(lines, pattern)) return line;
  }
  return std::nullopt;
}

// A node that keeps serving has recovered from its failpoint, so that line must not excuse a later exit. Time alone
// would prove nothing, because the node may be paused or writing a core dump. Neither would an accepted connection.
boost::asio::awaitable<void> NodeProcesses::watch_for_survival(Node& node) {
  constexpr std::chrono::milliseconds interval{200};
  constexpr int responses_of_survivor = 4;
  const ProbeSpec& probe = target_.leader ? target_.leader->question : target_.ready.question;
  if (probe.way == ProbeSpec::Way::tcp && probe.send.empty()) co_return;
  boost::asio::steady_timer timer(monitor_->loop);
  while (true) {
    timer.expires_after(interval);
    co_await timer.async_wait(boost::asio::use_awaitable);
    const pid_t life = life_of(node);
    if (life == 0 || !expected_crash_line(node)) continue;
    const NodeLog::Position after_line = node.log.end();
    const NodeProbe request = question(node.name(), probe);
    int responses = 0;
    while (responses < responses_of_survivor && life_of(node) == life) {
      timer.expires_after(interval);
      co_await timer.async_wait(boost::asio::use_awaitable);
      const ProbeResponse response = co_await ask(request, 5 * interval);
      if (response.status != 0) ++responses;
    }
    if (life_of(node) != life) continue;
    node.log.skip_to(after_line);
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
