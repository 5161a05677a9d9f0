// The cluster is a fake, but the processes are real: each version of a node sleeps for a different time.

#include <gmock/gmock.h>
#include <signal.h>
#include <spawn.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <map>
#include <set>
#include <stdexcept>

#include "nemesis/inject/injector.h"
#include "nemesis/inject/process/process_state.h"
#include "nemesis/inject/process/program_seen.h"
#include "nemesis/inject/testing/inert_cluster.h"

namespace ordeal::nemesis {
namespace {

using std::chrono::milliseconds;
using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::Not;
using ::testing::Pair;
using ::testing::SizeIs;

class FakeCluster final : public InertCluster {
 public:
  FakeCluster() {
    for (const Node& node : nodes()) start(node);
    steps.clear();
  }
  ~FakeCluster() override {
    for (const Node& node : nodes()) end(node, SIGKILL);
  }

  std::vector<Node> nodes() const override { return {"n1", "n2", "n3"}; }
  std::vector<pid_t> processes(const Node& node) const override {
    const auto found = processes_.find(node);
    if (found == processes_.end() || state_of(found->second) == ProcessState::gone) return {};
    return {found->second};
  }
  std::optional<os::ExitStatus> await_exit(const Node& node, milliseconds) override {
    const auto found = processes_.find(node);
    if (found == processes_.end()) return std::nullopt;
    int status = 0;
    ::waitpid(found->second, &status, 0);
    processes_.erase(found);
    steps.push_back(node + " ends");
    return "signal " + std::to_string(WTERMSIG(status));
  }
  void start(const Node& node) override {
    const char* seconds = other_.contains(node) && !ignores_versions ? "2000" : "1000";
    const char* words[] = {"sleep", seconds, nullptr};
    ASSERT_EQ(::posix_spawnp(&processes_[node], "sleep", nullptr, nullptr, const_cast<char**>(words), environ), 0);
    steps.push_back(node + " starts");
  }
  void set_version(const Node& node, bool other) override {
    if (other) other_.insert(node);
    if (!other && !never_turns_back) other_.erase(node);
  }
  std::optional<std::string> why_not_ready(const Node& node, milliseconds within) override {
    longest_wait = std::max(longest_wait, within);
    if (never_ready == node && other_.contains(node)) return "it says 503";
    steps.push_back(node + " is ready");
    return std::nullopt;
  }

  milliseconds ready_within() const override { return milliseconds(60000); }

  void end(const Node& node, int signal) {
    for (const pid_t process : processes(node)) ::kill(process, signal);
    await_exit(node, milliseconds(5000));
  }
  // The argument that differs between versions: "1000" or "2000"; empty: the node does not run.
  std::string version(const Node& node) const {
    for (;;) {
      const auto found = processes(node);
      if (found.empty()) return "";
      if (const auto program = program_of(found.front())) return program->words.at(1);  // its exec has happened
    }
  }
  std::vector<std::string> versions() const { return {version("n1"), version("n2"), version("n3")}; }

  std::vector<std::string> steps;
  milliseconds longest_wait{0};
  Node never_ready;  // with the other version
  bool ignores_versions = false, never_turns_back = false;

