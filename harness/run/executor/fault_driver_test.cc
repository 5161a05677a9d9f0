#include "harness/run/executor/fault_driver.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <atomic>
#include <fstream>
#include <stdexcept>
#include <thread>

#include "harness/run/testing/fake_environment.h"

namespace ordeal::harness {
namespace {

using namespace std::chrono_literals;
using nemesis::EventKind;
using nemesis::NodeChoice;
using ::testing::Each;
using ::testing::ElementsAre;
using ::testing::IsEmpty;

nemesis::Selector on(const nemesis::Node& node) {
  return {NodeChoice::named, {node}};
}

script::Inject pause_at(nemesis::Selector nodes, script::Duration at, script::Duration duration = 1h) {
  return {.fault = nemesis::Pause{std::move(nodes)}, .at = at, .duration = duration};
}

script::Inject pause_when(nemesis::Selector nodes, std::vector<nemesis::Event> events, script::Duration within = 1h) {
  script::Inject step = pause_at(std::move(nodes), 0s);
  step.when = {.events = std::move(events), .within = within};
  return step;
}

class Faults : public FakeEnvironmentTest {
 protected:
  void schedule(const std::vector<script::Inject>& steps) {
    driver_.schedule(steps, {.nodes = {{"n1", "n1"}, {"n2", "n2"}, {"F", "n3"}}, .notes = {}, .views = {}});
    time_.sleep(0s);
  }
  // What is done to the nodes until then, since the last call.
  std::vector<std::string> after(script::Duration duration) {
    time_.sleep(duration);
    return std::exchange(nodes_.actions, {});
  }
  std::vector<std::string> notes(bool effect) const {
    std::vector<std::string> found;
    for (const checker::Event& event : recorded(recorder_)) {
      if (event.value.field_or("effect", false) == effect) found.push_back(event.value.text_at("note"));
    }
    return found;
  }
  void acknowledge(const std::string& f) {
    for (const auto type : {checker::EventType::invoke, checker::EventType::ok}) {
      recorder_.record({.process = 1, .type = type, .f = f, .key = "1"});
    }
  }

