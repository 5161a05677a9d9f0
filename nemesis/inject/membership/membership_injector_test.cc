#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "nemesis/inject/control.h"
#include "nemesis/inject/disk/node_disk.h"
#include "nemesis/inject/injector.h"
#include "nemesis/inject/membership/reconfiguration.h"
#include "nemesis/inject/testing/inert_cluster.h"
#include "nemesis/inject/testing/temporary_directory.h"

namespace ordeal::nemesis {
namespace {

using std::chrono::milliseconds;
using std::chrono::steady_clock;
using testing::HasSubstr;

// Five nodes that all run; n5 leads. They have disks whose files can be called damaged.
class FiveNodes : public InertCluster {
 public:
  FiveNodes() {
    for (const Node& node : nodes()) {
      disks_[node] = std::make_unique<NodeDisk>(folder_.path() / node, folder_.path() / (node + ".stash"), [] {});
    }
  }

  std::vector<Node> nodes() const override { return {"n1", "n2", "n3", "n4", "n5"}; }
  std::optional<Node> leader() const override { return leads; }
  NodeDisk* disk(const Node& node) const override { return disks_.at(node).get(); }
  std::vector<pid_t> processes(const Node&) const override { return {getpid()}; }

  std::optional<Node> leads = "n5";

 private:
  TemporaryDirectory folder_;
  std::map<Node, std::unique_ptr<NodeDisk>> disks_;
};

// Does what it is asked at once, unless answers are lost: then it removes a server only at `late`.
class ScriptedControl : public Control {
 public:
  ChangeRules rules() const override { return declared; }
  Reply transfer(const Node&, const Node& to, Within) override {
    on_transfer(to);
    return {.accepted = true};
  }
  bool tells_members() const override { return true; }
  std::optional<Members> members(const Node& asked, Within) override {
    if (of_followers && asked != "n5") return of_followers;
    if (late && steady_clock::now() > *late) {
      std::erase_if(now, [this](const Member& member) { return member.node == removed_late; });
      late.reset();
    }
    return now;
  }
  Reply add(const Node&, const Node& node, Within) override {
    now.push_back({.node = node, .server = std::to_string(++last_server), .voter = false});
    return {.accepted = true};
  }
  Reply promote(const Node&, const Member& member, Within) override {
    std::ranges::find(now, member.node, &Member::node)->voter = true;
    return {.accepted = true};
  }
  Reply remove(const Node&, const Member& member, Within) override {
    if (loses_answers) {
      removed_late = member.node;
      return {.said = "no answer", .in_doubt = true};
    }
    if (!commits) return {.accepted = true, .said = "200 "};
    std::erase_if(now, [&](const Member& one) { return one.node == member.node; });
    return {.accepted = true};
  }
  Nodes spares() const override { return {}; }
  void start_anew(const Node& node, const Nodes&, const Node& first) override {
    started.push_back(node + " via " + first);
  }
  void retire(const Node& node) override { retired.insert(node); }

  Members now{{"n1", "1"}, {"n2", "2"}, {"n3", "3"}, {"n4", "4"}, {"n5", "5"}};
  std::optional<Members> of_followers;  // nullopt: they list what the leader lists
  ChangeRules declared;
  std::function<void(const Node&)> on_transfer;
  std::vector<std::string> started;
  Nodes retired;
  int last_server = 5;
  bool loses_answers = false, commits = true;
  Node removed_late;
  std::optional<steady_clock::time_point> late;
};

struct MembershipInjectorTest : testing::Test {
  Aim aim(const Fault& fault) { return injector->aim({.id = 1, .fault = fault}, {}); }

