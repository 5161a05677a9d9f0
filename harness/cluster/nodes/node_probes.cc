// The probes of the nodes, and when nodes are ready.

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/use_awaitable.hpp>

#include "harness/cluster/builds/relative_paths.h"
#include "harness/cluster/groups/supervisor.h"
#include "harness/cluster/nodes/cluster_access.h"
#include "harness/cluster/nodes/node_life.h"

namespace ordeal::harness {
namespace {

namespace asio = boost::asio;
using std::chrono::milliseconds;
using std::chrono::steady_clock;

void add_access(NodeProbe& asked, const nemesis::Node& node, const ClusterAccess& access) {
  const std::vector<HeaderTemplate> common = access.headers(node);
  std::vector<HeaderTemplate>& headers = asked.question.request.headers;
  headers.insert(headers.begin(), common.begin(), common.end());
  if (uses_tls(asked.question)) asked.tls = access.tls_context();
}

}  // namespace

std::vector<ReadyProbe> NodeProcesses::ready_probes(const Node& node) const {
  std::vector<ReadyProbe> probes;
  for (const Role& role : target_.roles) {
    if (role.runs_on(node.name()) && !exists(hold_file(node.description.folder, role.name)))
      probes.push_back(role.ready);
  }
  return probes.empty() ? std::vector{target_.ready} : probes;
}

// Waits for the node's each-start steps, and then repeats the ready probe while the node lives, up to the deadline.
// Returns why the node is not ready; empty: it is.
asio::awaitable<std::string> NodeProcesses::poll_until_ready(const Node& node, milliseconds pause,
                                                             steady_clock::time_point deadline,
                                                             std::function<bool()> lives) {
  // The last probe gets its time, too; otherwise "no response within 2 ms" would hide the node's real response.
  constexpr milliseconds shortest_timeout{250}, longest_timeout{1000};
  const auto pending_step = [&] {
    const std::lock_guard lock(mutex_);
    return node.pending_step;
  };
  asio::steady_timer timer(co_await asio::this_coro::executor);
  for (std::string step = pending_step(); !step.empty(); step = pending_step()) {
    if (!lives() || steady_clock::now() >= deadline) co_return "a setup step has not succeeded: " + step;
    timer.expires_after(pause);
    co_await timer.async_wait(asio::use_awaitable);
  }
  std::vector<ReadyProbe> pending = ready_probes(node);
  NodeProbe probe = question(node.name(), pending.back().question);
  std::string why = "no probe has completed yet";
  while (lives() && steady_clock::now() < deadline) {
    const auto left = std::chrono::duration_cast<milliseconds>(deadline - steady_clock::now());
    const ProbeResponse answer = co_await ask(probe, std::clamp(left, shortest_timeout, longest_timeout));
    why = why_not(answer, pending.back().status, substitute(pending.back().matches, variables(node.name())));
    if (why.empty()) {
      pending.pop_back();
      if (pending.empty()) co_return why;
      probe = question(node.name(), pending.back().question);
    }
    timer.expires_after(probe.tls ? milliseconds(50) : pause);  // a handshake costs both sides about 1 ms of CPU
    co_await timer.async_wait(asio::use_awaitable);
  }
  co_return fmt::format("{}: {}", with_body(probe.question), why);
}

void NodeProcesses::await_ready(std::chrono::nanoseconds within) {
  await_ready(within, nodes());
}

void NodeProcesses::await_ready(std::chrono::nanoseconds within, const std::vector<nemesis::Node>& nodes) {
  const std::vector<Unready> late = unready(within, nodes);
  if (late.empty()) return;
  std::string message;
  for (const Unready& one : late) message += fmt::format("{}: {}\n", one.node, one.why);
  const Node& first = at(late.front().node);
  if (!target_.image && !target_.directory.starts_with('/')) {
    const std::string hint = relative_path_hint(target_.command, [](const std::string& path) {
      std::error_code ignored;
      return std::filesystem::is_regular_file(path, ignored);
    });
    if (!hint.empty()) message += fmt::format("hint: {}\n", hint);
  }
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
    asio::co_spawn(loop, poll_until_ready(at(node), milliseconds(20), steady_clock::now() + within, lives),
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
    if (const auto how = end_of(node)) {
      const char* hint = how->code() == 0 ? "; a server must stay in the foreground" : "";
      exited.push_back({node, "exited before all nodes were ready: " + how->text() + hint});
    }
    if (reasons[node].empty()) continue;
    late.push_back({node, fmt::format("not ready after {:g} s: {}", in_seconds(within), reasons[node])});
  }
  return exited.empty() ? late : exited;
}

milliseconds NodeProcesses::ready_within() const {
  return std::chrono::ceil<milliseconds>(target_.ready_within);
}

std::optional<std::string> NodeProcesses::why_not_ready(const nemesis::Node& node, milliseconds within) {
  const std::vector<Unready> late = unready(within, {node});
  return late.empty() ? std::nullopt : std::optional(late.front().why);
}

NodeProbe NodeProcesses::question(const nemesis::Node& node, const ProbeSpec& question) const {
  return this->question(node, question, {});
}

NodeProbe NodeProcesses::question(const nemesis::Node& node, const ProbeSpec& question,
                                  const MemberVariables& member) const {
  const Node& found = at(node);
  std::unique_lock lock(mutex_);
  NodeVariables values = found.variables;
  const Target& target = found.other ? *other_ : target_;
  lock.unlock();
  if (!target.image) values.binary = find_executable(target_, target.binary, values.binary);
  NodeProbe asked{.question = substitute(question, values, member),
                  .executable = {},
                  .node = found.description.sandbox,
                  .folder = found.description.folder,
                  .environment = environment_of(target, values),
                  .elsewhere = listeners_.ask_elsewhere,
                  .adapter = target_.client.running,
                  .endpoint = found.description.endpoint};
  if (question.way == ProbeSpec::Way::adapter && target_.client.kind != ClientKind::adapter)
    throw ClusterError(
        fmt::format("target {}: a probe uses `adapter`, which requires `client: adapter`", target_.name));
  require_askable(asked.question);
  if (question.way == ProbeSpec::Way::command) {
    asked.executable = asked.question.command.front();
    if (!asked.node.container) asked.executable = find_executable(target, asked.executable, values.binary);
  }
  add_access(asked, node, *access_);
  return asked;
}

NodeProbes NodeProcesses::probes_of(const nemesis::Node& name) const {
  const NodeVariables values = variables(name);
  NodeProbes probes{.node = name,
                    .endpoint = endpoint(name),

                    .claim = target_.leader,
                    .reading = target_.status_reading,
                    .tls = target_.tls.endpoint,
                    .only_members = !target_.roles.empty(),
                    .listed_group = tests_listed_group(target_) ? values.group : ""};
  probes.requests[ProbeKind::ready] = question(name, target_.ready.question);
  if (target_.leader) {
    probes.requests[ProbeKind::leader] = question(name, target_.leader->question);
    probes.claim->equals = substitute(target_.leader->equals, values);
    probes.claim->matches = substitute(target_.leader->matches, values);
    if (probes.reading && probes.reading->leader) probes.reading->leader = probes.claim;
  }
  const std::string origin = probes.origin();
  if (!target_.metrics_path.empty()) {
    probes.requests[ProbeKind::metrics].question = probe_at(origin + substitute(target_.metrics_path, values));
    add_access(probes.requests[ProbeKind::metrics], name, *access_);
  }
  const std::string status_path = substitute(target_.status_path, values);
  if (status_path.empty()) return probes;
  const StatusReading reading = probes.reading.value_or(StatusReading());
  if (reading.probe) {
    probes.requests[ProbeKind::status] = question(name, *reading.probe);
    return probes;
  }
  ProbeSpec& status = probes.requests[ProbeKind::status].question;
  if (reading.by_tcp) {
    status = {
        .way = ProbeSpec::Way::tcp, .address = (probes.tls ? "tls://" : "") + probes.endpoint, .send = status_path};
  } else {
    status.request = {.method = reading.method,
                      .url = origin + status_path,
                      .body = substitute(reading.body, values),
                      .headers = substitute_headers(reading.headers, values)};
  }
  add_access(probes.requests[ProbeKind::status], name, *access_);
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
  const ProbeSpec::Way way = target_.ready.question.way;
  const milliseconds pause(
      way == ProbeSpec::Way::command || way == ProbeSpec::Way::adapter || way == ProbeSpec::Way::grpc ? 20 : 2);
  const auto never = steady_clock::time_point::max();
  asio::co_spawn(monitor_->loop, poll_until_ready(node, pause, never, lives), done);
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
