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
