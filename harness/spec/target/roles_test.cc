#include <gmock/gmock.h>

#include "harness/spec/schema/config_error.h"
#include "harness/spec/target/capabilities.h"
#include "harness/spec/target/target.h"
#include "harness/spec/target/target_variables.h"

namespace ordeal::harness {
namespace {

// `topology` begins on line 7.
Target target_with_topology(const std::string& topology) {
  return parse_target(
      "name: t\nbinary: db\ncommand: [db]\nclient: raftd\nendpoint: ${ip}:1\nleader: {tcp: '${ip}:1', matches: yes}\n" +
          topology,
      "t.yaml");
}

std::string member_requests(const std::string& more = "") {
  return "{list: {command: [ls], id: id, node: {field: node, equals: '${member.node}'}}, add: {command: [ls]}, "
         "remove: {command: [ls]}" +
         more + "}";
}

TEST(Roles, AContradictoryTopologyIsRejectedWithItsLine) {
  const std::string voters = "roles:\n  a: {count: 3}\n";
  const std::pair<std::string, std::string> cases[]{
      {voters + "  b: {count: 1, stores: false}", "must store its vote"},
      {voters + "  b: {count: 1, after: b}", "unknown or later role \"b\""},
      {voters + "  b: {count: 1, nodes: a}", "cannot be combined with count"},
      {voters + "  b: {nodes: [n1, n5]}", "n5 skips n4"},
      {voters + "  b: {nodes: [n1, n1]}", "listed twice"},
      {voters + "  b: {count: 1, on-exit: restart}", "would hide the failures"},
      {voters + "  b: {count: 1, votes: false, leader: {tcp: 'a:1', matches: x}}", "has no leader"},
      {voters + "  b: {count: 1, command: [db, '${nodes@c:{ip}}']}", "unknown role \"c\""},
      {voters + "groups: {list: {command: [ls]}, size: 5}", "a group of 5 does not fit on 3 nodes"},
      {voters + "groups: {list: {command: [ls]}, needs: c}", "unknown role \"c\""},
      {voters + "setup: [{command: [ls], role: c}]", "unknown role \"c\""},
      {voters + "actions: {x: {role: c, do: [{command: [ls]}]}}", "unknown role \"c\""},
      {voters + "group: c", "unknown role \"c\""},
      {voters + "nodes: 3", "the roles determine the number of nodes"},
      {"roles: {a: {count: 3}, b: {count: 1, votes: false}}\n\ngroup: b", "does not vote"},
      {"roles: {a: {count: 3}, b: {count: 3}}\n\ngroup: b", "has no leader probe"},
      {"\n\nroles: {a: {count: 3, serves: false}}", "no role serves clients"},
      {"\n\nroles: {a: {count: 3, votes: false}}", "no role votes"},
      {"members: " + member_requests() + "\n\nroles: {a: {count: 3}, b: {nodes: a, votes: false}}",
       "add data to the role"},
      {"members: " + member_requests() + "\ngroups: {list: {command: [ls]}}\nroles: {a: {count: 3, votes: false}}",
       "move it to groups.members"},
      {"groups: {list: {command: [ls]}, members: " + member_requests(", removed: exits") +
           "}\n\nroles: {a: {count: 3}}",
       "`removed: runs`"},
      {"roles:\n  a: {count: 3, data: x}\n  b: {nodes: a, data: x}", "has this directory"},
      {"roles:\n  a: {count: 3, group: x}\n  b: {nodes: a, group: x}", "has this group"},
      {voters + "  b: {count: 1, data: ../x}", "expected the name of a directory"},
      {"\n\ngroups: {list: {command: [ls]}}", "requires roles"}};
  for (const auto& one : cases) {
    EXPECT_THAT([&] { target_with_topology(one.first); },
                ::testing::ThrowsMessage<ConfigError>(
                    ::testing::AllOf(::testing::StartsWith("t.yaml:9:"), ::testing::HasSubstr(one.second))));
  }
}

TEST(Roles, EachNodeRunsTheCommandsOfItsRoles) {
  const Target target = target_with_topology(
      "first-node-args: [--first]\nroles: {a: {count: 3, serves: false}, b: {nodes: [n3, n4], votes: false, command: "
      "[proxy], environment: {X: y}}}");
  EXPECT_EQ(cluster_size(target, 0), 4);
  EXPECT_EQ(target.nodes.most, 3);
  EXPECT_THAT(target_of_node(target, "n1", "o").command, ::testing::ElementsAre("db", "--first"));
  EXPECT_THAT(target_of_node(target, "n3", "o").command,
              ::testing::ElementsAre("o", "supervise", "ORDEAL_ROLE=a", "db", "ORDEAL_ROLE=b", "X=y", "proxy"));
  EXPECT_EQ(target_of_node(target, "n4", "o").environment.at("X"), "y");
  EXPECT_FALSE(has_duty(target, "n2", &Role::serves));
  EXPECT_TRUE(has_duty(target, "n3", &Role::serves));
}

TEST(Roles, OnlyTheRoleThatJoinsBecomesANewServer) {
  const Target target = target_with_topology(
      "members: " + member_requests(", join: [--join]") +
      "\nfirst-node-args: [--first]\n"
      "roles: {a: {count: 3, data: a}, b: {nodes: a, votes: false, command: [proxy, '${id}', '${$}{x}']}}");
  NodeVariables variables;
  variables.id = 1;
  const Target own = target_of_node(target, "n1", "o", {&target.roles.front(), variables});
  variables.id = 4;
  EXPECT_THAT(
      substitute(own.command, variables),
      ::testing::ElementsAre("o", "supervise", "ORDEAL_ROLE=a", "db", "--join", "ORDEAL_ROLE=b", "proxy", "1", "${x}"));
}

TEST(Roles, TheSparesOfAListedGroupAreTheOtherNodesThatCanHostIt) {
  const std::string groups = "groups: {list: {command: [ls]}, role: b, members: " + member_requests() + "}\n";
  const std::pair<std::string, int> cases[]{
      {groups + "roles: {a: {count: 3}, b: {count: 5, votes: false}}", 2},
      {groups + "roles: {a: {count: 3}, b: {count: 5, votes: false}}\ngroup: a", 0},
      {groups + "roles: {a: {count: 3}, b: {count: 5, votes: false, group: g}}", 0}};
  for (const auto& [topology, spares] : cases)
    EXPECT_EQ(max_spares(target_with_topology(topology), 3), spares) << topology;
}

TEST(Roles, EachRoleMayHaveItsOwnPeerPort) {
  const std::string roles = "roles: {a: {count: 3, peer-port: 2380}, b: {count: 1, votes: false}}";
  EXPECT_FALSE(Capabilities(target_with_topology(roles)).can(nemesis::Ability::peer_port));
  const Target target = target_with_topology(roles + "\npeer-port: 20160");
  EXPECT_TRUE(Capabilities(target).can(nemesis::Ability::peer_port));
  EXPECT_EQ(peer_port_of(target, "n3"), 2380);
  EXPECT_EQ(peer_port_of(target, "n4"), 20160);
}

TEST(Roles, ANodeListCanBeLimitedToARoleEvenInAPattern) {
  NodeVariables node;
  node.node = "n2";
  node.cluster = {{"n1", "1", "a"}, {"n2", "2", "b"}, {"n3", "3", "c"}};
  node.roles["r"] = {"n2", "n3"};
  EXPECT_EQ(substitute("${nodes@r:{id}@{ip}} ${peers@r:{ip}} ${nodes@r ;:{ip}}", node), "2@b,3@c c b;c");
  EXPECT_NO_THROW(target_with_topology("roles: {r: {count: 3, ready: {tcp: 'a:1', matches: '${nodes@r:{ip}}'}}}"));
}

TEST(Roles, AFaultMustNameARoleOrActionThatExists) {
  const Target target = target_with_topology("roles: {voter: {count: 3}}\nactions: {compact: {do: [{command: [ls]}]}}");
  const auto why = [&](const char* role, const char* action) {
    return Capabilities(target)
        .lack_of(nemesis::FaultSpec{nemesis::NamedActionSpec{{{nemesis::NodeChoice::one, {}, role}}, {action}}})
        .value_or(Lack())
        .reason;
  };
  EXPECT_EQ(why("voter", "compact"), "");
  EXPECT_THAT(why("votr", "compact"), ::testing::HasSubstr("did you mean voter?"));
  EXPECT_THAT(why("voter", "compct"), ::testing::HasSubstr("did you mean compact?"));
}

}  // namespace
}  // namespace ordeal::harness
