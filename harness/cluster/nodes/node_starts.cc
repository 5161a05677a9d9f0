// How the lives of nodes begin.

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <array>
#include <tuple>
#include <utility>

#include "harness/cluster/builds/container.h"
#include "harness/cluster/nodes/launch.h"
#include "harness/cluster/nodes/node_life.h"
#include "harness/cluster/nodes/opened_files.h"
#include "harness/cluster/nodes/process_table.h"
#include "harness/cluster/sandbox/isolation.h"
#include "harness/record/directory/coverage_environment.h"
#include "harness/record/logs/sanitizer_reports.h"
#include "harness/record/logs/sdk_assertions.h"
#include "nemesis/inject/network/node_sockets.h"
#include "os/process.h"
#include "simulator/guest/guest.h"

namespace ordeal::harness {

int NodeProcesses::Node::intercept_calls(bool for_clocks, bool with_reads) {
  nemesis::CallListener::Handlers handlers;
  if (for_clocks) handlers.before_exec = [this](pid_t thread) { clock->before_exec(thread); };
  handlers.observe = [this](pid_t thread, const seccomp_data& call) { outside->observe(thread, call); };
  if (!simulator::guest::is_active)  // the simulator reports them itself
    handlers.before_open =
        std::bind_front(&OpenedFiles::before_open, OpenedFiles(description.folder.parent_path().parent_path()));
  if (nemesis::Relay* const relay = nemesis::Relay::active(); relay != nullptr && can_relay()) {
    handlers.socket_call = std::bind_front(&nemesis::NodeSockets::handle,
                                           std::make_shared<nemesis::NodeSockets>(*relay, description.sandbox.address));
  }
  handlers.with_reads = outside->begin_life() || with_reads;
  if (disk) return disk->begin_life(handlers);
  // The simulator relays all calls on files or none, and each relayed call takes virtual time.
  return simulator::guest::is_active ? -1 : listener.emplace(handlers).release_socket();
}

void NodeProcesses::start(const nemesis::Node& name) {
  Node& node = at(name);
  const std::lock_guard one_at_a_time(starting_);
  {
    const std::lock_guard lock(mutex_);
    if (node.spare) return;
  }
  launch_one(node);
}

void NodeProcesses::start_alone(const nemesis::Node& name) {
  Node& node = at(name);
  const std::lock_guard one_at_a_time(starting_);
  is_unobserved_ = true;
  closed_ = false;
  if (node.disk) node.disk->stop_tracking();
  launch_one(node);
}

// The caller must hold starting_.
void NodeProcesses::launch_one(Node& node) {
  require_startable(node);
  if (!kill_all_of(node))
    throw ClusterError(fmt::format("{}: cannot be started: cannot kill the processes left from its previous start: {}",
                                   node.name(), fmt::join(processes(node.name()), ", ")));
  const NodeDescription& description = node.description;
  auto [variables, joined, other, prepared, once] = [&] {
    const std::lock_guard lock(mutex_);
    return std::tuple(node.variables, node.joined, node.other, std::exchange(node.prepared, true),
                      std::exchange(node.arguments_once, {}));
  }();
  if (other && !target_.image) variables.binary = find_executable(target_, other_->binary, variables.binary);
  JoinedRole joined_role{joined ? replica_role() : nullptr, description.variables};
  joined_role.first_variables.binary = variables.binary;
  joined_role.first_variables.captured = variables.captured;
  const Target target = target_of_node(other ? *other_ : target_, variables, joined_role);
  std::filesystem::path executable = description.executable;
  std::vector<std::string> arguments;
  if (const auto& container = description.sandbox.container) {
    const Image image = container->select(other);
    variables.binary = image.entrypoint_text();
    executable = substitute(target.command[0], variables);
    arguments = image.arguments;
  } else if (other) {
    executable = find_executable(target, substitute(target.command[0], variables), variables.binary);
  }
  prepare_node(node, target, variables, !prepared);
  for (std::string& argument : arguments_of(target, variables, joined)) arguments.push_back(std::move(argument));
  for (std::string& argument : substitute(once, variables)) arguments.push_back(std::move(argument));
  arguments.insert(arguments.begin(), executable);
  // This finds the credentials that the mark must not show.
  node.start_log.add(describe_start(target, variables, arguments), clock_(), other);
  const std::string mark =
      fmt::format("{}{} at {:.3f} s: {}", starting_mark, node.name(), in_seconds(clock_()), fmt::join(arguments, " "));
  if (target.raft_events && !prepared) node.log.mark(fmt::format("{}{}", new_server_mark, variables.id));
  for (const ExitMessage& declared : node.starts == 0 ? target.exit_messages : std::vector<ExitMessage>())
    node.log.mark(std::string(exit_message_mark) + declared.message);
  const std::array<os::Descriptor, 2> logs = node.log.open_for_start(mark);
  const os::Descriptor disk_socket(node.intercept_calls(controls_clocks_, intercepts_reads_));
  os::Command program{.arguments = arguments,
                      .environment = environment_of(target, variables),
                      .inherits_environment = false,
                      .directory = description.folder / substitute(target.directory, variables),
                      .output = logs[0].get(),
                      .errors = logs[1].get()};
  add_sdk_environment(sdk_output_file(description.folder, ++node.starts), program.environment);
  if (target.checks_sanitizers) send_sanitizer_reports_to_log(program.environment);
  program.environment[std::string(node_mark)] = description.folder.native();
  if (!description.sandbox.container) {
    add_coverage_environment(description.folder, program.environment);
    program.environment.merge(inherited_by_nodes());
  }
  if (controls_clocks_) program.at_first_instruction = [&](pid_t stopped) { node.clock->control(stopped); };
  const bool removing = [&] {
    const std::lock_guard lock(mutex_);
    node.starting = true;
    node.exit_wanted = node.is_overdue = false;
    node.may_abort = node.is_damaged = node.is_leaving = node.may_stay = false;
    node.survived_disk_error.reset();
    node.has_halted = false;
    node.awaits_restart = false;
    node.started_as_removed = node.removals > 0;
    return node.started_as_removed;
  }();
  if (removing && exits_when_removed()) permit_exit(node.name(), being_removed);
  if (node.disk && node.disk->damaged()) permit_exit(node.name(), "one of its files was corrupted");
  try {
    watch(node, launch(program, description.sandbox, disk_socket.get()));
    const bool joining = [&] {
      const std::lock_guard lock(mutex_);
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

}  // namespace ordeal::harness
