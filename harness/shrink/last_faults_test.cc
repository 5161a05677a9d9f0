#include "harness/shrink/last_faults.h"

#include <gtest/gtest.h>

#include "nemesis/plan/schedule.h"

namespace ordeal::harness {
namespace {

using namespace std::chrono_literals;

// Kills the leader every two seconds of a minute; 18 s of load end with a failure.
RecordedRun failed_run() {
  RecordedRun run;
  run.plan.name = "kills";
  run.plan.duration = 60s;
  run.results = Results{};
  run.results->load_began = 2s;
  run.results->load_ended = 20s;
  run.schedule.emplace();
  for (std::uint64_t id = 1; id <= 29; ++id) {
    run.schedule->push_back({.id = id,
                             .at = id * 2s,
                             .lasting = id == 8 ? 0s : 1s,
                             .fault = nemesis::Kill{{nemesis::NodeChoice::leader}},
                             .draw = id,
                             .aim = nemesis::Aim{.nodes = {"n2"}, .draw = id}});
  }
  return run;
}

TEST(LastFaults, BeginAfterASecondAndLeaveTimeToFail) {
  const RecordedRun run = failed_run();
  EXPECT_EQ(faults_until_failure(run), 8U);
  const Plan plan = plan_of_last_faults(run, 3, Whom::as_drawn);
  ASSERT_EQ(plan.nemesis.faults.size(), 3U);
  EXPECT_EQ(plan.nemesis.faults[0].at, 1s) << "it was at 12 s";
  EXPECT_EQ(plan.nemesis.faults[2].at, 5s);
  EXPECT_EQ(plan.duration, 12s) << "the failure would come at 7 s";
}

TEST(LastFaults, KeepTheirTimesWhenAllAreAskedFor) {
  const Plan plan = plan_of_last_faults(failed_run(), 8, Whom::as_struck);
  ASSERT_EQ(plan.nemesis.faults.size(), 8U);
  EXPECT_EQ(plan.nemesis.faults[0].at, 2s);
  EXPECT_EQ(plan.duration, 23s);
}

TEST(LastFaults, MakeAPlanThatCanBeUsedAlsoWhenAFaultHealedAtOnce) {
  for (const Whom whom : {Whom::as_drawn, Whom::as_struck}) {
    const Plan plan = plan_of_last_faults(failed_run(), 3, whom);
    EXPECT_NO_THROW(parse_plan(to_yaml(plan), "plan", {}));
    EXPECT_NO_THROW(parse_plan(to_yaml(again_and_again(plan)), "plan", {}));
  }
}

TEST(LastFaults, ComeAgainAndAgainAsCloseToEachOtherAsTheyWere) {
  RecordedRun run = failed_run();
  EXPECT_EQ(again_and_again(plan_of_last_faults(run, 1, Whom::as_drawn)).nemesis.interval, 1s);
  const Plan apart = again_and_again(plan_of_last_faults(run, 3, Whom::as_drawn));
  EXPECT_EQ(apart.nemesis.interval, 2s);
  EXPECT_EQ(apart.nemesis.at_once, 1);
  EXPECT_GT(nemesis::draw_schedule(apart.nemesis, apart.duration, 1).size(), 6U);
  run.schedule->at(6).lasting = 3s;  // until the next one has begun
  EXPECT_EQ(again_and_again(plan_of_last_faults(run, 3, Whom::as_drawn)).nemesis.at_once, 2);
}

}  // namespace
}  // namespace ordeal::harness
