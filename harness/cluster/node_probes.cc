// The probes of the nodes, and when nodes are ready.

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/use_awaitable.hpp>

#include "harness/cluster/first_start.h"
#include "harness/cluster/node_life.h"

namespace ordeal::harness {
namespace {

namespace asio = boost::asio;
using std::chrono::milliseconds;
using std::chrono::steady_clock;

// Repeats the ready probe while the node lives, up to the deadline. Returns why the node is not ready; empty: it is.
asio::awaitable<std::string> probe_until_ready(NodeProbes node, int status, milliseconds pause,
                                               steady_clock::time_point deadline, std::function<bool()> lives) {
  // The last probe gets its time, too; otherwise "no response within 2 ms" would hide the node's real response.
  constexpr milliseconds shortest_timeout{250}, longest_timeout{1000};
  const NodeQuestion& probe = node.requests.at(ProbeKind::ready);
  asio::steady_timer timer(co_await asio::this_coro::executor);
  std::string why = "no probe has completed yet";
  while (lives() && steady_clock::now() < deadline) {
    const auto left = std::chrono::duration_cast<milliseconds>(deadline - steady_clock::now());
    const ProbeAnswer answer = co_await ask(probe, std::clamp(left, shortest_timeout, longest_timeout));
    why = why_not(answer, status, node.ready_matches);
    if (why.empty()) co_return why;
    timer.expires_after(pause);
    co_await timer.async_wait(asio::use_awaitable);
  }
  co_return fmt::format("{}: {}", as_said(probe.question), why);
}

}  // namespace

void NodeProcesses::await_ready(std::chrono::nanoseconds within) {
  await_ready(within, nodes());
}

void NodeProcesses::await_ready(std::chrono::nanoseconds within, const std::vector<nemesis::Node>& nodes) {
  const std::vector<Unready> late = unready(within, nodes);
  if (late.empty()) return;
  std::string message;
  for (const Unready& one : late) message += fmt::format("{}: {}\n", one.node, one.why);
  const Node& first = at(late.front().node);
  const std::vector<std::string> lines = first.log.last_lines();
  throw ClusterError(fmt::format("{}{} {}", message, first.name(),
                                 lines.empty()
                                     ? fmt::format("produced no output (logs in {})", first.description.folder.native())
                                     : fmt::format("logged these last lines (full logs in {}):\n  {}",
                                                   first.description.folder.native(), fmt::join(lines, "\n  "))));
}

// Probes the nodes in parallel. If a node exits, returns at once, with only the nodes that have exited. That includes a
// node that was ready before: another program may have responded in its place.
std::vector<NodeProcesses::Unready> NodeProcesses::unready(std::chrono::nanoseconds within,
                                                           const std::vector<nemesis::Node>& nodes) {
  std::map<nemesis::Node, std::string> reasons;
  asio::io_context loop{1};
  for (const nemesis::Node& node : nodes) {
    const auto lives = [this, &node] { return !end_of(node); };
    asio::co_spawn(
        loop,
        probe_until_ready(probes_of(node), target_.ready.status, milliseconds(20), steady_clock::now() + within, lives),
        [&, lives](const std::exception_ptr& failure, const std::string& why) {
          if (failure) std::rethrow_exception(failure);
          reasons[node] = why;
          if (!lives()) loop.stop();
        });
    reasons[node] = "no probe has completed yet";
  }
  loop.run();
  std::vector<Unready> exited, late;
  for (const nemesis::Node& node : nodes) {
    if (const auto how = end_of(node)) exited.push_back({node, "exited before all nodes were ready: " + *how});
    if (reasons[node].empty()) continue;
    late.push_back({node, fmt::format("not ready after {:g} s: {}", in_seconds(within), reasons[node])});
  }
  return exited.empty() ? late : exited;
}

std::optional<std::string> NodeProcesses::why_not_ready(const nemesis::Node& node, milliseconds within) {
  const std::vector<Unready> late = unready(within, {node});
  return late.empty() ? std::nullopt : std::optional(late.front().why);
}

NodeQuestion NodeProcesses::question(const nemesis::Node& node, const Question& question) const {
  NodeQuestion asked = question_to(target_, question, at(node).description, variables(node));
  asked.elsewhere = listeners_.ask_elsewhere;
  return asked;
}

NodeProbes NodeProcesses::probes_of(const nemesis::Node& name) const {
  const NodeVariables values = variables(name);
  NodeProbes probes{.node = name,
                    .endpoint = endpoint(name),
                    .ready_matches = substitute(target_.ready.matches, values),
                    .claim = target_.leader,
                    .reading = target_.status_reading};
  probes.requests[ProbeKind::ready] = question(name, target_.ready.question);
  if (target_.leader) {
    probes.requests[ProbeKind::leader] = question(name, target_.leader->question);
    probes.claim->equals = substitute(target_.leader->equals, values);
    probes.claim->matches = substitute(target_.leader->matches, values);
    if (probes.reading && probes.reading->leader) probes.reading->leader = probes.claim;
  }
  const std::string origin = "http://" + probes.endpoint;
  if (!target_.metrics_path.empty())
    probes.requests[ProbeKind::metrics].question = question_at(origin + target_.metrics_path);
  if (target_.status_path.empty()) return probes;
  const StatusReading reading = probes.reading.value_or(StatusReading());
  Question& status = probes.requests[ProbeKind::status].question;
  if (reading.by_tcp) {
    status = {.way = Question::Way::tcp, .address = probes.endpoint, .send = target_.status_path};
  } else {
    status.request = {.method = reading.method, .url = origin + target_.status_path, .body = reading.body};
  }
  return probes;
}

void NodeProcesses::watch_readiness(const nemesis::Node& name) {
  Node& node = at(name);
  const pid_t life = life_of(node);
  const auto lives = [this, &node, life] { return life != 0 && life_of(node) == life; };
  const auto done = [this, &node, life](const std::exception_ptr& failure, const std::string& why) {
    const std::lock_guard lock(mutex_);
    if (failure || !why.empty() || !node.running || node.session != life) return;
    if (!node.ready) node.ready = steady_clock::now();
    node.joining = false;
  };
  const milliseconds pause(target_.ready.question.way == Question::Way::command ? 20 : 2);
  const auto never = steady_clock::time_point::max();
  asio::co_spawn(monitor_->loop, probe_until_ready(probes_of(name), target_.ready.status, pause, never, lives), done);
}

std::optional<steady_clock::time_point> NodeProcesses::ready_since(const nemesis::Node& name) const {
  const Node& node = at(name);
  const std::lock_guard lock(mutex_);
  return node.running ? node.ready : std::nullopt;
}

// The number of the started process; 0: it does not run.
pid_t NodeProcesses::life_of(const Node& node) const {
  const std::lock_guard lock(mutex_);
  return node.running ? node.session : 0;
}

}  // namespace ordeal::harness
