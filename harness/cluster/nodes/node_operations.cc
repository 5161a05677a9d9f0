// What an operator does to the nodes' processes and files: shutting a cluster down, preparing a new one from a backup
// or from a survivor, and moving a server to another node.

#include <algorithm>
#include <csignal>
#include <filesystem>

#include "harness/cluster/nodes/node_life.h"
#include "harness/record/logs/log_marks.h"

namespace ordeal::harness {

bool NodeProcesses::stop_and_retire(const nemesis::Node& name) {
  constexpr std::chrono::seconds usual_limit{15};
  Node& node = at(name);
  {
    const std::scoped_lock lock(starting_, mutex_);
    node.spare = true;
  }
  const bool was_running = !processes(name).empty();
  expect_exit(name);
  signal_all_of(node, target_.stop_signal);
  signal_all_of(node, SIGCONT);
  const bool has_stopped = was_running && await_exit(name, stops_within().value_or(usual_limit));
  retire(name);
  return has_stopped;
}

void NodeProcesses::mark_rearrangement() {
  for (const auto& node : nodes_) node->log.mark(rearranged_mark);
}

void NodeProcesses::prepare_restore(bool repeats_setup) {
  const std::lock_guard one_at_a_time(starting_);
  mark_rearrangement();
  for (const MemberVariables& founder : descriptions_.front().variables.cluster) {
    Node& node = at(founder.node);
    empty_data(node);
    const std::lock_guard lock(mutex_);
    NodeVariables first = node.description.variables;
    first.captured = node.variables.captured;
    node.variables = first;
    node.joined = false;
    node.prepared = node.has_started = !repeats_setup;
    node.become_member();
  }
  for (const nemesis::Node& name : nodes()) {
    observer_->set_probes(probes_of(name));
    write_files(name, target_.files);
  }
  observer_->forget_terms();
}

void NodeProcesses::prepare_recovery(const nemesis::Node& survivor) {
  Node& node = at(survivor);
  const std::lock_guard one_at_a_time(starting_);
  mark_rearrangement();
  observer_->forget_terms();
  const std::lock_guard lock(mutex_);
  set_members(node.variables, target_, {node.variables});
  node.become_member();
}

void NodeProcesses::add_arguments_once(const nemesis::Node& name, const std::vector<std::string>& arguments) {
  Node& node = at(name);
  const std::lock_guard lock(mutex_);
  node.arguments_once = arguments;
}

void NodeProcesses::move_server(const nemesis::Node& from, const nemesis::Node& to) {
  stop_and_retire(from);
  retire(to);
  Node &former = at(from), &node = at(to);
  const std::lock_guard one_at_a_time(starting_);
  mark_rearrangement();
  empty_data(node);
  for (const std::filesystem::path& entry : std::filesystem::directory_iterator(former.description.data))
    std::filesystem::rename(entry, node.description.data / entry.filename());
  empty_data(former);
  {
    const std::lock_guard lock(mutex_);
    node.variables.id = std::exchange(former.variables.id, new_number());
    node.joined = former.joined;
    node.other = former.other;
    node.prepared = node.has_started = true;
    node.become_member();
    std::vector<NodeVariables> members;
    for (const auto& one : nodes_) {
      if (!one->spare) members.push_back(one->variables);
    }
    set_members(node.variables, target_, members);
  }
  observer_->set_probes(probes_of(to));
  write_files(to, target_.files);
  launch_one(node);
}

}  // namespace ordeal::harness