  FaultDriver driver_{environment(time_)};
};

TEST_F(Faults, AreInjectedAndHealedAtTheirTimes) {
  schedule({pause_at(on("n2"), 10ms, 10ms), pause_at(on("n1"), 1ms, 60ms)});
  EXPECT_THAT(after(9ms), ElementsAre("inject 2 pause n1"));
  EXPECT_THAT(after(51ms), ElementsAre("inject 1 pause n2", "heal 1"));
  EXPECT_THAT(after(1ms), ElementsAre("heal 2"));
}

TEST_F(Faults, KeepTheirOrderWhenAnInjectionIsSlow) {
  nodes_.on_inject = [this] { time_.sleep(1s); };
  schedule({pause_at(on("n1"), 1ms, 60ms), pause_at(on("n2"), 10ms, 10ms)});
  EXPECT_THAT(after(5s), ElementsAre("inject 1 pause n1", "inject 2 pause n2", "heal 2", "heal 1"));
}

TEST_F(Faults, ThatBeginTogetherSeeTheSameLeaderAndNoNodeRunsBetweenThem) {
  nodes_.elected = "n1";
  nodes_.on_inject = [this] { nodes_.elected = "n2"; };
  const script::Inject needs_running_node{.fault = nemesis::Stop{on("n3")}, .at = 0s};
  schedule({pause_at({NodeChoice::leader}, 0s), needs_running_node, pause_at({NodeChoice::leader}, 0s)});
  EXPECT_THAT(after(0s), ElementsAre("inject 0 pause n1 n2 n3", "inject 1 pause n1", "inject 3 pause n1", "heal 0",
                                     "inject 2 stop n3"));
}

TEST_F(Faults, WithTheSameTriggerAreInjectedTogether) {
  const std::vector<nemesis::Event> elected{{.kind = EventKind::elected}};
  schedule({pause_when({NodeChoice::event}, elected), pause_at(on("n2"), 0s), pause_when(on("n1"), elected)});
  EXPECT_THAT(after(10ms), ElementsAre("inject 2 pause n2"));
  nodes_.elected = "n3";
  EXPECT_THAT(after(1ms), ElementsAre("inject 0 pause n1 n2 n3", "inject 1 pause n3", "inject 3 pause n1", "heal 0"));
}

TEST_F(Faults, AtASyncAreInjectedWhileItIsHeldAndWithoutAFreeze) {
  const std::vector<nemesis::Event> sync{{.kind = EventKind::fsync, .at = nemesis::Place::named, .node = "F"}};
  schedule({pause_when(on("n1"), sync), pause_when(on("n2"), sync)});
  nodes_.on_inject = [this] { EXPECT_EQ(nodes_.syncs.size(), 1U); };
  nodes_.syncs.at("n3")();
  EXPECT_THAT(after(0s), ElementsAre("inject 1 pause n1", "inject 2 pause n2"));
  EXPECT_THAT(nodes_.syncs, IsEmpty());
}

TEST_F(Faults, ThatAreRequestsReleaseTheSyncSoThatTheTargetCanRespond) {
  nodes_.elected = "n1";
  schedule({{.fault = nemesis::Transfer{}, .when = nemesis::Trigger{.events = {{.kind = EventKind::fsync}}}}});
  nodes_.on_inject = [this] {
    EXPECT_FALSE(nodes_.syncs.empty());
    time_.sleep(100ms);
    EXPECT_THAT(nodes_.syncs, IsEmpty());
  };
  nodes_.syncs.at("n1")();
  EXPECT_EQ(after(1s).size(), 1U);
}

TEST_F(Faults, AreAllHealedOrCancelledAtTheEnd) {
  schedule({pause_at(on("n1"), 0s), pause_at(on("n2"), 1ms, 2h), pause_at(on("n3"), 1h)});
  after(1s);
  driver_.heal_all();
  EXPECT_THAT(after(9h), ElementsAre("heal 1", "heal 2"));
  EXPECT_TRUE(driver_.active().empty());
}

TEST_F(Faults, ThatAreHealedEarlyAreNeverInjected) {
  schedule({pause_at(on("n1"), 1s), pause_when(on("n2"), {{.kind = EventKind::fsync}})});
  EXPECT_FALSE(driver_.heal(1).effect);
  EXPECT_FALSE(driver_.heal(2).effect);
  EXPECT_THAT(nodes_.syncs, IsEmpty());
  EXPECT_THAT(after(9h), IsEmpty());
}

TEST_F(Faults, StayAsTheyAreAfterAnAbortUntilTheEnd) {
  schedule({pause_at(on("n1"), 0s, 2s), pause_at(on("n2"), 1s)});
  driver_.abort();
  EXPECT_THAT(after(9h), ElementsAre("inject 1 pause n1"));
  driver_.heal_all();
  EXPECT_THAT(after(0s), ElementsAre("heal 1"));
}

TEST_F(Faults, WaitForALeaderIfTheyNeedOneWhileOthersHeal) {
  schedule({pause_at(on("n1"), 0s, 2s), pause_at({NodeChoice::leader}, 1s)});
  EXPECT_THAT(after(3s), ElementsAre("inject 1 pause n1", "heal 1"));
  nodes_.elected = "n2";
  EXPECT_THAT(after(50ms), ElementsAre("inject 2 pause n2"));
}

TEST_F(Faults, ChooseARunningNodeWhenAnyWillDo) {
  nodes_.down = {"n1", "n3"};
  for (std::uint64_t seed = 1; seed <= 8; ++seed) {
    EXPECT_THAT(driver_.inject({.fault = nemesis::Pause{}, .seed = seed << 50}).aim.nodes, ElementsAre("n2"));
  }
}

TEST_F(Faults, WithoutATargetAreRecordedWithoutEffect) {
  schedule({pause_at({NodeChoice::leader}, 0s, 2ms), pause_at(on("n1"), 5ms)});
  EXPECT_THAT(after(5ms), ElementsAre("inject 2 pause n1"));
  EXPECT_THAT(notes(false), ElementsAre("no known leader"));
}

TEST_F(Faults, WithATriggerCanTargetTheNodeOfTheEvent) {
  nodes_.elected = "n1";
  schedule({pause_when({NodeChoice::event}, {{.kind = EventKind::elected}})});
  EXPECT_THAT(after(10ms), IsEmpty()) << "n1 led before";
  nodes_.elected = "n3";
  EXPECT_THAT(after(2h), ElementsAre("inject 1 pause n3", "heal 1"));
  EXPECT_THAT(notes(true), Each(::testing::MatchesRegex(R"(the event \(elected 1\) was seen at .* s at n3)")));
}

TEST_F(Faults, CanWaitForAStateOfTheCurrentLeader) {
  nodes_.views["n1"].status["term"] = 9;
  nodes_.views["n2"].status["term"] = 3;
  schedule({pause_when({NodeChoice::event}, {{.kind = EventKind::condition, .text = "Leader.term > 3"}})});
  EXPECT_THAT(after(10ms), IsEmpty());
  nodes_.elected = "n2";
  EXPECT_THAT(after(10ms), IsEmpty());
  nodes_.views["n2"].status["term"] = 4;
  EXPECT_THAT(after(1ms), ElementsAre("inject 1 pause n2"));
}

TEST_F(Faults, CanWaitUntilANodeIsBehind) {
  nodes_.views["n1"].status = {{"commit_index", 14}, {"applied_index", 14}};
  nodes_.views["n3"].status = {{"commit_index", 5}, {"applied_index", 5}};
  schedule({pause_when({NodeChoice::event}, {{.kind = EventKind::behind, .count = 10}})});
  EXPECT_THAT(after(10ms), IsEmpty());
  nodes_.views["n1"].status["commit_index"] = 15;
  EXPECT_THAT(after(1ms), ElementsAre("inject 1 pause n3"));
}

TEST_F(Faults, CountEachEventOfASequenceFromThePreviousOne) {
  schedule({pause_when(
      on("n2"), {{.kind = EventKind::acknowledged, .count = 2}, {.kind = EventKind::line, .text = "snapshot"}})});
  std::ofstream log(nodes_.logs / "n3");
  for (const char* f : {"read", "write", "write"}) {
    log << "an early snapshot\n" << std::flush;
    acknowledge(f);
    EXPECT_THAT(after(10ms), IsEmpty());
  }
  log << "made a snapshot\n" << std::flush;
  EXPECT_THAT(after(1ms), ElementsAre("inject 1 pause n2"));
}

TEST_F(Faults, CanWaitForTheKthLineOfOneNodeAndRecordWhatTheyInterrupt) {
  script::Inject step = pause_when({NodeChoice::event}, {{.kind = EventKind::line, .count = 3}});
  step.during = "recovery";
  schedule({step});
  for (const char* node : {"n1", "n2"}) std::ofstream(nodes_.logs / node) << "one\ntwo\n";
  EXPECT_THAT(after(10ms), IsEmpty());
  std::ofstream(nodes_.logs / "n2", std::ios::app) << "three\nfour\n";
  ASSERT_THAT(after(1ms), ElementsAre("inject 1 pause n2"));
  const checker::Value fields = recorded(recorder_).back().value;
  EXPECT_EQ(fields.text_at("during"), "recovery");
  EXPECT_EQ(fields.text_at("event"), "line");
  EXPECT_EQ(fields.integer_at("event_count"), 3);
}

TEST_F(Faults, CountAPacketThatAPartitionDropsAsSentButNotAsReceived) {
  nodes_.elected = "n1";
  driver_.inject({.fault = nemesis::Partition{}, .aim = nemesis::Aim{.grudge = {{"n3", {"n1"}}}}});
  for (const EventKind kind : {EventKind::sent, EventKind::append, EventKind::received}) {
    schedule({pause_when({NodeChoice::event}, {{.kind = kind}})});
  }
  after(1ms);
  nodes_.packets->send("n1", "n3");
  EXPECT_THAT(after(1ms), ElementsAre("inject 2 pause n1", "inject 3 pause n1"));
  driver_.heal(1);
  after(0s);
  nodes_.packets->send("n1", "n3");
  EXPECT_THAT(after(0s), ElementsAre("inject 4 pause n3"));
  EXPECT_TRUE(nodes_.packets->watches.empty());
}

TEST_F(Faults, WhoseTriggerNeverOccursAreRecordedWithoutEffectAndDelayNoOthers) {
  schedule({pause_when(on("n1"), {{.kind = EventKind::acknowledged}}, 20ms),
            pause_when(on("n1"), {{.kind = EventKind::elected}}), pause_at(on("n2"), 1ms, 2ms)});
  EXPECT_THAT(after(3ms), ElementsAre("inject 3 pause n2", "heal 3"));
  EXPECT_THAT(after(50ms), IsEmpty());
  driver_.heal_all();
  EXPECT_THAT(notes(false), ElementsAre("the event (acknowledged 1) did not occur within 20 ms",
                                        "the event (elected 1) did not occur before the load ended"));
}

TEST_F(Faults, FrozenNodesAreResumedWhateverHappensMeanwhile) {
  EXPECT_THROW(driver_.while_frozen([](const auto&) { throw std::runtime_error("full"); }), std::runtime_error);
  EXPECT_THAT(after(0s), ElementsAre("inject 0 pause n1 n2 n3", "heal 0"));
}

TEST_F(Faults, InRealTimeActInTheBackgroundButNotWhileTheNodesAreFrozen) {
  std::atomic<int> calls = 0;
  nodes_.on_act = [&] {
    ++calls;
    return real_time().now() + 1ms;
  };
  const auto await_more_calls = [&] {
    for (const int before = calls; calls < before + 10;) std::this_thread::sleep_for(1ms);
  };
  FaultDriver driver(environment(real_time()));
  await_more_calls();
  driver.while_frozen([&](const auto&) {
    const int before = calls;
    std::this_thread::sleep_for(30ms);
    EXPECT_EQ(calls, before);
  });
  await_more_calls();
}

TEST_F(Faults, InRealTimeReportWhyTheMachineRejectedThem) {
  nodes_.on_inject = [] { throw std::runtime_error("iptables-restore: no such module"); };
  FaultDriver driver(environment(real_time()));
  driver.schedule({pause_at(on("n1"), 0s)}, {});
  while (!driver.failure()) std::this_thread::yield();
  EXPECT_THROW(driver.heal_all(), std::runtime_error);
}

}  // namespace
}  // namespace ordeal::harness
