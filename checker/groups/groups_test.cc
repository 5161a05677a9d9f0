#include <gmock/gmock.h>

#include "checker/availability/availability_check.h"
#include "checker/groups/group_status.h"
#include "checker/testing/cluster_events.h"

namespace ordeal::checker {
namespace {

// The keys from "x" on have no known group.
std::vector<Group> example_groups() {
  return {
      {.name = "meta", .members = {"n6", "n7", "n8"}, .quorum = 2, .is_role = true},
      {.name = "store",
       .members = {"n1", "n2", "n3", "n4", "n5"},
       .quorum = 5,
       .is_role = true,
       .serves_clients = true},
      {.name = "A", .members = {"n1", "n2", "n3"}, .quorum = 2, .keys = {.from = "a", .to = "b"}},
      {.name = "B", .members = {"n3", "n4", "n5"}, .quorum = 2, .needs = {"meta"}, .keys = {.from = "b", .to = "x"}}};
}

TEST(GroupAvailability, DemandsServiceForAKeyOnlyWhileEverythingThatItsGroupNeedsIsHealthy) {
  const auto down = [](const List& nodes) { return Map{{"nodes", nodes}}; };
  const Map one_link{{"links", Map{{"n3", List{"n6"}}}}};
  const std::vector<std::tuple<Map, std::string, std::string>> cases{{down({"n4", "n5"}), "b", ""},
                                                                     {down({"n4", "n5"}), "a", "to group A"},
                                                                     {down({"n6", "n7"}), "b", ""},
                                                                     {down({"n6", "n7"}), "a", "to group A"},
                                                                     {down({"n4", "n6"}), "b", "to group B"},
                                                                     {down({"n3"}), "a", ""},
                                                                     {one_link, "b", ""},
                                                                     {one_link, "a", "to group A"},
                                                                     {down({"n8"}), "z", ""},
                                                                     {down({}), "z", "no write succeeded"}};
  for (const auto& [fault, key, outage] : cases) {
    AvailabilityCheck check({.nodes = {}});
    for (const Group& group : example_groups()) check.observe(group_event(group));
    check.begin({});
    check.observe(injected(1, "kill", 1, fault));
    for (int second = 2; second < 30; ++second) {
      check.observe(at(second, {.type = EventType::info, .f = "write", .key = key, .node = "n3", .error = "timeout"}));
      check.observe(at(second, {.type = EventType::ok, .f = "write", .key = key == "a" ? "b" : "a", .node = "n1"}));
    }
    EXPECT_EQ(check.finding().verdict, outage.empty() ? Verdict::valid : Verdict::unavailable)
        << to_string(Value(fault)) << key;
    EXPECT_THAT(check.finding().summary, testing::HasSubstr(outage));
  }
}

TEST(TcpBackoff, ExcusesOnlyAnOutageThatFollowsALongPartitionAndEndsInTime) {
  struct Outage {
    int cut_at, until;
    bool recovers;
    Verdict verdict;
  };
  const Outage outages[]{{80, 115, true, Verdict::valid},
                         {95, 115, true, Verdict::unavailable},
                         {80, 135, true, Verdict::unavailable},
                         {80, 115, false, Verdict::unavailable}};
  for (const Outage& outage : outages) {
    const auto verdict_of = [&](bool has_role) {
      AvailabilityCheck check({.nodes = {"n1", "n2"}});
      if (has_role)
        check.observe(group_event(
            {.name = "all", .members = {"n1", "n2"}, .quorum = 2, .is_role = true, .serves_clients = true}));
      check.begin({});
      for (int second = 0; second < outage.until + (outage.recovers ? 5 : 0); ++second) {
        if (second == outage.cut_at)
          check.observe(injected(second, "partition", 1, {{"links", Map{{"n1", List{"n2"}}}}}));
        if (second == 100) check.observe(healed(second, "partition", 1));
        check.observe(calls(second, 0, "write", "n1"));
        check.observe(returns(second, 0, "write", "n1",
                              second < outage.cut_at || second >= outage.until ? EventType::ok : EventType::fail));
      }
      return check.finding().verdict;
    };
    EXPECT_EQ(verdict_of(/*has_role=*/true), outage.verdict) << outage.cut_at << " " << outage.until;
    EXPECT_EQ(verdict_of(/*has_role=*/false), outage.verdict) << outage.cut_at << " " << outage.until;
  }
}

TEST(AdapterBacklog, ExcusesOnlyTheOutageDuringWhichTheAdapterWasBusy) {
  for (const int busy_at : {5, 30, 50}) {
    const auto verdict_of = [&](bool has_role) {
      AvailabilityCheck check({.nodes = {"n1"}});
      if (has_role)
        check.observe(
            group_event({.name = "all", .members = {"n1"}, .quorum = 1, .is_role = true, .serves_clients = true}));
      check.begin({});
      for (int second = 0; second < 60; ++second) {
        const bool fails = second == busy_at || (second >= 20 && second < 40);
        Event completion = returns(second, 0, "write", "n1", fails ? EventType::fail : EventType::ok);
        if (second == busy_at) completion.error = "adapter-busy";
        check.observe(calls(second, 0, "write", "n1"));
        check.observe(completion);
      }
      return check.finding().verdict;
    };
    const Verdict expected = busy_at == 30 ? Verdict::not_exercised : Verdict::unavailable;
    EXPECT_EQ(verdict_of(/*has_role=*/true), expected) << busy_at;
    EXPECT_EQ(verdict_of(/*has_role=*/false), expected) << busy_at;
  }
}

TEST(GroupAvailability, WarnsOfTheOutagesThatAFailedUndoExcuses) {
  AvailabilityCheck check({.nodes = {}});
  for (const Group& group : example_groups()) check.observe(group_event(group));
  check.begin({});
  check.observe(returns(1, 0, "write", "n1", EventType::ok));
  EXPECT_THAT(check.finding().not_checked, testing::IsEmpty());
  Event failed_undo = healed(2, "action", 1);
  Map fields = *failed_undo.value.get_if<Map>();
  fields.emplace_back("voters", Value());
  failed_undo.value = fields;
  check.observe(failed_undo);
  check.observe(returns(3, 0, "write", "n1", EventType::fail));
  EXPECT_THAT(check.finding().not_checked, testing::ElementsAre(testing::HasSubstr("could not be undone")));
}

TEST(Topology, KnowsNoHolderWhileTwoGroupsClaimAKey) {
  Topology topology;
  Group parent = example_groups().back();
  topology.update(parent);
  EXPECT_EQ(topology.holder_of("p"), topology.find("B"));
  topology.update({.name = "C", .members = {"n1"}, .keys = {.from = "m", .to = "x"}});
  EXPECT_EQ(topology.holder_of("p"), nullptr);
  parent.keys.to = "m";
  topology.update(parent);
  EXPECT_EQ(topology.holder_of("p"), topology.find("C"));
  topology.update({.name = "C"});
  EXPECT_EQ(topology.holder_of("p"), nullptr);
}

TEST(Topology, PlacesAKeyInAnyGroupAndReadsItsOwnEvents) {
  std::vector<Group> groups = example_groups();
  groups.push_back(
      {.name = "D", .members = {"n1"}, .keys = {.slot = 7, .slots = 1000}, .leader = "n1", .is_under_test = true});
  for (const Group& group : groups) {
    EXPECT_EQ(group_in(group_event(group).value), group);
    EXPECT_EQ(group.keys.contains(group.keys.place("zebra")), !group.is_role) << group.name;
  }
  const GroupKeys first{.from = "", .to = "3"}, by_zlib{.slot = 0xCBF43926 % 1000, .slots = 1000};
  EXPECT_TRUE(first.contains(first.place("zebra")));
  EXPECT_TRUE(by_zlib.contains("123456789"));
}

TEST(GroupAvailability, CountsOnlyTheVotersOfARoleAndDemandsNothingOfAGatewayToOtherNodes) {
  const std::tuple<List, const char*, bool, bool> cases[]{{{"n1", "n2"}, "n2", true, false},
                                                          {{"n1", "n2"}, "n3", true, true},
                                                          {{"n1", "n2"}, "n3", false, false},
                                                          {{"n1", "n2", "n3"}, "n2", false, true}};
  for (const auto& [voters, killed, serves, is_outage] : cases) {
    AvailabilityCheck check({.nodes = {"n1", "n2", "n3"}});
    Group role{.name = "voter",
               .members = {"n1", "n2", "n3"},
               .quorum = 2,
               .is_role = true,
               .serves_clients = serves,
               .is_under_test = true};
    check.observe(group_event(role));
    check.observe(group_event({.name = "gateway", .members = {"n4"}, .is_role = true, .serves_clients = true}));
    check.begin({});
    check.observe(
        of_nemesis(1, "membership", {{"id", 1}, {"phase", "injected"}, {"affects", Map{}}, {"voters", voters}}));
    role.leader = "n1";
    check.observe(group_event(role));
    check.observe(injected(2, "kill", 2, Map{{"nodes", List{killed}}}));
    for (int second = 3; second < 30; ++second)
      check.observe(
          at(second,
             {.type = EventType::info, .f = "write", .key = "a", .node = serves ? "n1" : "n4", .error = "timeout"}));
    EXPECT_EQ(check.finding().verdict == Verdict::unavailable, is_outage) << voters.size() << killed << serves;
  }
}

TEST(GroupStatusCheck, LetsOnlyANewReplicaStartFromNothing) {
  for (const auto& [replica, verdict] : {std::pair(7, Verdict::invalid), std::pair(8, Verdict::valid)}) {
    GroupStatusCheck check;
    for (const auto& [server, index] : {std::pair(7, 50), std::pair(replica, 5)}) {
      check.observe(of_nemesis(1, group_status_observation,
                               {{"group", "A"},
                                {"node", "n1"},
                                {"life", 0},
                                {"replica", server},
                                {"role", "follower"},
                                {"term", index},
                                {"applied", index}}));
    }
    EXPECT_EQ(check.finding({}).verdict, verdict) << replica;
  }
}

TEST(GroupStatusCheck, ContinuesAfterAViolationInAnotherGroup) {
  GroupStatusCheck check;
  const auto report = [&](const char* group, const char* node, const char* role, std::int64_t term) {
    check.observe({.process = nemesis_process,
                   .type = EventType::info,
                   .f = group_status_observation,
                   .value = Map{{"group", group}, {"node", node}, {"role", role}, {"term", term}}});
  };
  report("a", "n1", "follower", 2);
  report("a", "n1", "follower", 1);
  report("b", "n1", "leader", 3);
  report("b", "n2", "leader", 3);
  const NamedViolations found = check.anomalies();
  ASSERT_EQ(found.size(), 2U);
  EXPECT_EQ(found[0].anomaly, "term fell");
  EXPECT_EQ(found[1].sentence, "in group b, split brain: n1 and n2 were both leader in term 3");
  EXPECT_EQ(check.finding({}).summary, found[0].sentence);
}

TEST(GroupStatusCheck, AllowsOneLeaderPerTermInEachGroup) {
  GroupStatusCheck check;
  for (const Group& group : example_groups()) check.observe(group_event(group));
  const auto claim = [&](const char* group, const char* node) {
    check.observe(of_nemesis(1, group_status_observation,
                             {{"group", group}, {"node", node}, {"life", 0}, {"role", "leader"}, {"term", 2}}));
  };
  claim("A", "n1");
  claim("B", "n4");
  EXPECT_EQ(check.finding({}).verdict, Verdict::valid);
  claim("B", "n5");
  EXPECT_EQ(check.finding({}).verdict, Verdict::invalid);
  EXPECT_THAT(check.finding({}).summary, testing::StartsWith("in group B, "));
}

}  // namespace
}  // namespace ordeal::checker
