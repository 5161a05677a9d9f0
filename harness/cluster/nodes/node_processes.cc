#include "harness/cluster/nodes/node_processes.h"

#include <fmt/format.h>

#include <system_error>
#include <utility>

#include "harness/cluster/groups/group_watch.h"
#include "harness/cluster/leader/leader_tracker.h"
#include "harness/cluster/leader/peer_capture.h"
#include "harness/cluster/nodes/cluster_access.h"
#include "harness/cluster/nodes/node_life.h"
#include "harness/record/directory/coverage_environment.h"
#include "harness/record/redaction/printable.h"

namespace ordeal::harness {

namespace {

void make_folders(const std::vector<NodeDescription>& nodes) {
  for (const NodeDescription& node : nodes) {
    std::error_code error;
    std::filesystem::create_directories(node.data, error);
    if (error) throw ClusterError(fmt::format("{}: cannot be created: {}", node.data.native(), error.message()));
  }
}

// Adds the files that ordeal itself asks a node to write.
std::vector<std::string> ignored_outside_files(const Target& target, const std::string& node) {
  std::vector<std::string> patterns = target.ignored_outside;
  patterns.insert(patterns.end(),
                  {standard_output, standard_error, "antithesis-*.jsonl", "sdk.jsonl", "sdk-*.jsonl",
                   fmt::format("{}*", backup_file), fmt::format("*/{}/{}/*", coverage_directory, node)});
  return patterns;
}

}  // namespace

NodeProcesses::NodeProcesses(const Target& target, std::vector<SandboxNode> nodes, std::filesystem::path binary,
                             std::filesystem::path run_folder, RunClock clock, Listeners listeners, int spares,
                             bool watch_disks)
    : target_(target),
      other_(target.upgrade ? std::optional(other_version_of(target)) : std::nullopt),
      own_namespace_(os::open_file("/proc/thread-self/ns/net")),
      descriptions_(describe_nodes(target, nodes, binary, run_folder, static_cast<std::size_t>(spares))),
      clock_(std::move(clock)),
      listeners_(std::move(listeners)),
      next_number_(static_cast<int>(descriptions_.size()) + 1) {
  make_folders(descriptions_);
  access_ = std::make_shared<ClusterAccess>(target, descriptions_, run_folder);
  const std::size_t members = descriptions_.size() - static_cast<std::size_t>(spares);
  for (const NodeDescription& node : descriptions_) {
    nodes_.push_back(std::make_unique<Node>(node));
    nodes_.back()->spare = nodes_.size() > members;
    nodes_.back()->variables.captured = std::bind_front(&ClusterAccess::captured, access_, node.sandbox.name);
    nodes_.back()->clock =
        std::make_unique<nemesis::NodeClock>([this, &node] { return NodeProcesses::processes(node.sandbox.name); });
    nodes_.back()->outside.emplace(node.sandbox.name, node.data, ignored_outside_files(target, node.sandbox.name),
                                   std::bind_front(&NodeProcesses::report_outside_file, this));
    if (watch_disks) {
      nodes_.back()->disk = std::make_unique<nemesis::NodeDisk>(
          node.data, node.folder / "unsynced",
          [this, name = node.sandbox.name] { permit_exit(name, disk_error_injected); }, target.journaled_names);
    }
  }
  std::vector<std::filesystem::path> folders;
  std::vector<NodeProbes> probes;
  for (const NodeDescription& node : descriptions_) {
    folders.push_back(node.folder);
    probes.push_back(probes_of(node.sandbox.name));
  }
  group_watch_ = std::make_unique<GroupWatch>(target_, *this);
  observer_ = std::make_unique<ClusterObserver>(probes, [this] { return this->members(); }, clock_);
  monitor_ = std::make_unique<Monitor>(std::move(folders), target);
}

NodeProcesses::~NodeProcesses() {
  stop_all(std::chrono::milliseconds(0));
  for (const auto& node : nodes_) node->clock->stop();
}

NodeProcesses::Node& NodeProcesses::at(const nemesis::Node& name) const {
  for (const auto& node : nodes_)
    if (node->name() == name) return *node;
  throw ClusterError(fmt::format("{}: this cluster has no such node", name));
}

std::vector<nemesis::Node> NodeProcesses::nodes() const {
  const std::lock_guard lock(mutex_);
  std::vector<nemesis::Node> names;
  for (const auto& node : nodes_)
    if (!node->spare) names.push_back(node->name());
  return names;
}

std::vector<nemesis::Node> NodeProcesses::members() const {
  if (target_.roles.empty()) return nodes();
  std::vector<nemesis::Node> names = group_watch_->under_test().members;
  const std::lock_guard lock(mutex_);
  for (const auto& node : nodes_) {
    if (node->is_member == false) std::erase(names, node->name());
    if (node->is_member == true && std::ranges::count(names, node->name()) == 0) names.push_back(node->name());
  }
  return names;
}

nemesis::GroupFate NodeProcesses::fate_of_group() const {
  return group_watch_->fate();
}

std::vector<nemesis::Node> NodeProcesses::serving_nodes() const {
  std::vector<nemesis::Node> names = nodes();
  // A removed server that shares its node keeps running, and rejects the keys of its former group.
  const nemesis::Nodes removed = replica_role() != nullptr ? spares() : nemesis::Nodes();
  std::erase_if(names, [&](const nemesis::Node& node) {
    return !has_duty(target_, node, &Role::serves) || removed.contains(node);
  });
  return names;
}

std::map<std::string, nemesis::GroupView> NodeProcesses::groups() const {
  return group_watch_->views();
}

void NodeProcesses::watch_groups() {
  group_watch_->start();
  const std::string group = group_watch_->under_test().name;
  for (const auto& node : nodes_) {
    std::unique_lock lock(mutex_);
    node->variables.group = group;
    lock.unlock();
    observer_->set_probes(probes_of(node->name()));
  }
}

std::vector<std::filesystem::path> NodeProcesses::outputs(const nemesis::Node& node) const {
  at(node).log.flush();  // the caller is about to read them
  const std::filesystem::path& folder = at(node).description.folder;
  return {folder / standard_output, folder / standard_error};
}

std::unique_ptr<TrafficCapture> NodeProcesses::capture_traffic() {
  return capture_traffic_here(*this, all_nodes(), all_nodes(), clock_);
}

PeerPacketSource NodeProcesses::capture_peer_packets() {
  return capture_peer_packets_here(*this, all_nodes(), all_nodes(), clock_);
}

std::string NodeProcesses::endpoint(const nemesis::Node& node) const {
  return at(node).description.endpoint;
}

std::shared_ptr<const ClusterGuide> NodeProcesses::guide() const {
  auto guide = std::make_shared<ClusterGuide>();
  for (const nemesis::Node& node : all_nodes()) {
    if (!has_duty(target_, node, &Role::serves)) continue;
    guide->nodes.push_back({.node = node, .endpoint = endpoint(node)});
    auto ports = variables(node).ports;
    for (const auto& [name, port] : ports[node]) guide->nodes.back().ports.push_back(std::to_string(port));
  }
  // The leader of one group is no help with the keys of another.
  if (!target_.groups && (target_.roles.empty() || find_role(target_, target_.group)->serves))
    guide->leader = [this] { return leader(); };
  if (LeaderTracker* tracker = observer_->leader_tracker()) {
    guide->on_not_leader = std::bind_front(&LeaderTracker::rejected, tracker);
    guide->on_write_accepted = std::bind_front(&LeaderTracker::accepted_write, tracker);
  }
  return guide;
}

std::string NodeProcesses::address(const nemesis::Node& node) const {
  return node == nemesis::clients_name ? Network::harness_address() : at(node).description.sandbox.address;
}

int NodeProcesses::network_namespace(const nemesis::Node& node) const {
  return node == nemesis::clients_name ? own_namespace_.get() : at(node).description.sandbox.network_namespace;
}

std::filesystem::path NodeProcesses::hosts_file(const nemesis::Node& node) const {
  return at(node).description.sandbox.hosts;
}

std::optional<std::uint16_t> NodeProcesses::peer_port(const nemesis::Node& node) const {
  const std::string& name = target_.loopback.peer_port;
  if (name.empty() || node == nemesis::clients_name) return peer_port_of(target_, node);
  return at(node).description.variables.ports.at(node).at(name);
}

nemesis::NodeDisk* NodeProcesses::disk(const nemesis::Node& node) const {
  return at(node).disk.get();
}

void NodeProcesses::report_outside_file(const nemesis::OutsideFile& file) const {
  if (!listeners_.outside_file || is_unobserved_) return;
  nemesis::OutsideFile shown = file;
  shown.path = printable(file.path);
  // In a container, an older file comes from the image, which no run changes.
  if (at(file.node).description.sandbox.container && file.use == nemesis::OutsideFile::Use::left_over)
    shown.use = nemesis::OutsideFile::Use::written;
  listeners_.outside_file(shown);
}

std::filesystem::path NodeProcesses::data_folder(const nemesis::Node& node) const {
  return at(node).description.data;
}

}  // namespace ordeal::harness
