// The nodes are shells; the test decides whether a node counts as ready.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <set>
#include <stdexcept>

#include "nemesis/inject/injector.h"
#include "nemesis/inject/testing/shell_cluster.h"

namespace ordeal::nemesis {
namespace {

using ::testing::Contains;
using ::testing::HasSubstr;
using ::testing::Key;
using ::testing::Not;
using ::testing::Pair;

class ReadyCluster final : public ShellCluster {
 public:
  void watch_readiness(const Node& node) override { watched.push_back(node); }
  std::optional<steady_clock::time_point> ready_since(const Node& node) const override {
    return ready.contains(node) ? std::optional(steady_clock::now()) : std::nullopt;
  }
  std::set<Node> ready;
  std::vector<Node> watched;
};

class CrashLoops : public ::testing::Test {
 protected:
  static CrashLoop loop(int times, milliseconds alive = milliseconds(1)) {
    return {.selector = {}, .times = times, .alive = {alive, alive}, .down = {milliseconds(1), milliseconds(1)}};
  }
  // Runs the injector until it has nothing to do for a minute.
  void play() {
    while (injector_->act() < steady_clock::now() + std::chrono::minutes(1))
      std::this_thread::sleep_for(milliseconds(1));
  }
  std::ptrdiff_t starts_of(const Node& node) const {
    return std::count(cluster_.starts.begin(), cluster_.starts.end(), node);
  }

  ReadyCluster cluster_;
  std::unique_ptr<Injector> injector_ = make_injector(cluster_);
};

TEST_F(CrashLoops, ANodeIsKilledAfterEachOfSoManyStartsAndThenLeftRunning) {
  const Evidence injected = injector_->inject(1, loop(3), at({"n1"}));
  EXPECT_TRUE(injected.effect) << "the first kill may be the cause of what follows, too";
  EXPECT_EQ(cluster_.state("n1"), "down");
  play();
  EXPECT_EQ(starts_of("n1"), 4);
  EXPECT_EQ(cluster_.watched.size(), 4U) << "from each start on it is asked whether it is ready";
  EXPECT_EQ(cluster_.state("n1"), "runs");
  const std::vector<pid_t> left_running = cluster_.processes("n1");
  const Evidence healed = injector_->heal(1);
  EXPECT_TRUE(healed.effect);
  EXPECT_THAT(healed.counts, Contains(Pair("killed_before_ready", 3)));
  EXPECT_THAT(healed.counts, Contains(Pair("nodes_started", 4)));
  EXPECT_THAT(healed.note, HasSubstr("n1 was killed 3 times after restarting: "));
  EXPECT_EQ(cluster_.processes("n1"), left_running);
  EXPECT_EQ(cluster_.expected, std::vector<Node>(4, "n1")) << "none of its ends was its own doing";
}

TEST_F(CrashLoops, KillsOfANodeThatHadBecomeReadyAreToldApart) {
  cluster_.ready = {"n2"};
  injector_->inject(1, loop(2), at({"n1", "n2"}));
  play();
  const Evidence healed = injector_->heal(1);
  EXPECT_THAT(healed.counts, Contains(Pair("killed_before_ready", 2)));
  EXPECT_THAT(healed.counts, Contains(Pair("killed_when_ready", 2)));
  EXPECT_EQ(cluster_.state("n1"), "runs");
  EXPECT_EQ(cluster_.state("n2"), "runs");
}

TEST_F(CrashLoops, HealsAtAnyMomentToANodeThatRuns) {
  injector_->inject(1, loop(3), at({"n1"}));
  const Evidence while_down = injector_->heal(1);
  EXPECT_EQ(cluster_.state("n1"), "runs");
  EXPECT_TRUE(while_down.effect);
  EXPECT_THAT(while_down.note, HasSubstr("skipped 3 kills of n1 because the fault healed first"));

  injector_->inject(2, loop(3, std::chrono::hours(1)), at({"n1"}));
  while (starts_of("n1") < 2) {
    injector_->act();
    std::this_thread::sleep_for(milliseconds(1));
  }
  injector_->heal(2);
  EXPECT_EQ(cluster_.state("n1"), "runs");
  EXPECT_EQ(injector_->act(), steady_clock::time_point::max()) << "nothing is left to do";
}

TEST_F(CrashLoops, ANodeThatAnotherFaultHoldsDownStaysDown) {
  injector_->inject(2, Kill{}, at({"n1"}));
  injector_->inject(1, loop(2), at({"n1"}));
  play();
  EXPECT_EQ(cluster_.state("n1"), "down");
  const Evidence healed = injector_->heal(1);
  EXPECT_FALSE(healed.effect);
  EXPECT_THAT(healed.counts, Not(Contains(Key("killed_before_ready"))));
  EXPECT_THAT(healed.note, HasSubstr("n1 is not running"));
  EXPECT_THAT(injector_->heal(2).counts, Contains(Pair("nodes_started", 1)));
  EXPECT_EQ(cluster_.state("n1"), "runs");
}

TEST_F(CrashLoops, ANodeThatCannotBeStartedDoesNotKeepTheOthersFromIt) {
  injector_->inject(4, loop(1, std::chrono::hours(1)), at({"n1", "n2"}));
  cluster_.refuse_to_start = "n1";
  EXPECT_THAT([&] { injector_->heal(4); },
              ::testing::ThrowsMessage<std::runtime_error>(
                  AllOf(HasSubstr("cannot heal fault #4: "), HasSubstr("n1: cannot be started"))))
      << "4 is the number that the schedule knows";
  EXPECT_EQ(cluster_.state("n2"), "runs");
}

}  // namespace
}  // namespace ordeal::nemesis
