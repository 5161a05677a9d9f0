#include "harness/cluster/probes/target_control.h"

#include <gtest/gtest.h>

#include "harness/cluster/testing/fake_cluster.h"

namespace ordeal::harness {
namespace {

std::string said(const std::optional<nemesis::Members>& members) {
  if (!members) return "none";
  std::string text;
  for (const nemesis::Member& member : *members) {
    text += (text.empty() ? "" : " ") + member.node + "=" + member.server + (member.voter ? "" : " learns");
  }
  return text;
}

TEST(MembersIn, AreFoundWhereTheTargetsFileSaysThatTheyStand) {
  const MemberList in_fields{.question = {},
                             .items = "members",
                             .id = "Id",
                             .field = "At",
                             .equals = {},
                             .learner_field = "Learns",
                             .learner_equals = "true",
                             .matches = {}};
  MemberList all_of_it = in_fields;
  all_of_it.items.clear();
  const MemberList in_text{.question = {},
                           .items = {},
                           .id = {},
                           .field = {},
                           .equals = {},
                           .learner_field = {},
                           .learner_equals = {},
                           .matches = R"((?P<id>\d+)@(?P<node>[^ ,]+)(?P<learner>,learner)?)"};
  const struct {
    const MemberList& list;
    const char *answer, *members;
  } table[] = {
      {in_fields, R"({"members":[{"Id":"a","At":"x:1"},{"Id":7,"At":"y:1","Learns":true}]})", "n1=a n2=7 learns"},
      {in_fields, R"({"members":[{"Id":"a","At":"elsewhere"}]})", ""},
      {in_fields, R"([{"Id":"a","At":"x:1"}])", "none"},
      {in_fields, "no leader", "none"},
      {all_of_it, R"([{"Id":"a","At":"x:1"}])", "n1=a"},
      {in_text, "1@x:1,learner 2@y:1 3@z:1\n", "n1=1 learns n2=2"},
      {in_text, "no leader", "none"},
  };
  for (const auto& row : table) {
    EXPECT_EQ(said(members_in(row.answer, row.list, {{"x:1", "n1"}, {"y:1", "n2"}})), row.members) << row.answer;
  }
}

TEST(TargetControl, TakesAMemberWithoutAnAddressForTheNodeThatResponds) {
  Target target = fake_target();
  MemberList& list = target.members.emplace().list;
  list.question = {.way = ProbeSpec::Way::command, .command = {"echo", "id=7 id=8@n1"}};
  list.matches = R"(id=(?P<id>\d+)(@(?P<node>\w+))?)";
  list.equals = "${member.node}";
  FakeCluster cluster(loopback_nodes(2), target);
  EXPECT_EQ(said(TargetControl(target, *cluster.processes).members("n2", long_enough)), "n2=7 n1=8");
}

TEST(TargetControl, BelievesAHandOverByWhatIsAnswered) {
  Target target = fake_target();
  target.transfer = ChangeRequest{
      .question = {.way = ProbeSpec::Way::command, .command = {"sh", "-c", "echo ${node} asks ${member.id}"}},
      .matches = "n1 asks 2"};
  FakeCluster cluster(loopback_nodes(3), target);
  TargetControl control(target, *cluster.processes);
  EXPECT_TRUE(control.transfer("n1", "n2", long_enough).accepted);
  const nemesis::Reply other = control.transfer("n1", "n3", long_enough);
  EXPECT_FALSE(other.accepted);
  EXPECT_EQ(other.said, "n1 asks 3");
}

}  // namespace
}  // namespace ordeal::harness
