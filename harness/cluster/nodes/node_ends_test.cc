// How nodes end: whose doing it was, and which processes belong to a node.

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <signal.h>

#include "harness/cluster/testing/fake_cluster.h"
#include "harness/record/logs/log_marks.h"

namespace ordeal::harness {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;
using ::testing::AllOf;
using ::testing::ElementsAre;
using ::testing::IsEmpty;
using ::testing::SizeIs;

TEST(NodeEnds, AnExitThatWasAnnouncedIsExpected) {
  FakeCluster cluster(loopback_nodes(2));
  cluster.start();
  EXPECT_EQ(cluster.kill_as_announced("n2"), "signal 9");
  EXPECT_THAT(cluster.processes->processes("n2"), IsEmpty());
  const std::vector<NodeExit> exits = cluster.processes->exits();
  ASSERT_THAT(exits, SizeIs(1));
  EXPECT_EQ(exits[0].node, "n2");
  EXPECT_TRUE(exits[0].expected);
  EXPECT_EQ(exits[0].status, "signal 9");
  EXPECT_GT(exits[0].time, seconds(0));
  EXPECT_THAT(exits[0].last_lines, IsEmpty());
  EXPECT_THAT(cluster.noticed(), ElementsAre("n2"));
}

TEST(NodeEnds, AnExitThatWasNotAnnouncedCarriesTheLastLinesOfThatLife) {
  FakeCluster cluster(loopback_nodes(1));
  cluster.start();
  cluster.tell("n1", "/say/of-an-earlier-life");
  cluster.tell("n1", "/exit/0");
  cluster.processes->await_exit("n1", long_enough);
  cluster.start_again("n1");
  cluster.tell("n1", "/write/on-standard-output");
  for (int i = 1; i <= 18; ++i) cluster.tell("n1", "/say/" + std::to_string(i));
  cluster.tell("n1", "/abort");
  EXPECT_TRUE(await([&] { return cluster.noticed().size() == 2; }));
  const std::vector<NodeExit> exits = cluster.processes->exits();
  ASSERT_THAT(exits, SizeIs(2));
  EXPECT_FALSE(exits[0].expected);
  EXPECT_EQ(exits[0].status, "exit status 0");
  EXPECT_FALSE(exits[1].expected);
  EXPECT_EQ(exits[1].status, "signal 6");
  ASSERT_THAT(exits[1].last_lines, SizeIs(20));
  EXPECT_EQ(exits[1].last_lines.front(), "on-standard-output");
  EXPECT_EQ(exits[1].last_lines[1], "1");
  EXPECT_EQ(exits[1].last_lines.back(), "Assertion failed: as told");
}

TEST(NodeEnds, ACrashIsTheNodesOwnDoingEvenWhileItsExitIsWanted) {
  FakeCluster cluster(loopback_nodes(1));
  cluster.start();
  cluster.processes->expect_exit("n1");
  cluster.tell("n1", "/abort");
  EXPECT_EQ(cluster.processes->await_exit("n1", long_enough), "signal 6");
  EXPECT_FALSE(cluster.processes->exits().at(0).expected);
}

TEST(NodeEnds, AnAbortIsExpectedOnlyInResponseToADiskError) {
  const struct {
    std::string_view why;
    const char* command;
    bool is_expected;
  } table[]{{disk_error_injected, "/give-up", true},
            {disk_error_injected, "/abort", false},  // a failed assertion
            {"it was removed", "/give-up", false}};
  for (const auto& [why, command, is_expected] : table) {
    FakeCluster cluster(loopback_nodes(1));
    cluster.start();
    cluster.processes->permit_exit("n1", why);
    cluster.clock_offset = std::chrono::seconds(10);  // a slow crash handler
    cluster.tell("n1", command);
    EXPECT_EQ(cluster.processes->await_exit("n1", long_enough), "signal 6");
    EXPECT_EQ(cluster.processes->exits().at(0).expected, is_expected) << why << command;
  }
}

TEST(NodeEnds, ANodeThatHaltsAfterADiskErrorIsKilled) {
  Target target = fake_target();
  target.halt_messages = {"unused", "halted"};
  FakeCluster cluster(loopback_nodes(3), target);
  cluster.start();
  cluster.tell("n1", "/say/halted");  // without a disk error
  cluster.processes->permit_exit("n2", disk_error_injected);
  cluster.tell("n2", "/say/continuing");
  cluster.processes->permit_exit("n3", disk_error_injected);
  cluster.tell("n3", "/say/halted");
  EXPECT_EQ(cluster.processes->await_exit("n3", long_enough), "halted");
  ASSERT_THAT(cluster.processes->exits(), SizeIs(1));
  EXPECT_TRUE(cluster.processes->exits().at(0).expected);
}

TEST(NodeEnds, AnAnnouncementDoesNotOutliveTheLifeItWasMadeFor) {
  FakeCluster cluster(loopback_nodes(1));
  cluster.start();
  cluster.kill_as_announced("n1");
  cluster.processes->expect_exit("n1");  // has no effect, because the node has ended already
  cluster.start_again("n1");
  cluster.tell("n1", "/exit/3");
  EXPECT_EQ(cluster.processes->await_exit("n1", long_enough), "exit status 3");
  EXPECT_FALSE(cluster.processes->exits().at(1).expected);
}

TEST(NodeEnds, ARemovedServerMayRefuseToStartButNotCrash) {
  using enum NodeProcesses::Removal;
  struct Case {
    const char* name;
    bool exits_when_removed;
    std::optional<NodeProcesses::Removal> response;
    bool restarts;
    const char* reported;
    bool expected, may_be_removed = false;
  };
  for (const Case& c : {Case{"exits, as declared", true, accepted, false, "/exit/2", true},
                        Case{"learns of its removal later", true, std::nullopt, true, "/exit/2", true},
                        Case{"exits, but should run", false, accepted, false, "/exit/2", false},
                        Case{"refuses to start", false, accepted, true, "/exit/2", true},
                        Case{"crashes as it starts", false, accepted, true, "/abort", false},
                        Case{"may be a member", false, std::nullopt, true, "/exit/2", false, true},
                        Case{"may be a member, and crashes", false, std::nullopt, true, "/abort", false},
                        Case{"is still a member", false, rejected, true, "/exit/2", false}}) {
    SCOPED_TRACE(c.name);
    Target target = fake_target();
    target.members.emplace().removed_ends = c.exits_when_removed;
    FakeCluster cluster(loopback_nodes(1), target);
    cluster.start();
    if (c.restarts) cluster.kill_as_announced("n1");
    cluster.processes->expect_removal("n1", requested);
    if (c.response) cluster.processes->expect_removal("n1", *c.response);
    if (c.restarts) cluster.start_again("n1");
    cluster.tell("n1", c.reported);
    ASSERT_TRUE(cluster.processes->await_exit("n1", long_enough));
    EXPECT_EQ(cluster.processes->exits().back().expected, c.expected);
    EXPECT_EQ(cluster.processes->exits().back().may_be_removed, c.may_be_removed);
  }
}

TEST(NodeEnds, AServerThatJoinsMayGiveUpUntilItIsReadyButNotCrash) {
  struct Case {
    const char* name;
    bool becomes_ready;
    const char* reported;
    bool expected;
  };
  for (const Case& c : {Case{"gives up", false, "/exit/1", true}, Case{"crashes", false, "/abort", false},
                        Case{"ends later", true, "/exit/1", false}}) {
    SCOPED_TRACE(c.name);
    Target target = fake_target();
    if (!c.becomes_ready) target.ready.status = 418;
    FakeCluster cluster(loopback_nodes(1), target);
    cluster.processes->start_anew("n1", 2, {}, "");
    if (c.becomes_ready) {
      EXPECT_TRUE(await([&] { return cluster.processes->ready_since("n1").has_value(); }));
    }
    EXPECT_TRUE(await([&] { return cluster.tell("n1", "/status").status == 200; }));
    cluster.tell("n1", c.reported);
    cluster.processes->await_exit("n1", long_enough);
    EXPECT_EQ(cluster.processes->exits().at(0).expected, c.expected);
  }
}

TEST(NodeEnds, ANodeIsAllItsProcessesAndHasExitedWhenNoneIsLeft) {
  FakeCluster cluster(loopback_nodes(1));
  cluster.start();
  cluster.tell("n1", "/child");
  cluster.tell("n1", "/orphan");
  const std::vector<pid_t> all = cluster.processes->processes("n1");
  ASSERT_THAT(all, SizeIs(3));
  cluster.processes->expect_exit("n1");
  ::kill(all.front(), SIGKILL);
  EXPECT_TRUE(await([&] { return !cluster.noticed().empty(); }));  // although two of its processes live on
  EXPECT_EQ(cluster.processes->await_exit("n1", milliseconds(20)), std::nullopt);
  EXPECT_EQ(cluster.processes->processes("n1"), std::vector(all.begin() + 1, all.end()));
  kill_all(*cluster.processes, "n1", SIGKILL);
  EXPECT_EQ(cluster.processes->await_exit("n1", long_enough), "signal 9");
}

TEST(NodeEnds, ANodeOfTheSameNameInAnotherRunIsAnother) {
  SandboxNode namesake = loopback_nodes(2)[1];
  namesake.name = "n1";
  FakeCluster one(loopback_nodes(1)), other({namesake});
  one.start();
  other.start();
  one.tell("n1", "/orphan");
  EXPECT_THAT(one.processes->processes("n1"), SizeIs(2));
  EXPECT_THAT(other.processes->processes("n1"), SizeIs(1));
}

TEST(NodeEnds, WhatIsLeftOfAFormerLifeIsKilledBeforeTheNext) {
  FakeCluster cluster(loopback_nodes(1));
  cluster.start();
  cluster.tell("n1", "/orphan");  // the orphan holds the port
  const std::vector<pid_t> all = cluster.processes->processes("n1");
  ASSERT_THAT(all, SizeIs(2));
  ::kill(all.front(), SIGKILL);
  EXPECT_TRUE(await([&] { return !cluster.noticed().empty(); }));
  cluster.start_again("n1");
  EXPECT_THAT(cluster.processes->processes("n1"), AllOf(SizeIs(1), ::testing::Not(::testing::Contains(all[1]))));
}

TEST(NodeEnds, AwaitExitGivesUpOnANodeThatRuns) {
  FakeCluster cluster(loopback_nodes(1));
  EXPECT_EQ(cluster.processes->await_exit("n1", milliseconds(0)), "never started");
  cluster.start();
  EXPECT_EQ(cluster.processes->await_exit("n1", milliseconds(20)), std::nullopt);
}

}  // namespace
}  // namespace ordeal::harness
