// How the lives of nodes begin, and when nodes are ready.

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <array>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/detached.hpp>
#include <tuple>
#include <utility>

#include "harness/cluster/first_start.h"
#include "harness/cluster/launch.h"
#include "harness/cluster/node_life.h"
#include "harness/cluster/process_table.h"
#include "harness/cluster/readiness.h"
#include "nemesis/inject/clock/clock_control.h"
#include "os/process.h"

namespace ordeal::harness {

namespace {

using std::chrono::milliseconds;
using std::chrono::steady_clock;

}  // namespace

void NodeProcesses::start(const nemesis::Node& name) {
  Node& node = at(name);
  const std::lock_guard one_at_a_time(starting_);
  {
    const std::lock_guard lock(mutex_);
    if (node.spare) return;
  }
  launch_one(node);
}

// The caller must hold starting_.
void NodeProcesses::launch_one(Node& node) {
  require_startable(node);
  if (!kill_all_of(node))
    throw ClusterError(fmt::format("{}: cannot be started: cannot kill the processes left from its previous start: {}",
                                   node.name(), fmt::join(processes(node.name()), ", ")));
  const NodeDescription& description = node.description;
  auto [variables, joined, other, prepared] = [&] {
    const std::lock_guard lock(mutex_);
    return std::tuple(node.variables, node.joined, node.other, std::exchange(node.prepared, true));
  }();
  const Target& target = other ? *other_ : target_;
  std::filesystem::path executable = description.executable;
  if (other) {
    variables.binary = find_executable(target_, target.binary, variables.binary);
    executable = find_executable(target, substitute(target.command[0], variables), variables.binary);
  }
  const std::vector<std::string> arguments = arguments_of(target, variables, joined);
  prepare_start(target, description, variables, !prepared);
  const std::string mark = fmt::format("{}{} at {:.3f} s: {} {}", starting_mark, node.name(), in_seconds(clock_()),
                                       executable.native(), fmt::join(arguments, " "));
  const std::array<os::Descriptor, 2> logs = node.log.open_for_start(mark);
  const os::Descriptor disk_socket(node.disk ? node.disk->begin_life() : -1);
  os::Command program{.arguments = arguments,
                      .environment = environment_of(target, variables),
                      .directory = description.folder,
                      .output = logs[0].get(),
                      .errors = logs[1].get()};
  program.arguments.insert(program.arguments.begin(), executable);
  program.environment[std::string(node_mark)] = description.folder.native();
  std::uintptr_t clock_page = 0;
  if (controls_clocks_) {
    program.at_first_instruction = [&](pid_t stopped) {
      std::unique_lock lock(mutex_);
      const nemesis::ClockSetting clocks = node.clocks;
      lock.unlock();
      clock_page = nemesis::control_clocks(stopped, clocks);
    };
  }
  const bool removing = [&] {
    const std::lock_guard lock(mutex_);
    node.starting = true;
    node.exit_wanted = false;
    node.may_end = false;
    return node.removing;
  }();
  if (removing) permit_exit(node.name(), being_removed);
  if (node.disk && node.disk->damaged()) permit_exit(node.name(), "one of its files was corrupted");
  try {
    watch(node, launch(program, description.sandbox, disk_socket.get()));
    const bool joining = [&] {
      const std::lock_guard lock(mutex_);
      node.clock_page = clock_page;
      return node.joining;
    }();
    if (joining) watch_readiness(node.name());
  } catch (const std::runtime_error& error) {
    const std::lock_guard lock(mutex_);
    node.starting = false;
    throw ClusterError(fmt::format("{}: cannot be started: {}", node.name(), error.what()));
  }
}

void NodeProcesses::require_startable(Node& node) {
  if (closed_) throw ClusterError(fmt::format("{}: cannot be started: the cluster was stopped", node.name()));
  std::unique_lock lock(mutex_);
  if (node.running && os::has_ended(node.session)) ended_.wait(lock, [&] { return !node.running; });
  if (node.running) throw ClusterError(fmt::format("{}: is already running (pid {})", node.name(), node.session));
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
  const std::vector<std::string> lines = first.log.last_lines();
  throw ClusterError(fmt::format("{}{} {}", message, first.name(),
                                 lines.empty()
                                     ? fmt::format("produced no output (logs in {})", first.description.folder.native())
                                     : fmt::format("logged these last lines (full logs in {}):\n  {}",
                                                   first.description.folder.native(), fmt::join(lines, "\n  "))));
}

std::vector<Unready> NodeProcesses::unready(std::chrono::nanoseconds within, const std::vector<nemesis::Node>& nodes) {
  std::vector<NodeProbes> awaited;
  for (const nemesis::Node& node : nodes) awaited.push_back(probes_of(node));
  return await_readiness(awaited, target_.ready.status, within,
                         [this](const nemesis::Node& name) { return end_of(name); });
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
                    .ready = question(name, target_.ready.question),
                    .ready_matches = substitute(target_.ready.matches, values),
                    .leader = std::nullopt,
                    .claim = target_.leader};
  if (!target_.leader) return probes;
  probes.leader = question(name, target_.leader->question);
  probes.claim->equals = substitute(target_.leader->equals, values);
  probes.claim->matches = substitute(target_.leader->matches, values);
  return probes;
}

void NodeProcesses::watch_readiness(const nemesis::Node& name) {
  Node& node = at(name);
  const pid_t life = life_of(node);
  const auto lives = [this, &node, life] { return life != 0 && life_of(node) == life; };
  const auto ready = [this, &node, life] {
    const std::lock_guard lock(mutex_);
    if (!node.running || node.session != life) return;
    if (!node.ready) node.ready = steady_clock::now();
    node.joining = false;
  };
  boost::asio::co_spawn(monitor_->loop, ask_until_ready(probes_of(name), target_.ready.status, lives, ready),
                        boost::asio::detached);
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
