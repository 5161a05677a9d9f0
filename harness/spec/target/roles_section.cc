// The keys `roles`, `groups` and `group` of a target file, and the rules that make a topology consistent.

#include <fmt/format.h>
#include <re2/re2.h>

#include <algorithm>

#include "harness/spec/plan/fault_values.h"
#include "harness/spec/plan/nemesis_section.h"
#include "harness/spec/plan/plan.h"
#include "harness/spec/plan/plan_sections.h"
#include "harness/spec/schema/suggestion.h"
#include "harness/spec/target/target_sections.h"

namespace ordeal::harness {
namespace {

const Role& require_role(const Setting& setting, const std::string& name, const Target& target) {
  if (const Role* role = find_role(target, name)) return *role;
  std::vector<std::string_view> known;
  for (const Role& role : target.roles) known.emplace_back(role.name);
  refuse(setting,
         fmt::format("unknown {}role \"{}\"; {}", setting.path.starts_with("roles.") ? "or later " : "", quotable(name),
                     known.empty() ? "declare it first, under roles" : suggestion(name, known)));
}

void require_roles_of_lists(const YamlNode& node, const Target& target) {
  static const RE2 list(R"(\$\{(?:nodes|peers)@([^ :]*))");
  re2::StringPiece rest(node.text);
  for (std::string name; RE2::FindAndConsume(&rest, list, &name);) require_role({node, ""}, name, target);
  for (const YamlNode& item : node.items) require_roles_of_lists(item, target);
  for (const Entry& entry : node.entries) require_roles_of_lists(entry.value, target);
}

void describe_placement(Keys& keys, Role& role, const Target& target) {
  const int used = cluster_size(target, 0);
  std::optional<int> count;
  if (keys.add("count", count, an_integer(1, most_nodes - used), "Number of nodes to add to the cluster for this role",
               {.hint = "specify the number of nodes, or use nodes to share them with other roles",
                .needed = !keys.has("nodes")})) {
    for (int added = 1; added <= count; ++added) role.nodes.push_back(fmt::format("n{}", used + added));
  }
  const Given nodes = keys.add(
      "nodes", a_string() | list_shape(a_string()),
      "Alternative to `count`: an earlier role whose nodes also run this one, or a list such as `[n1, n2, n4]`");
  keys.reject_key_if(count.has_value(), "cannot be combined with count; remove one of them");
  if (!nodes) return;
  keys.reject_key_if(RE2::FullMatch(nodes->node.text, R"(\d+)"),
                     "expected a role or a list of nodes; use count for their number");
  if (nodes->node.kind != YamlNode::Kind::list)
    return void(role.nodes = require_role(*nodes, text_of(*nodes), target).nodes);
  int highest = used;
  for (const Setting& item : items_of(*nodes, "[n1, n2, n4]")) {
    const std::string node = node_of(item, most_nodes);
    if (role.runs_on(node)) refuse(item, fmt::format("{} is listed twice; remove one entry", node));
    if (const int number = std::stoi(node.substr(1)); number > highest && number != ++highest)
      refuse(item, fmt::format("{} skips n{}; introduce new nodes in ascending order, without gaps", node, highest));
    role.nodes.push_back(node);
  }
}

void describe_role(Keys& keys, Role& role, Target& target) {
  describe_placement(keys, role, target);
  keys.add("command", role.command, an_argument_list(R"(["${binary}", gateway])"), "Command that starts the role",
           {.by_default = "the target's, with its knobs", .needed = target.command.empty() && !keys.has("image")});
  describe_own_image(keys, role.image,
                     "The role's own [image](target.md#container-images); `${binary}` is then its entrypoint");
  if (role.image) {
    keys.reject_key_if(target.upgrade.has_value(),
                       "cannot be combined with upgrade; remove upgrade, or add `upgrade: ~` if it is inherited");
    role.image->spec.default_arguments = role.command.empty();
    if (role.command.empty()) role.command = {"${binary}"};
    if (role.command.front() != "${binary}") role.image->spec.program = role.command.front();
  }
  if (const Given map = keys.add("environment", map_shape(a_string()), "Additional environment variables"))
    role.environment = read_environment(*map);
  describe_files(keys, role.files);
  keys.add("endpoint", role.endpoint, a_template(), "Address for clients and `status`, without a scheme",
           {.by_default = "the target's"});
  keys.reject_key_if(role.endpoint.find("://") != std::string::npos,
                     "a role uses the scheme of the target's endpoint; remove the scheme here");
  keys.add("peer-port", role.peer_port, an_integer(1, 65535), "TCP port for traffic between the nodes of this role",
           {.by_default = "the target's"});
  keys.add("votes", role.votes, a_boolean(), "Whether the nodes of this role form one consensus group");
  keys.add("stores", role.stores, a_boolean(), "Whether the role keeps data in `${data}`");
  keys.reject_key_if(role.votes && !role.stores, "a role that votes must store its vote; add votes: false");
  keys.add("serves", role.serves, a_boolean(), "Whether clients connect to this role");
  keys.add("group", role.group, a_string(), "Listed group of which this role is one [member](#membership) per node");
  keys.reject_key_if(std::ranges::count(target.roles, role.group, &Role::group) > 0, "another role has this group");
  keys.add("data", role.data, a_string(), "Directory in `${data}` that is emptied when this role becomes a new member");
  keys.reject_key_if(!RE2::FullMatch(role.data, R"(\w[\w.-]*)"), "expected the name of a directory, such as shard0");
  const auto has_same_data = [&](const Role& other) {
    return other.data == role.data && std::ranges::find_first_of(other.nodes, role.nodes) != other.nodes.end();
  };
  keys.reject_key_if(std::ranges::any_of(target.roles, has_same_data),
                     "another role on these nodes has this directory");

  Target own;
  own.ready = target.ready;
  if (!role.endpoint.empty() && own.ready.question.address == target.endpoint)
    own.ready.question.address = role.endpoint;
  if (keys.has("ready")) own.ready = {};
  if (keys.add_section("ready", bound_to(describe_ready, own),
                       "[Readiness probe](target.md#readiness); the longest `within` applies to all roles",
                       {.by_default = "the target's"}))
    target.ready_within = std::max(target.ready_within, own.ready_within);
  role.ready = own.ready;
  keys.add("leader", role.leader, a_section<LeaderProbe>(describe_leader), "[Leader probe](target.md#leader)",
           {.by_default = "the target's, for the first role that votes"});
  keys.reject_key_if(!role.votes, "a role that does not vote has no leader; remove this key, or use groups");

  keys.add("after", role.after, a_list(a_role_name(target), "[controller]", Items::one_or_list),
           "Earlier roles that must be ready before this one starts for the first time");
  keys.add("one-at-a-time", role.starts_one_at_a_time, a_boolean(),
           "At the first start, wait until each node is ready before starting the next");
  keys.add("on-exit", role.restarts_on_exit, a_choice("reaction to an exit", {{"fail", false}, {"restart", true}}),
           "With `restart`, an exit without a crash does not fail the run, as under a service manager");
  keys.reject_key_if(
      role.restarts_on_exit && role.stores,
      "restart would hide the failures of a role that stores data; add stores: false, or remove this key");
}

void describe_groups(Keys& keys, GroupsSpec& groups, const Target& target) {
  const auto probe = [&](Keys& inner) {
    describe_probe(inner, groups.list, "specify http, command or adapter", "GET");
  };
  keys.add_section("list", probe, "Probe that returns [the groups that a node knows](#list-of-groups)",
                   {.required = true});
  keys.add("role", groups.role, a_role_name(target), "Role whose nodes answer `list`; it must include all members",
           {.by_default = "all nodes"});
  keys.add("size", groups.sizes, an_integer_range("group size", 1, most_nodes),
           "Members of a group. With a range, `setup` must create groups of `${group-size}` members");
  const Role* role = find_role(target, groups.role);
  const auto nodes = role != nullptr ? std::ssize(role->nodes) : cluster_size(target, most_nodes);
  keys.reject_map_if(groups.sizes.most > nodes,
                     fmt::format("a group of {} does not fit on {} nodes; lower size, or raise the role's count",
                                 groups.sizes.most, nodes));
  groups.size = std::clamp(3, groups.sizes.least, groups.sizes.most);
  keys.add("quorum", groups.needs_all_members, a_choice("quorum", {{"majority", false}, {"all", true}}),
           "Members that must be healthy before ordeal demands service");
  keys.add("needs", groups.needs, a_list(a_role_name(target), "[controller]", Items::one_or_list),
           "Roles without which no group can serve");
  const auto field =
      a_word("status field", {"term", "commit_index", "applied_index", "last_log_index", "log_base", "state_hash"});
  keys.add("status", groups.status_fields, a_list(field, "[term, commit_index]"),
           "[Status fields](target.md#status) that a member reports in `list`");
  keys.add("transfer", groups.transfer, a_section<ChangeRequest>(describe_change),
           "[Leadership transfer](target.md#leadership-transfer) within `${group}`");
  keys.add("members", groups.members, a_section<MemberRequests>(describe_members),
           "[Membership](#membership) requests for `${group}`");
}

void read_roles(const Setting& map, const ValueType<Role>& type, Target& target) {
  for (const Entry& entry : entries_of(map, "specify names and settings, such as broker: {count: 3}")) {
    if (!nemesis::is_program_name(entry.key) || entry.key == nemesis::any_program)
      refuse(entry.place, map.path,
             fmt::format("invalid role name \"{}\"; use letters and digits", quotable(entry.key)));
    Role role = type.read(setting_of(map, entry));
    role.name = entry.key;
    target.roles.push_back(role);
  }
  if (std::ranges::none_of(target.roles, &Role::serves))
    refuse(map, "no role serves clients; remove serves: false from one of them");
  if (target.command.empty()) target.command.swap(target.roles.front().command);
  for (const Role& role : target.roles) {
    if (std::ranges::none_of(role.nodes, [&](const std::string& node) { return is_supervised(target, node); }))
      continue;
    if (target.image || role.image)
      refuse(map, "a node that runs from an image can have only one role, without on-exit; use count");
    target.programs[role.name] = {.matches = "", .supervised = true};
  }
}

void test_listed_group(Target& target, const GroupsSpec& groups) {
  target.nodes = groups.sizes;
  target.transfer = groups.transfer;
  target.members = groups.members;
  target.leader = {.question = groups.list, .field = "leader", .equals = "${node}", .term_field = "term"};
  if (groups.status_fields.empty()) return;
  target.status_path = "/";
  target.status_reading = {.leader = target.leader, .probe = groups.list};
  for (const std::string& field : groups.status_fields) target.status_reading->fields[field].field = field;
}

// A node that runs anything besides the replica must outlive its removal, and must keep its other data.
void require_replaceable_members(const Setting& blamed, const Target& target) {
  if (!target.members) return;
  bool shares_nodes = tests_listed_group(target);
  for (const Role& role : target.roles) {
    const bool is_replica = tests_listed_group(target) ? !role.group.empty() : role.name == target.group;
    const auto is_shared = [&](const std::string& node) { return is_supervised(target, node); };
    if (!is_replica || std::ranges::none_of(role.nodes, is_shared)) continue;
    shares_nodes = true;
    if (role.data.empty())
      refuse(blamed, fmt::format("the role {} shares its nodes, so members needs to know its directory; add data to "
                                 "the role, or add `members: ~` if members is inherited",
                                 role.name));
  }
  const MemberRequests& members = *target.members;
  if (shares_nodes && (members.starts_before_add || members.removed_ends || members.removed_rejoins))
    refuse(blamed,
           "members that share their nodes with other roles or groups need add, `start: after-add` and "
           "`removed: runs`");
}

// The top-level `leader`, `status`, `metrics`, `transfer` and `members` describe the first role that votes.
void choose_group_under_test(const Setting& blamed, Target& target) {
  const auto first = std::ranges::find_if(target.roles, &Role::votes);
  const bool has_voters = first != target.roles.end();
  if (!has_voters && !target.groups)
    refuse(blamed, "no role votes; remove votes: false from one of them, or add groups");
  if (!has_voters && target.members)
    refuse(blamed,
           "members describes a role that votes, and no role does; move it to groups.members, or add "
           "`members: ~` if it is inherited");
  if (has_voters && !first->leader) first->leader = target.leader;
  if (target.group.empty() && !target.groups) target.group = first->name;
  if (!has_voters || target.group != first->name) {
    target.status_path = target.metrics_path = "";
    target.status_reading.reset();
    target.transfer.reset();
    target.members.reset();
  }
  if (tests_listed_group(target)) return test_listed_group(target, *target.groups);
  const Role& role = require_role(blamed, target.group, target);
  if (!role.votes)
    refuse(blamed,
           fmt::format("the role {} does not vote, so it cannot be the group under test; name a role that votes",
                       role.name));
  if (!role.leader)
    refuse(blamed, fmt::format("the role {} is under test and has no leader probe; add leader to it", role.name));
  target.leader = role.leader;
  target.sizes.clear();
  target.nodes.least = target.nodes.most = static_cast<int>(role.nodes.size());
}

}  // namespace

ValueType<std::string> a_role_name(const Target& target) {
  return a_string([&target](const Setting& setting) { return require_role(setting, text_of(setting), target).name; });
}

void describe_topology(Keys& keys, Target& target) {
  const auto role = a_section<Role>([&](Keys& inner, Role& value) { describe_role(inner, value, target); });
  const Given roles = keys.add("roles", map_shape(role), "[Roles](topology.md#roles), if the nodes are not all alike");
  if (roles) {
    keys.reject({"nodes"}, "the roles determine the number of nodes; set nodes: ~ in the file with the roles");
    read_roles(*roles, role, target);
  } else {
    keys.reject({"groups"}, "requires roles; add at least one, such as roles: {server: {count: 5, votes: false}}");
    keys.reject({"group"}, "this target declares neither roles nor groups; remove the group's name");
  }
  keys.add("groups", target.groups,
           a_section<GroupsSpec>([&](Keys& inner, GroupsSpec& value) { describe_groups(inner, value, target); }),
           "[Replication groups](topology.md#groups), such as shards or partitions");
  const Given group =
      keys.add("group", target.group, a_string(), "[Group under test](topology.md#the-group-under-test)",
               {.by_default = "one of `groups`, or the first role that votes"});
  if (!keys.is_reading()) return;
  require_roles_of_lists(keys.map().node, target);
  for (std::size_t i = 0; i < target.setup.size(); ++i) {
    if (const YamlNode* name = find(keys.find("setup")->node.items.at(i), "role"))
      require_role({*name, "setup.role"}, name->text, target);
  }
  if (!roles) return;
  choose_group_under_test(group ? *group : *roles, target);
  require_replaceable_members(*roles, target);
}

}  // namespace ordeal::harness