 private:
  std::map<Node, pid_t> processes_;
  std::set<Node> other_;
};

struct World {
  FakeCluster cluster;
  std::unique_ptr<Injector> injector = make_injector(cluster);
};

struct UpgradeInjectorTest : ::testing::Test, World {};

const Nodes everybody{"n1", "n2", "n3"};

TEST_F(UpgradeInjectorTest, TurnsItsNodesAndNoOthersAndTurnsThemBack) {
  const Evidence injected = injector->inject(1, Upgrade{}, {.nodes = {"n1", "n3"}});
  EXPECT_TRUE(injected.effect);
  EXPECT_THAT(injected.counts, Contains(Pair("nodes_turned", 2)));
  EXPECT_THAT(injected.note, HasSubstr("n3 runs the alternate version: with 2000, without 1000"));
  EXPECT_THAT(cluster.versions(), ElementsAre("2000", "1000", "2000"));
  const Evidence healed = injector->heal(1);
  EXPECT_TRUE(healed.effect);
  EXPECT_THAT(healed.counts, Contains(Pair("nodes_turned_back", 2)));
  EXPECT_THAT(healed.counts, Contains(Pair("nodes_restarted", 4)));
  EXPECT_THAT(healed.note, HasSubstr("n3 runs the original version: with 1000, without 2000"));
  EXPECT_THAT(cluster.versions(), ElementsAre("1000", "1000", "1000"));
}

TEST(UpgradeInjector, RestartsTheNextNodeOnlyWhenTheOneBeforeIsReady) {
  std::set<Node> firsts;
  for (std::uint64_t draw = 0; draw < 20; ++draw) {
    World world;
    world.injector->inject(1, Upgrade{}, {.nodes = everybody, .draw = draw});
    const std::vector<std::string>& steps = world.cluster.steps;
    ASSERT_THAT(steps, SizeIs(12));
    for (std::size_t i = 0; i < steps.size(); i += 4) {
      const Node node = steps[i].substr(0, 2);
      EXPECT_EQ(steps[i], node + " is ready");
      EXPECT_EQ(steps[i + 1], node + " ends");
      EXPECT_EQ(steps[i + 2], node + " starts");
      EXPECT_EQ(steps[i + 3], node + " is ready");
    }
    firsts.insert(steps[0].substr(0, 2));
    world.injector->heal(1);
  }
  EXPECT_EQ(firsts, everybody) << "the order is drawn";
}

TEST(UpgradeInjector, EndsTheRollAtANodeThatIsLateAndLeavesThatOnItsVersionUntilItIsReady) {
  std::set<std::int64_t> replaced;
  for (std::uint64_t draw = 0; draw < 10; ++draw) {
    auto [cluster, injector] = World();
    cluster.never_ready = "n2";
    const Evidence injected = injector->inject(1, Upgrade{}, {.nodes = everybody, .draw = draw});
    const std::int64_t ready = std::ranges::count(cluster.versions(), "2000") - 1;
    replaced.insert(ready);
    EXPECT_THAT(injected.counts, Contains(Pair("nodes_not_upgraded", 3 - ready)));
    EXPECT_THAT(injected.note, HasSubstr("n2 with the alternate version: it says 503"));
    EXPECT_EQ(cluster.longest_wait, cluster.ready_within());
    injector->heal(1);
    injector->settle(milliseconds(0));
    EXPECT_THAT(cluster.versions(), ElementsAre("1000", "2000", "1000"));
    cluster.never_ready.clear();
    injector->settle(milliseconds(0));
    EXPECT_THAT(cluster.versions(), ElementsAre("1000", "1000", "1000"));
  }
  EXPECT_THAT(replaced, Contains(0));
}

TEST_F(UpgradeInjectorTest, CountsANodeThatItCouldNeverReplace) {
  cluster.never_ready = "n2";
  injector->inject(1, Upgrade{{}, true}, {.nodes = {"n2"}});
  injector->heal(1);
  injector->inject(2, Upgrade{}, {.nodes = {"n2"}});
  EXPECT_THAT(injector->heal(2).counts, Contains(Pair("nodes_not_upgraded", 1)));
}

TEST_F(UpgradeInjectorTest, WhatIsKeptIsTurnedBackByTheNextOne) {
  injector->inject(1, Upgrade{{}, true}, {.nodes = {"n1", "n2"}});
  EXPECT_THAT(injector->heal(1).note, HasSubstr("kept"));
  EXPECT_THAT(cluster.versions(), ElementsAre("2000", "2000", "1000"));
  injector->inject(2, Upgrade{{}, true}, {.nodes = {"n2", "n3"}});
  injector->heal(2);
  EXPECT_THAT(cluster.versions(), ElementsAre("2000", "1000", "2000"));
  injector->inject(3, Upgrade{}, {.nodes = {"n1"}});
  EXPECT_THAT(cluster.versions(), ElementsAre("1000", "1000", "2000"));
  injector->heal(3);
  EXPECT_THAT(cluster.versions(), ElementsAre("2000", "1000", "2000"));
}

TEST_F(UpgradeInjectorTest, OnesThatOverlapOnANodeTurnItTwice) {
  injector->inject(1, Upgrade{}, {.nodes = {"n1"}});
  injector->inject(2, Upgrade{}, {.nodes = {"n1", "n2"}});
  EXPECT_THAT(cluster.versions(), ElementsAre("1000", "2000", "1000"));
  injector->heal(1);
  EXPECT_THAT(cluster.versions(), ElementsAre("2000", "2000", "1000"));
  injector->heal(2);
  EXPECT_THAT(cluster.versions(), ElementsAre("1000", "1000", "1000"));
}

TEST_F(UpgradeInjectorTest, ANodeThatIsHeldDownStartsAsWhatItIsThen) {
  injector->inject(7, Kill{}, {.nodes = {"n1"}});
  const Evidence injected = injector->inject(1, Upgrade{}, {.nodes = {"n1"}});
  EXPECT_FALSE(injected.effect);
  EXPECT_THAT(injected.note, HasSubstr("n1 is down and will restart with the alternate version"));
  EXPECT_EQ(cluster.version("n1"), "");
  injector->heal(7);
  EXPECT_EQ(cluster.version("n1"), "2000");
  EXPECT_TRUE(injector->heal(1).effect) << "it ran the other version in the end";
  EXPECT_EQ(cluster.version("n1"), "1000");
}

TEST_F(UpgradeInjectorTest, AVersionThatRunsTheSameHasNoEffect) {
  cluster.ignores_versions = true;
  const Evidence injected = injector->inject(1, Upgrade{}, {.nodes = {"n1"}});
  EXPECT_FALSE(injected.effect);
  EXPECT_THAT(injected.counts, Not(Contains(Pair("nodes_turned", ::testing::_))));
  EXPECT_THAT(injected.note, HasSubstr("n1 restarted with the same binary, arguments and environment"));
  EXPECT_FALSE(injector->heal(1).effect);
}

TEST_F(UpgradeInjectorTest, ANodeThatDoesNotTurnBackIsAFailure) {
  injector->inject(1, Upgrade{}, {.nodes = {"n1"}});
  cluster.never_turns_back = true;
  EXPECT_THROW(injector->heal(1), std::runtime_error);
}

TEST(UpgradeInjector, AClusterWithoutAnotherVersionSaysSo) {
  FakeCluster cluster;
  EXPECT_THROW(cluster.Cluster::set_version("n1", true), std::runtime_error);
}

}  // namespace
}  // namespace ordeal::nemesis
