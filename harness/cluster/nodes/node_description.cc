#include "harness/cluster/nodes/node_description.h"

#include <fmt/format.h>

#include <algorithm>

#include "harness/cluster/builds/container.h"
#include "harness/cluster/builds/find_binary.h"
#include "harness/cluster/nodes/cluster_error.h"
#include "harness/cluster/sandbox/init.h"
#include "harness/cluster/sandbox/isolation.h"
#include "harness/cluster/sandbox/private_home.h"
#include "harness/spec/target/loopback_section.h"

namespace ordeal::harness {

// The command usually begins with ${binary} or the binary's name. A wrapper (strace, a script) is looked up likewise.
std::filesystem::path find_executable(const Target& target, const std::string& name,
                                      const std::filesystem::path& binary) {
  if (target.image) return name;  // launch() looks it up in the image
  if (name == target.binary || name == binary.native()) return binary;
  if (const auto found = find_binary(name, binary.parent_path())) return *found;
  throw ClusterError(fmt::format(
      "target {}: command: {} was not found or is not executable; install it or specify its path", target.name, name));
}

namespace {

std::optional<OwnImage> image_of_node(const Target& target, const std::string& node,
                                      const std::filesystem::path& binary) {
  for (const Role& role : target.roles) {
    if (role.image && role.runs_on(node)) return role.image;
  }
  return target.image ? std::optional(OwnImage{binary, *target.image}) : std::nullopt;
}

std::vector<NodeVariables> variables_of(const Target& target, const std::vector<SandboxNode>& nodes,
                                        const std::filesystem::path& binary, const std::filesystem::path& run_folder,
                                        std::size_t spares) {
  std::vector<NodeVariables> all;
  for (const SandboxNode& node : nodes) {
    NodeVariables& variables = all.emplace_back();
    variables.node = node.name;
    variables.id = static_cast<int>(all.size());
    variables.ip = node.address;
    variables.data = run_folder / "nodes" / node.name / "data";
    const std::optional<OwnImage> image = image_of_node(target, node.name, binary);
    variables.binary = image ? load_image(image->path, image->spec).entrypoint_text() : binary.native();
    for (const Role& role : target.roles) variables.roles[role.name] = role.nodes;
    if (target.groups) variables.group_size = target.groups->size;
    variables.ports = loopback_ports(target.loopback, static_cast<int>(nodes.size()));
  }
  const auto first_spare = all.end() - static_cast<std::ptrdiff_t>(std::min(spares, all.size()));
  const std::vector<NodeVariables> members(all.begin(), first_spare);
  for (NodeVariables& variables : all) set_members(variables, target, members);
  return all;
}

}  // namespace

Target target_of_node(Target target, const NodeVariables& node, const JoinedRole& joined) {
  if (!is_supervised(target, node.node)) return target_of_node(target, node.node, "", joined);
  for (Role& role : target.roles) {
    std::string& program = (role.command.empty() ? target.command : role.command).front();
    if (role.runs_on(node.node) && program.find("${") == std::string::npos)
      program = find_executable(target, program, node.binary);
  }
  return target_of_node(target, node.node, std::filesystem::read_symlink("/proc/self/exe"), joined);
}

Target other_version_of(const Target& target) {
  Target other = target;
  const OtherVersion& version = *target.upgrade;
  other.running_version = version.running_version;
  if (!version.binary.empty()) other.binary = version.binary;
  if (!version.command.empty()) other.command = version.command;
  other.command.insert(other.command.end(), version.words.begin(), version.words.end());
  for (const auto& [name, value] : version.environment) other.environment[name] = value;
  return other;
}

std::vector<std::string> arguments_of(const Target& target, const NodeVariables& variables, bool joins) {
  std::vector<std::string> arguments = substitute({target.command.begin() + 1, target.command.end()}, variables);
  const auto add = [&](const std::vector<std::string>& words) {
    for (std::string& word : substitute(words, variables)) arguments.push_back(std::move(word));
  };
  const bool is_first = !joins && !variables.cluster.empty() && variables.cluster.front().node == variables.node;
  add(is_first ? target.words_of_first : target.words_of_others);
  if (joins && target.members && target.roles.empty()) add(target.members->join);  // a role has them in its command
  return arguments;
}

std::map<std::string, std::string> environment_of(const Target& target, const NodeVariables& variables) {
  std::map<std::string, std::string> environment;
  for (const auto& [name, value] : target.environment) environment[name] = substitute(value, variables);
  return environment;
}

void set_members(NodeVariables& node, const Target& target, const std::vector<NodeVariables>& members) {
  node.members.clear();
  node.cluster.clear();
  for (const NodeVariables& member : members) {
    node.members += (node.members.empty() ? "" : ",") + substitute(target.member, member);
    node.cluster.push_back({.node = member.node, .id = std::to_string(member.id), .ip = member.ip});
  }
}

std::vector<NodeDescription> describe_nodes(const Target& target, const std::vector<SandboxNode>& nodes,
                                            const std::filesystem::path& binary,
                                            const std::filesystem::path& run_folder, std::size_t spares) {
  if (target.command.empty()) throw ClusterError(fmt::format("target {}: command: must not be empty", target.name));
  const std::filesystem::path folder = std::filesystem::absolute(run_folder);
  const std::filesystem::path program = std::filesystem::absolute(binary);
  const std::vector<NodeVariables> all = variables_of(target, nodes, program, folder, spares);
  const auto home = target.private_home && !target.image ? std::make_shared<PrivateHome>(folder) : nullptr;
  std::vector<NodeDescription> descriptions;
  for (std::size_t i = 0; i < nodes.size(); ++i) {
    const NodeVariables& variables = all[i];
    NodeDescription& node = descriptions.emplace_back();
    node.sandbox = nodes[i];
    node.data = variables.data;
    node.folder = node.data.parent_path();
    const Target own = target_of_node(target, variables);
    if (const auto image = image_of_node(target, variables.node, program)) {
      node.sandbox.container = std::make_shared<Container>(own, image->path);
    } else {
      node.sandbox.private_home = home;
    }
    node.executable = find_executable(own, substitute(own.command[0], variables), program);
    node.variables = variables;
    node.endpoint = substitute(own.endpoint, variables);
    if (!loopback_subnet().empty()) require_free_port(node.sandbox, node.endpoint);
  }
  return descriptions;
}

}  // namespace ordeal::harness
