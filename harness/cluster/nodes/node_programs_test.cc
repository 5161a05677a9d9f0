// Faults that strike one program of a node: a server, and beside it a helper that a shell starts again.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "harness/cluster/testing/fake_cluster.h"
#include "nemesis/inject/injector.h"
#include "nemesis/inject/process/process_state.h"

namespace ordeal::harness {
namespace {

using nemesis::Evidence;
using nemesis::Kill;
using nemesis::Pause;
using ::testing::Contains;
using ::testing::IsEmpty;
using ::testing::Pair;
using ::testing::SizeIs;

Target target_of_two_programs() {
  Target target = fake_target();
  target.command = {"sh", "-c", "while :; do sleep 1000; sleep 0.1; done & exec ${binary} ${ip}:8100"};
  target.programs = {{"helper", {.matches = "^sleep 1000$", .supervised = true}}, {"server", {.matches = "^\\S*fake"}}};
  return target;
}

class NodePrograms : public ::testing::Test {
 protected:
  NodePrograms() {
    cluster_.start();
    EXPECT_TRUE(await([&] { return !processes("helper").empty(); }));
  }
  std::vector<pid_t> processes(const std::string& program) const {
    return cluster_.processes->program("n1", program).processes;
  }
  bool is_paused(const std::string& program) const {
    return nemesis::state_of(processes(program).at(0)) == nemesis::ProcessState::stopped;
  }

  FakeCluster cluster_{loopback_nodes(1), target_of_two_programs()};
  const std::unique_ptr<nemesis::Injector> injector_ = nemesis::make_injector(*cluster_.processes);
  const nemesis::Aim n1_{.nodes = {"n1"}};
};

TEST_F(NodePrograms, AreRecognisedByTheirCommandLines) {
  EXPECT_THAT(processes("helper"), SizeIs(1));
  EXPECT_THAT(processes("server"), SizeIs(1));
  EXPECT_THAT(processes("stranger"), IsEmpty());
}

TEST_F(NodePrograms, OneThatItsNodeStartsAgainIsKeptDownUntilTheFaultHeals) {
  const std::vector<pid_t> server = processes("server"), helper = processes("helper");
  const Evidence killed = injector_->inject(1, Kill{.selector = {}, .program = "helper"}, n1_);
  EXPECT_TRUE(killed.effect);
  EXPECT_EQ(killed.note, "helper on n1 was killed");
  EXPECT_TRUE(await([&] { return !processes("helper").empty(); }));
  injector_->act();  // kills it again
  EXPECT_THAT(injector_->heal(1).counts, Contains(Pair("processes_ended", 2)));
  EXPECT_EQ(injector_->settle(long_enough), std::nullopt);
  EXPECT_NE(processes("helper"), helper);
  EXPECT_EQ(processes("server"), server);
  EXPECT_THAT(cluster_.noticed(), IsEmpty());
}

TEST_F(NodePrograms, OneThatNothingStartsAgainComesBackWithItsNode) {
  const std::vector<pid_t> helper = processes("helper");
  EXPECT_TRUE(injector_->inject(1, Kill{.selector = {}, .program = "server"}, n1_).effect);
  EXPECT_THAT(processes("server"), IsEmpty());
  EXPECT_EQ(processes("helper"), helper);
  EXPECT_THAT(injector_->heal(1).counts, Contains(Pair("nodes_started", 1)));
  cluster_.processes->await_ready(long_enough);
  const std::vector<NodeExit> exits = cluster_.processes->exits();
  ASSERT_THAT(exits, SizeIs(1));
  EXPECT_TRUE(exits[0].expected);  // so it is not said that the node ended by itself
}

TEST_F(NodePrograms, APauseOfOneOutlivesAPauseOfTheNode) {
  EXPECT_EQ(injector_->inject(1, Pause{.selector = {}, .program = "helper"}, n1_).note, "helper on n1 was paused");
  EXPECT_TRUE(is_paused("helper"));
  EXPECT_FALSE(is_paused("server"));
  injector_->inject(2, Pause{}, n1_);
  EXPECT_TRUE(is_paused("server"));
  injector_->heal(2);
  EXPECT_TRUE(is_paused("helper"));
  EXPECT_FALSE(is_paused("server"));
  injector_->heal(1);
  EXPECT_FALSE(is_paused("helper"));
}

TEST_F(NodePrograms, OneThatDoesNotRunIsNoEvidence) {
  const Evidence killed = injector_->inject(1, Kill{.selector = {}, .program = "stranger"}, n1_);
  EXPECT_FALSE(killed.effect);
  EXPECT_EQ(killed.note, "stranger on n1 was not running");
}

}  // namespace
}  // namespace ordeal::harness
