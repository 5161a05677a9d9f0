#include "harness/spec/target/roles.h"

#include <fmt/format.h>

#include <algorithm>
#include <boost/algorithm/string/replace.hpp>
#include <set>

#include "harness/spec/target/target.h"

namespace ordeal::harness {

bool Role::runs_on(const std::string& node) const {
  return std::ranges::count(nodes, node) > 0;
}

const Role* find_role(const Target& target, const std::string& name) {
  const auto role = std::ranges::find(target.roles, name, &Role::name);
  return role == target.roles.end() ? nullptr : &*role;
}

bool tests_listed_group(const Target& target) {
  return target.groups && find_role(target, target.group) == nullptr;
}

int cluster_size(const Target& target, int without_roles) {
  std::set<std::string> nodes;
  for (const Role& role : target.roles) nodes.insert(role.nodes.begin(), role.nodes.end());
  return nodes.empty() ? without_roles : static_cast<int>(nodes.size());
}

const Role* role_of_group(const Target& target, const std::string& group) {
  const auto role = std::ranges::find(target.roles, group, &Role::group);
  return group.empty() || role == target.roles.end() ? find_role(target, group) : &*role;
}

std::vector<std::string> replica_hosts(const Target& target) {
  if (!tests_listed_group(target)) return {};
  std::set<std::string> nodes;
  for (const Role& role : target.roles) {
    if (!role.group.empty()) return {};
    if (target.groups->role.empty() ? role.stores && !role.votes : role.name == target.groups->role)
      nodes.insert(role.nodes.begin(), role.nodes.end());
  }
  return {nodes.begin(), nodes.end()};
}

int nearest_size(const Target& target, int nodes) {
  nodes = std::clamp(nodes, target.nodes.least, target.nodes.most);
  return target.sizes.empty() ? nodes : *std::prev(std::ranges::upper_bound(target.sizes, nodes));
}

int max_spares(const Target& target, int nodes) {
  if (!target.sizes.empty()) return 0;
  const auto room = target.roles.empty() ? target.nodes.most : std::ssize(replica_hosts(target));
  return std::max(0, static_cast<int>(room) - nodes);
}

int added_spares(const Target& target, int spares) {
  return target.roles.empty() ? spares : 0;
}

bool has_duty(const Target& target, const std::string& node, bool Role::* duty) {
  return target.roles.empty() ||
         std::ranges::any_of(target.roles, [&](const Role& role) { return role.*duty && role.runs_on(node); });
}

std::optional<std::uint16_t> peer_port_of(const Target& target, const std::string& node) {
  for (const Role& role : target.roles) {
    if (role.peer_port && role.runs_on(node)) return role.peer_port;
  }
  return target.peer_port;
}

bool is_supervised(const Target& target, const std::string& node) {
  const auto roles = std::ranges::count_if(target.roles, [&](const Role& role) { return role.runs_on(node); });
  return roles > 1 || (roles == 1 && has_duty(target, node, &Role::restarts_on_exit));
}

std::vector<OwnImage> own_images(const Target& target) {
  std::vector<OwnImage> images;
  for (const Role& role : target.roles) {
    if (role.image) images.push_back(*role.image);
  }
  if (target.test && target.test->image) images.push_back(*target.test->image);
  return images;
}

Target target_of_node(Target target, const std::string& node, const std::string& ordeal, const JoinedRole& joined) {
  if (target.roles.empty()) return target;
  const auto append = [](auto& to, const auto& more) { to.insert(to.end(), more.begin(), more.end()); };
  const bool supervised = is_supervised(target, node);
  std::vector<std::string> command;
  if (supervised) command = {ordeal, "supervise"};
  for (const Role& role : target.roles) {
    if (!role.runs_on(node)) continue;
    const bool joins = joined.role != nullptr && joined.role->name == role.name;
    std::vector<std::string> own;
    if (supervised) own.push_back(std::string(role_assignment) + role.name);
    if (role.restarts_on_exit) own.emplace_back(restart_assignment);
    for (const auto& [name, value] : role.environment) {
      if (supervised) own.push_back(fmt::format("{}={}", name, value));
      if (!supervised) target.environment[name] = value;
    }
    append(own, role.command.empty() ? target.command : role.command);
    if (role.command.empty())
      append(own, node == role.nodes.front() && !joins ? target.words_of_first : target.words_of_others);
    if (joins) append(own, target.members->join);
    if (joined.role != nullptr && !joins) {
      own = substitute(own, joined.first_variables);
      for (std::string& argument : own) boost::replace_all(argument, "${", "${$}{");  // the caller substitutes again
    }
    append(command, own);
    append(target.files, role.files);
    if (role.image) {
      target.binary = role.image->path;
      target.image = role.image->spec;
    }
    if (!role.endpoint.empty() && role.serves == has_duty(target, node, &Role::serves)) target.endpoint = role.endpoint;
  }
  target.command = command;
  target.words_of_first = target.words_of_others = {};
  return target;
}

}  // namespace ordeal::harness