  FiveNodes cluster;
  ScriptedControl control;
  std::unique_ptr<Injector> injector = make_injector(cluster, &control, {});
};

TEST_F(MembershipInjectorTest, AnAcceptedChangeThatIsStillPendingIsNotExplainedByItsStatusCode) {
  const Membership removal{.kind = MembershipKind::remove_follower};
  const Aim aimed = aim(removal);
  control.commits = false;
  EXPECT_THAT(injector->inject(1, removal, aimed).note, HasSubstr("change incomplete: the last request was accepted"));
}

TEST_F(MembershipInjectorTest, ARemovalThatIsDoneLongAfterItsAnswerWasLostIsUndone) {
  const Membership removal{.kind = MembershipKind::remove_follower};
  const Aim aimed = aim(removal);
  ASSERT_EQ(aimed.nodes.size(), 1U) << aimed.why_none;
  control.loses_answers = true;
  EXPECT_THAT(injector->inject(1, removal, aimed).note, HasSubstr("change incomplete: no answer"));
  injector->heal(1);
  control.loses_answers = false;
  control.late = steady_clock::now() + milliseconds(200);
  EXPECT_EQ(injector->settle(milliseconds(20000)), std::nullopt);
  EXPECT_FALSE(control.late);
  EXPECT_EQ(control.now.size(), 5U);
  EXPECT_TRUE(std::ranges::all_of(control.now, &Member::voter));
}

TEST_F(MembershipInjectorTest, AServerKeepsItsDataAndTheVotersAreUnknownUntilItsRemovalIsCommitted) {
  control.of_followers = control.now;
  control.roster.disturbed["n1"].must_replace = true;
  Reconfiguration change(cluster, control, *injector, {.nodes = {"n1"}, .wanted = {{"n1", true}}});
  for (int round = 0; round < 5; ++round) change.advance("n5");
  EXPECT_EQ(change.progress().removed, 1);
  EXPECT_EQ(change.progress().added, 0);
  EXPECT_EQ(control.roster.voters, Nodes());
  control.of_followers.reset();
  for (int round = 0; round < 3; ++round) change.advance("n5");
  EXPECT_TRUE(change.progress().done);
  EXPECT_EQ(control.roster.voters, (Nodes{"n1", "n2", "n3", "n4", "n5"}));
}

TEST_F(MembershipInjectorTest, ARemovalWithoutAResponseCountsWhenItIsCommitted) {
  control.loses_answers = true;
  Reconfiguration change(cluster, control, *injector, {.nodes = {"n1"}});
  change.advance("n5");
  EXPECT_EQ(change.progress().removed, 0);
  control.now.erase(control.now.begin());
  change.advance("n5");
  EXPECT_EQ(change.progress().removed, 1);
}

TEST_F(MembershipInjectorTest, APromotionAddsAMissingLearnerOnlyIfAnEarlierAttemptMayHaveRemovedIt) {
  for (const bool was_attempted : {true, false}) {
    control.now = {{"n5", "5"}, {"n1", "1", /*voter=*/false}};
    Reconfiguration change(cluster, control, *injector,
                           {.nodes = {"n1"}, .wanted = {{"n1", true}}, .step = MemberChange::What::promote});
    if (was_attempted) change.advance("n5");
    control.now.pop_back();
    for (int round = 0; round < 3; ++round) change.advance("n5");
    EXPECT_EQ(change.progress().done, was_attempted) << change.progress().said;
  }
}

TEST_F(MembershipInjectorTest, TheLeaderIsBelievedIfNoOtherNodeListsTheMembers) {
  control.of_followers = Members();
  const Membership removal{.kind = MembershipKind::remove_follower};
  EXPECT_EQ(injector->inject(1, removal, aim(removal)).voters.value().size(), 4U);
  EXPECT_EQ(injector->heal(1).voters.value().size(), 5U);
}

TEST_F(MembershipInjectorTest, NoFaultChoosesANodeThatAStepIsChanging) {
  control.roster.reserved = "n5";
  EXPECT_EQ(aim(Membership{.kind = MembershipKind::remove_leader}).why_none, "a step is changing n5");
}

TEST_F(MembershipInjectorTest, AServerThatJoinsByItselfIsAwaitedAndReplacedIfItStalls) {
  control.declared = {.promotes = false, .starts_before_add = true, .has_add_request = false};
  control.now.erase(control.now.begin());
  Reconfiguration change(cluster, control, *injector, {.nodes = {"n1"}, .wanted = {{"n1", true}}});
  const auto is_done = [&] {
    for (int round = 0; round < 3; ++round) change.advance("n5");
    return change.progress().done;
  };
  EXPECT_FALSE(is_done());
  control.now.push_back({"n1", "6", /*voter=*/false});
  EXPECT_FALSE(is_done());
  EXPECT_THAT(control.started, testing::ElementsAre("n1 via n5"));
  control.roster.joining.at("n1") -= 2 * control.declared.joins_within;
  EXPECT_FALSE(is_done());
  EXPECT_EQ(control.now.size(), 4U);
  EXPECT_EQ(control.started.size(), 2U);
  EXPECT_EQ(control.roster.voters, Nodes());
  control.now.push_back({"n1", "7"});
  EXPECT_TRUE(is_done());
  EXPECT_EQ(control.roster.voters.value().size(), 5U);
}

TEST_F(MembershipInjectorTest, ALeaderThatCannotBeRemovedIsDeposedAndAServerThatWouldRejoinIsKilled) {
  control.declared = {.leader_removable = false, .removed_rejoins = true};
  control.on_transfer = [&](const Node& to) {
    EXPECT_EQ(control.now.size(), 5U);
    cluster.leads = to;
  };
  const Membership removal{.kind = MembershipKind::remove_leader};
  EXPECT_EQ(injector->inject(1, removal, aim(removal)).voters, (Nodes{"n1", "n2", "n3", "n4"}));
  EXPECT_EQ(cluster.leads, "n1");
  EXPECT_EQ(control.retired, Nodes{"n5"});
}

TEST_F(MembershipInjectorTest, NoMajorityDependsOnServersThatMayRefuseToStartAgain) {
  const Membership removal{.kind = MembershipKind::remove_follower};
  cluster.disk("n3")->damage();
  cluster.disk("n4")->damage();
  for (std::uint64_t draw = 0; draw < 20; ++draw) {
    const Aim aimed = injector->aim({.id = 1, .fault = removal, .draw = draw}, {});
    for (const Node& node : aimed.nodes) EXPECT_TRUE(node == "n3" || node == "n4") << node;
  }
}

TEST_F(MembershipInjectorTest, FilesAreDamagedInAMinorityOfThoseThatVote) {
  std::erase_if(control.now, [](const Member& member) { return member.node == "n1"; });
  cluster.disk("n4")->damage();
  const CorruptFile damage{};
  const Evidence evidence = injector->inject(1, damage, {.nodes = {"n3"}});
  EXPECT_FALSE(evidence.effect);
  EXPECT_THAT(evidence.note, HasSubstr("n3 was skipped"));
}

TEST_F(MembershipInjectorTest, NoFileIsDamagedWhileNobodySaysWhoVotes) {
  cluster.leads.reset();
  const Evidence evidence = injector->inject(1, CorruptFile{}, {.nodes = {"n3"}});
  EXPECT_FALSE(evidence.effect);
  EXPECT_THAT(evidence.note, HasSubstr("n3 was skipped"));
}

}  // namespace
}  // namespace ordeal::nemesis
