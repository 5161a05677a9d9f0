// How a target lists, adds and removes its members.

#include <fmt/format.h>
#include <re2/re2.h>

#include "harness/spec/target/target_sections.h"

namespace ordeal::harness {
namespace {

constexpr std::string_view example_of_member = R"('(?P<id>\d+)=(?P<node>\S+)')";
constexpr std::string_view member_request_hint =
    "specify the request's URL (${ip} is the leader's address), or use tcp or command";

// A pattern with groups named id, node and, if there are learners, learner.
std::string member_pattern_of(const Setting& setting) {
  const std::string pattern = a_pattern_with_group().read(setting);
  const re2::RE2 compiled(pattern, re2::RE2::Quiet);
  const auto& groups = compiled.NamedCapturingGroups();
  for (const char* name : {"id", "node"}) {
    if (!groups.contains(name)) {
      refuse(setting,
             fmt::format("the pattern has no group named {}; use a pattern that matches one member, such as {}", name,
                         example_of_member));
    }
  }
  return pattern;
}

void describe_member_list(Keys& keys, MemberList& list) {
  static const std::string id_hint =
      fmt::format("specify the JSON field that contains a member's ID, or for a plain-text response use matches: {}",
                  example_of_member);
  constexpr std::string_view conflict = "cannot be combined with matches; remove one of them";
  describe_probe(keys, list.question, member_request_hint, "GET", of_node_and_member);
  const bool is_json = !keys.add("matches", list.matches, a_string(member_pattern_of),
                                 "For a plain-text response: regular expression that matches one member");
  if (!is_json) keys.reject({"items", "id", "learner"}, conflict);
  keys.add("items", list.items, a_string(), "Field with the array of members", {.by_default = "whole response"});
  keys.add("id", list.id, a_string(), "Field with a member's ID or name; required for JSON",
           {.hint = id_hint, .needed = is_json});
  const auto node = [&](Keys& inner) {
    inner.add("field", list.field, a_string(), "JSON field that identifies a member's node", {.needed = is_json});
    inner.reject_key_if(!is_json, conflict);
    inner.add("equals", list.equals, a_template(of_node_and_member),
              "Expected value of the field or of the group named node, such as `${member.ip}:7100`",
              {.required = true});
  };
  const std::string_view node_hint =
      is_json ? R"(specify how to match a member to a node, such as {field: address, equals: "${member.ip}:7100"})"
              : R"(specify the expected value of the group named node, such as {equals: "${member.ip}:7100"})";
  keys.add_section("node", node, "How to match a member to a node", {.hint = node_hint, .required = true});
  const auto learner = [&](Keys& inner) {
    inner.add("field", list.learner_field, a_string(), "JSON field that marks a member as a learner",
              {.required = true});
    inner.add("equals", list.learner_equals, a_string(), "Field's value for a learner, such as `true`",
              {.required = true});
  };
  keys.add_section("learner", learner, "How to identify non-voting members", {.by_default = "all members vote"});
}

void describe_refusal(Keys& keys, Refusal& refusal) {
  keys.add("message", refusal.message, a_string(), "A string in the response", {.required = true, .shorthand = true});
  keys.add("when", refusal.needs_quorum_at_risk, a_choice("condition", {{"always", false}, {"quorum-at-risk", true}}),
           "With `quorum-at-risk`, only while so many voters are down that the others would be no majority of a "
           "cluster with one more voter");
}

}  // namespace

void describe_change(Keys& keys, ChangeRequest& request) {
  describe_probe(keys, request.question, member_request_hint, "POST", of_node_and_member);
  keys.add("matches", request.matches, a_node_pattern(), "Regular expression that the response must match");
  keys.add("refusals", request.refusals,
           a_list(a_section<Refusal>(describe_refusal), "[too many learners]", Items::any_number),
           "[Documented refusals](../guides/operations.md#requests-that-must-work) of a legal request");
}

void describe_members(Keys& keys, MemberRequests& members) {
  const auto change = a_section<ChangeRequest>(describe_change);
  keys.add("list", members.list, a_section<MemberList>(describe_member_list), "Request that lists the members",
           {.required = true});
  keys.add(
      "add", members.add, change,
      "Request that adds a member, with an unused number as `${member.id}`; omit it if a new server joins by itself");
  if (keys.is_reading()) members.starts_before_add = !members.add;
  keys.add("start", members.starts_before_add,
           a_choice("time to start a new server", {{"after-add", false}, {"before-add", true}}),
           "When a new server starts");
  keys.reject_key_if(!members.add,
                     "has no meaning without add; specify the request that adds a member, or remove start");
  keys.add("remove", members.remove, change, "Request that removes a member; `${member.id}` is its ID from `list`",
           {.required = true});
  keys.add("promote", members.promote, change,
           "Request that promotes a learner; omit it if new members vote immediately, or if the cluster promotes them");
  keys.add("join", members.join, an_argument_list("[--join]"), "Arguments to append to the command of an added server");
  enum { runs, exits, rejoins } removed = runs;
  keys.add(
      "removed", removed,
      a_choice("behavior of a removed member", {{"runs", runs}, {"exits", exits}, {"rejoins", rejoins}}),
      "Whether a removed server keeps running, shuts itself down, or would join again, so that ordeal must kill it");
  members.removed_ends = removed == exits;
  members.removed_rejoins = removed == rejoins;
  keys.add("joins-within", members.joins_within, a_duration(),
           "Time for a new server to join and be promoted by itself. After that, ordeal removes it and starts over");
  keys.add("leader-removable", members.leader_removable, a_boolean(),
           "With `false`, ordeal deposes a leader before removing it: by `transfer`, or else by a pause. With `true`, "
           "it does so after the leader has rejected its removal for a second");
}

}  // namespace ordeal::harness
