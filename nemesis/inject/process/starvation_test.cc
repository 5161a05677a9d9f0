// Starvation of real processes: the nodes are shells, and one of them is always busy.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "nemesis/inject/injector.h"
#include "nemesis/inject/testing/shell_cluster.h"

namespace ordeal::nemesis {
namespace {

using ::testing::Contains;
using ::testing::HasSubstr;
using ::testing::Pair;
using StarvationTest = ShellClusterTest;

constexpr const char* busy = "echo ready; while :; do :; done";

Starve starve(int share_percent, milliseconds period = milliseconds(20)) {
  return {.selector = {}, .share_percent = share_percent, .period = period};
}

std::int64_t count_of(const Evidence& evidence, const std::string& name) {
  for (const auto& [what, count] : evidence.counts)
    if (what == name) return count;
  return -1;
}

// The processor time that the node's present processes have used so far.
std::chrono::nanoseconds used_by(const ShellCluster& cluster, const Node& node) {
  std::chrono::nanoseconds used{0};
  for (const pid_t process : cluster.processes(node))
    used += cpu_time_of(process).value_or(std::chrono::nanoseconds(0));
  return used;
}

void wait_for(const std::function<bool()>& seen) {
  while (!seen()) std::this_thread::sleep_for(milliseconds(1));
}

// How long a node is stopped does not depend on the machine's load; how much processor time it gets in between does.
TEST(Starvation, ABusyNodeGetsNoMoreThanItsShareAndTheOthersGoOn) {
  ShellCluster cluster(busy);
  const auto injector = make_injector(cluster);
  wait_for([&] { return used_by(cluster, "n1") > milliseconds(20); });
  const auto other_before = used_by(cluster, "n2");
  const Evidence injected = injector->inject(1, starve(10), at({"n1"}));
  EXPECT_FALSE(injected.effect) << "nothing was seen yet";
  wait_for([&] { return used_by(cluster, "n2") > other_before + milliseconds(300); });
  const Evidence healed = injector->heal(1);
  EXPECT_TRUE(healed.effect);
  EXPECT_GT(count_of(healed, "stops"), 3);
  EXPECT_LT(count_of(healed, "cpu_permille"), 400) << "100 are its share";
  EXPECT_GT(count_of(healed, "cpu_permille_before"), 0);
  EXPECT_THAT(healed.note, HasSubstr("n1 used "));
  EXPECT_EQ(cluster.state("n1"), "runs");
  const auto after = used_by(cluster, "n1");
  wait_for([&] { return used_by(cluster, "n1") > after + milliseconds(50); });
  EXPECT_EQ(cluster.state("n1"), "runs") << "nobody stops it any more";
}

TEST_F(StarvationTest, WhatIsStartedMeanwhileIsStarvedAsWell) {
  injector->inject(1, starve(5), at({"n1"}));
  injector->inject(2, Kill{}, at({"n1"}));
  EXPECT_EQ(cluster.state("n1"), "down");
  injector->heal(2);
  wait_for([&] { return cluster.state("n1") == "paused"; });
  EXPECT_TRUE(injector->heal(1).effect);
  EXPECT_EQ(cluster.state("n1"), "runs");
}

TEST_F(StarvationTest, ANodeThatDoesNotRunIsNotStarved) {
  injector->inject(2, Kill{}, at({"n1"}));
  injector->inject(1, starve(5), at({"n1"}));
  const Evidence healed = injector->heal(1);
  EXPECT_FALSE(healed.effect);
  EXPECT_THAT(healed.note, HasSubstr("n1 was never observed to be paused"));
  injector->heal(2);
}

// A paused node must not execute a single instruction, even if another fault would let it run a little.
TEST(Starvation, RestsWhileANodeIsPausedAndGoesOnAfterwards) {
  ShellCluster cluster(busy);
  const auto injector = make_injector(cluster);
  injector->inject(1, starve(80), at({"n1"}));
  EXPECT_THAT(injector->inject(2, Pause{}, at({"n1"})).counts, Contains(Pair("processes_stopped", 1)));
  const auto used = used_by(cluster, "n1");
  const auto other = used_by(cluster, "n2");
  wait_for([&] { return used_by(cluster, "n2") > other + milliseconds(100); });
  EXPECT_EQ(used_by(cluster, "n1"), used);
  EXPECT_THAT(injector->heal(2).counts, Contains(Pair("processes_resumed", 1)));
  wait_for([&] { return used_by(cluster, "n1") > used + milliseconds(20); });
  // A stop lasts 4 ms, and has no effect if a busy machine does not schedule the process within that time.
  wait_for([&] { return cluster.state("n1") == "paused"; });
  EXPECT_TRUE(injector->heal(1).effect);
  EXPECT_EQ(cluster.state("n1"), "runs");
}

TEST_F(StarvationTest, ThatHealsWhileANodeIsPausedLeavesItPaused) {
  injector->inject(1, starve(5), at({"n1"}));
  injector->inject(2, Pause{}, at({"n1"}));
  injector->heal(1);
  EXPECT_EQ(cluster.state("n1"), "paused");
  injector->heal(2);
  EXPECT_EQ(cluster.state("n1"), "runs");
}

TEST_F(StarvationTest, AKillOfAPausedNodeLeavesItsNextLifeStarving) {
  injector->inject(1, starve(5), at({"n1"}));
  injector->inject(2, Pause{}, at({"n1"}));
  injector->inject(3, Kill{}, at({"n1"}));
  injector->heal(3);
  wait_for([&] { return cluster.state("n1") == "paused"; });
  injector->heal(2);
  injector->heal(1);
  EXPECT_EQ(cluster.state("n1"), "runs");
}

TEST_F(StarvationTest, AStopIsHeardByANodeThatStarves) {
  injector->inject(1, starve(1, milliseconds(20'000)), at({"n1"}));
  wait_for([&] { return cluster.state("n1") == "paused"; });
  EXPECT_THAT(injector->inject(2, Stop{}, at({"n1"})).note, HasSubstr("n1 exited: exit status 0"));
  injector->heal(2);
  injector->heal(1);
  EXPECT_EQ(cluster.state("n1"), "runs");
}

TEST_F(StarvationTest, OfSeveralTheStrictestCountsUntilItHeals) {
  injector->inject(1, starve(90, std::chrono::hours(1)), at({"n1"}));
  injector->inject(2, starve(5), at({"n1"}));
  injector->heal(1);
  wait_for([&] { return cluster.state("n1") == "paused"; });
  injector->heal(2);
  EXPECT_EQ(cluster.state("n1"), "runs");
}

TEST_F(StarvationTest, EndsWithItsInjector) {
  injector->inject(1, starve(5, milliseconds(1000)), at({"n1"}));
  wait_for([&] { return cluster.state("n1") == "paused"; });
  injector.reset();
  EXPECT_EQ(cluster.state("n1"), "runs");
}

}  // namespace
}  // namespace ordeal::nemesis
