#include "harness/study/shrink/fault_script.h"

#include <gtest/gtest.h>

#include "nemesis/plan/schedule.h"

namespace ordeal::harness {
namespace {

using namespace std::chrono_literals;

// Kills the leader every two seconds of a minute; 18 s of load end with a failure.
RecordedRun failed_run() {
  RecordedRun run;
  Plan plan;
  plan.name = "kills";
  plan.duration = 60s;
  run.results = Results{};
  run.results->load_began = 2s;
  run.results->load_ended = 20s;
  nemesis::Schedule schedule;
  for (std::uint64_t id = 1; id <= 29; ++id) {
    schedule.push_back({.id = id,
                        .at = id * 2s,
                        .lasting = id == 8 ? 0s : 1s,
                        .fault = nemesis::Kill{{nemesis::NodeChoice::leader}},
                        .draw = id,
                        .aim = nemesis::Aim{.nodes = {"n2"}, .draw = id}});
  }
  run.test = with_schedule({}, plan, schedule);
  return run;
}

TEST(LastFaults, BeginAfterASecondAndLeaveTimeToFail) {
  const RecordedRun run = failed_run();
  EXPECT_EQ(faults_before_failure(run), 8U);
  const Plan plan = to_plan(last_faults(run, 3, FaultTargets::chosen_again));
  ASSERT_EQ(plan.nemesis.faults.size(), 3U);
  EXPECT_EQ(plan.nemesis.faults[0].at, 1s) << "it was at 12 s";
  EXPECT_EQ(plan.nemesis.faults[2].at, 5s);
  EXPECT_EQ(plan.duration, 12s) << "the failure would come at 7 s";
}

TEST(LastFaults, KeepTheirTimesWhenAllAreAskedFor) {
  const Plan plan = to_plan(last_faults(failed_run(), 8, FaultTargets::recorded));
  ASSERT_EQ(plan.nemesis.faults.size(), 8U);
  EXPECT_EQ(plan.nemesis.faults[0].at, 2s);
  EXPECT_EQ(plan.duration, 23s);
}

TEST(LastFaults, MakeAPlanThatCanBeUsedAlsoWhenAFaultHealedAtOnce) {
  for (const FaultTargets targets : {FaultTargets::chosen_again, FaultTargets::recorded}) {
    const script::Script faults = last_faults(failed_run(), 3, targets);
    EXPECT_NO_THROW(parse_plan(to_yaml(to_plan(faults)), "plan", {}));
    EXPECT_NO_THROW(parse_plan(to_yaml(to_plan(repeated(faults))), "plan", {}));
  }
}

TEST(LastFaults, AreRepeatedAsDenselyAsTheyWereRecorded) {
  RecordedRun run = failed_run();
  EXPECT_EQ(to_plan(repeated(last_faults(run, 1, FaultTargets::chosen_again))).nemesis.interval, 1s);
  const Plan apart = to_plan(repeated(last_faults(run, 3, FaultTargets::chosen_again)));
  EXPECT_EQ(apart.nemesis.interval, 2s);
  EXPECT_EQ(apart.nemesis.at_once, 1);
  EXPECT_GT(nemesis::draw_schedule(apart.nemesis, apart.duration, 1).size(), 6U);
  std::get<script::Inject>(run.test.script.steps.at(6).action).duration = 3s;  // until the next one has begun
  EXPECT_EQ(to_plan(repeated(last_faults(run, 3, FaultTargets::chosen_again))).nemesis.at_once, 2);
}

TEST(LastFaults, AreTriggeredOnlyByEventsThatTheTargetCanShow) {
  const auto triggered = with_triggers(last_faults(failed_run(), 3, FaultTargets::chosen_again), Target{});
  ASSERT_EQ(triggered.size(), 2U) << "without `leader` nobody knows what the leader sends";
  EXPECT_EQ(to_string(to_plan(triggered[0]).nemesis.faults.back().when.value()), "acknowledged 1");
  EXPECT_TRUE(with_triggers(triggered[0], Target{}).empty()) << "they have triggers already";
}

}  // namespace
}  // namespace ordeal::harness
