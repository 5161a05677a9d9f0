#include "harness/cluster/groups/group_list.h"

#include <fmt/format.h>
#include <re2/re2.h>

#include <algorithm>
#include <boost/json.hpp>

#include "harness/cluster/probes/reported_status.h"
#include "harness/spec/schema/units.h"
#include "harness/text/json_field.h"
#include "nemesis/plan/voting_group.h"

namespace ordeal::harness {
namespace {

void add_missing_names(std::vector<std::string>& names, const std::vector<std::string>& more) {
  for (const std::string& name : more) {
    if (std::ranges::count(names, name) == 0) names.push_back(name);
  }
  std::ranges::sort(names);
}

// Returns what is wrong with the entry; empty: nothing.
std::string read_group_entry(const boost::json::value& entry, const NodeVariables& node, checker::Group& group) {
  static const RE2 valid_name(R"([\w.-]{1,100})"), number(R"((\d{1,5}))");
  const auto text = [&](const char* field) { return as_text(field_of(entry, field)); };
  group.name = text("name");
  if (!RE2::FullMatch(group.name, valid_name)) return "`name` must consist of letters, digits, ., - and _";
  if (node.roles.contains(group.name)) return "`name` is also the name of a role";
  for (const auto& [field, names] : {std::pair("members", &group.members), {"needs", &group.needs}}) {
    const boost::json::value* list = field_of(entry, field);
    if (list == nullptr) continue;
    if (!list->is_array()) return fmt::format("`{}` must be a list", field);
    for (const boost::json::value& item : list->get_array()) add_missing_names(*names, {as_text(&item)});
  }
  for (const std::string& member : group.members) {
    if (std::ranges::count(node.cluster, member, &MemberVariables::node) == 0)
      return "`members` must be names of nodes, such as n1";
  }
  checker::GroupKeys& keys = group.keys;
  if (const auto from = string_field(entry, "from"))
    keys = {.from = std::string(*from), .to = std::string(string_field(entry, "to").value_or(""))};
  if (text("slot").empty() && text("slots").empty()) return "";
  const bool is_valid =
      RE2::FullMatch(text("slot"), number, &keys.slot) && RE2::FullMatch(text("slots"), number, &keys.slots);
  return is_valid && keys.slot < keys.slots ? "" : "0 <= `slot` < `slots` < 100000 must hold";
}

// Without listed groups, any node of a storing role may hold the only copy of a key.
checker::Group group_of_role(const Role& role) {
  const std::size_t without_votes = role.stores ? role.nodes.size() : role.serves ? 0 : 1;
  return {.name = role.name,
          .members = role.nodes,
          .quorum = role.votes ? nemesis::VotingGroup(role.nodes).majority() : without_votes,
          .is_role = true,
          .serves_clients = role.serves};
}

void combine_report(checker::Group& group, const checker::Group& reported) {
  if (reported.members.empty()) return;
  if (group.members.empty()) return void(group = reported);
  if (group.keys != reported.keys) group.keys = {};
  add_missing_names(group.needs, reported.needs);
  if (group.members == reported.members) return;
  add_missing_names(group.members, reported.members);
  group.quorum = group.members.size();
}

}  // namespace

std::variant<std::vector<GroupReport>, std::string> parse_group_list(const std::string& body, const GroupsSpec& spec,
                                                                     const NodeVariables& node) {
  const boost::json::value list = json_or_null(body);
  if (!list.is_array()) return fmt::format("expected a JSON list of groups: {:.200}", body);
  StatusReading reading{.leader =
                            LeaderProbe{.question = {}, .field = "leader", .equals = node.node, .term_field = "term"}};
  for (const std::string& field : spec.status_fields) reading.fields[field].field = field;
  std::vector<GroupReport> reports;
  for (const boost::json::value& entry : list.get_array()) {
    const std::string text = serialize(entry);
    checker::Group group{.needs = spec.needs};
    if (const std::string why = read_group_entry(entry, node, group); !why.empty())
      return fmt::format("{}: {:.200}", why, text);
    group.quorum = spec.needs_all_members ? group.members.size() : group.members.size() / 2 + 1;
    reports.push_back({group, parse_status(reading, text).value(), claimed_term(*reading.leader, text)});
    if (const auto replica = parse_decimal<std::int64_t>(as_text(field_of(entry, "replica"))))
      reports.back().status["replica"] = *replica;
  }
  return reports;
}

std::string entry_of_group(const std::string& body, const std::string& name) {
  const boost::json::value list = json_or_null(body);
  if (!list.is_array()) return "";
  for (const boost::json::value& entry : list.get_array()) {
    if (as_text(field_of(entry, "name")) == name) return serialize(entry);
  }
  return "";
}

std::map<std::string, checker::Group> combine_groups(const Target& target,
                                                     const std::map<std::string, std::vector<GroupReport>>& by_node) {
  std::map<std::string, checker::Group> groups;
  for (const Role& role : target.roles) groups[role.name] = group_of_role(role);
  std::map<std::string, std::pair<std::uint64_t, std::string>> leaders;
  for (const auto& [node, reports] : by_node) {
    for (const GroupReport& report : reports) {
      const std::string& name = report.group.name;
      combine_report(groups[name], report.group);
      if (report.leads_in) leaders[name] = std::max(leaders[name], {*report.leads_in, node});
    }
  }
  for (const auto& [name, claim] : leaders) groups[name].leader = claim.second;
  std::erase_if(groups, [](const auto& group) { return group.second.members.empty(); });
  return groups;
}

}  // namespace ordeal::harness
