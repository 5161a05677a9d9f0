// What the nemesis changes for a node's next life: its version, its data, its place in the membership.

#include <fmt/format.h>

#include <algorithm>
#include <system_error>

#include "harness/cluster/nodes/node_life.h"

namespace ordeal::harness {

void NodeProcesses::set_version(const nemesis::Node& name, bool other) {
  if (!other_) return Cluster::set_version(name, other);
  Node& node = at(name);
  const std::lock_guard lock(mutex_);
  node.other = other;
}

std::vector<nemesis::Node> NodeProcesses::all_nodes() const {
  std::vector<nemesis::Node> names;
  for (const auto& node : nodes_) names.push_back(node->name());
  return names;
}

nemesis::Nodes NodeProcesses::spares() const {
  const std::lock_guard lock(mutex_);
  nemesis::Nodes names;
  for (const auto& node : nodes_)
    if (node->spare) names.insert(node->name());
  return names;
}

NodeVariables NodeProcesses::variables(const nemesis::Node& node) const {
  const Node& found = at(node);
  const std::lock_guard lock(mutex_);
  return found.variables;
}

void NodeProcesses::start_anew(const nemesis::Node& name, int number, const nemesis::Nodes& beside,
                               const nemesis::Node& first) {
  Node& node = at(name);
  const std::lock_guard one_at_a_time(starting_);
  expect_exit(name);
  if (!kill_all_of(node))
    throw ClusterError(fmt::format("{}: cannot be replaced: its processes are still running after SIGKILL", name));
  empty_data(node);
  {
    const std::lock_guard lock(mutex_);
    node.variables.id = number;
    std::vector<NodeVariables> members;
    for (const auto& other : nodes_) {
      if (other.get() == &node || beside.contains(other->name())) members.push_back(other->variables);
    }
    std::stable_partition(members.begin(), members.end(),
                          [&](const NodeVariables& member) { return member.node == first; });
    set_members(node.variables, target_, members);
    node.joined = true;
    node.joining = true;
    node.removing = false;
    node.spare = false;
  }
  observer_->set_probes(probes_of(name));
  launch_one(node);
}

void NodeProcesses::note_place(const nemesis::Node& name, int number, bool spare) {
  Node& node = at(name);
  std::unique_lock lock(mutex_);
  node.variables.id = number;
  node.spare = spare;
  lock.unlock();
  observer_->set_probes(probes_of(name));
}

std::uintmax_t NodeProcesses::empty_data(const nemesis::Node& name) {
  const std::lock_guard one_at_a_time(starting_);
  return empty_data(at(name));
}

// The caller must hold starting_.
std::uintmax_t NodeProcesses::empty_data(Node& node) {
  std::error_code error;
  const std::uintmax_t removed = std::filesystem::remove_all(node.description.data, error);
  if (node.disk) node.disk->forget();
  if (!error) std::filesystem::create_directories(node.description.data, error);
  if (error) {
    throw ClusterError(fmt::format("{}: cannot be emptied: {}", node.description.data.native(), error.message()));
  }
  if (listeners_.emptied) listeners_.emptied(node.name());
  const std::lock_guard lock(mutex_);
  node.prepared = false;
  return removed - std::min<std::uintmax_t>(removed, 1);  // the folder itself was counted, too
}

void NodeProcesses::retire(const nemesis::Node& name) {
  Node& node = at(name);
  const std::lock_guard one_at_a_time(starting_);
  {
    const std::lock_guard lock(mutex_);
    node.spare = true;
  }
  expect_exit(name);
  if (!kill_all_of(node)) throw ClusterError(fmt::format("{}: its processes are still running after SIGKILL", name));
}

}  // namespace ordeal::harness
