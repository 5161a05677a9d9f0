// What the nemesis changes for a node's next life: its version, its data, its place in the membership.

#include <fmt/format.h>

#include <algorithm>
#include <system_error>

#include "harness/cluster/groups/group_watch.h"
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
  const std::vector<nemesis::Node> hosts = replica_hosts(target_);
  nemesis::Nodes names(hosts.begin(), hosts.end());
  for (const nemesis::Node& member : members()) names.erase(member);
  const std::lock_guard lock(mutex_);
  for (const auto& node : nodes_)
    if (node->spare || node->is_member == false) names.insert(node->name());
  return names;
}

const Role* NodeProcesses::replica_role() const {
  return role_of_group(target_, group_watch_->under_test().name);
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
  const Role* role = replica_role();
  if (!target_.roles.empty()) {
    const std::lock_guard lock(mutex_);
    node.is_member = true;
    if (role == nullptr) return;
  }
  expect_exit(name);
  if (!kill_all_of(node))
    throw ClusterError(fmt::format("{}: cannot be replaced: its processes are still running after SIGKILL", name));
  empty_data(node, role != nullptr ? role->data : "");
  {
    const std::lock_guard lock(mutex_);
    node.variables.id = number;
    std::vector<NodeVariables> members;
    for (const auto& other : nodes_) {
      const bool has_other_role = role != nullptr && !role->runs_on(other->name());
      if (other.get() == &node || beside.contains(other->name()) || has_other_role) members.push_back(other->variables);
    }
    std::stable_partition(members.begin(), members.end(),
                          [&](const NodeVariables& member) { return member.node == first; });
    set_members(node.variables, target_, members);
    node.become_member();
    node.joined = node.joining = true;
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
std::uintmax_t NodeProcesses::empty_data(Node& node, const std::string& directory) {
  const std::filesystem::path path = directory.empty() ? node.description.data : node.description.data / directory;
  std::error_code error;
  const std::uintmax_t removed = std::filesystem::remove_all(path, error);
  const bool keeps_damage =
      !directory.empty() && node.disk && node.disk->damaged();  // it may be in another role's file
  if (node.disk) node.disk->forget();
  if (keeps_damage) node.disk->damage();
  if (!error) std::filesystem::create_directories(path, error);
  if (error) throw ClusterError(fmt::format("{}: cannot be emptied: {}", path.native(), error.message()));
  if (listeners_.emptied) listeners_.emptied(node.name());
  const std::lock_guard lock(mutex_);
  if (directory.empty()) node.prepared = false;
  return removed - std::min<std::uintmax_t>(removed, 1);  // the folder itself was counted, too
}

void NodeProcesses::retire(const nemesis::Node& name) {
  Node& node = at(name);
  const std::lock_guard one_at_a_time(starting_);
  const bool is_only_replica = target_.roles.empty() || (replica_role() != nullptr && !is_supervised(target_, name));
  {
    const std::lock_guard lock(mutex_);
    if (!target_.roles.empty()) node.is_member = false;
    if (!is_only_replica) return;
    node.spare = true;
  }
  expect_exit(name);
  if (!kill_all_of(node)) throw ClusterError(fmt::format("{}: its processes are still running after SIGKILL", name));
}

}  // namespace ordeal::harness
