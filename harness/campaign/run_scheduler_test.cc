// Campaigns against a model, in which the seed of a run determines its features, its size and its outcome.

#include "harness/campaign/run_scheduler.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <string>

#include "nemesis/plan/draw.h"

namespace ordeal::harness {
namespace {

std::vector<BriefRun> as_brief(const std::vector<RunRow>& rows) {
  std::vector<BriefRun> ended;
  for (const RunRow& row : rows) ended.push_back({row.number, row.seed, row.outcome, row.plan, row.fingerprint});
  return ended;
}

using namespace std::chrono_literals;

// 70 % of the runs have io-error, and the large runs more often than the small runs.
RunProfile model_profile(std::uint64_t seed) {
  nemesis::Draw random(seed);
  const bool is_large = random.heads();
  RunProfile profile{.features = {{"of random"}}, .faults = is_large ? 40 : 4};
  if (random.below(100) < (is_large ? 85U : 55U)) profile.features.push_back({"io-error"});
  for (const char* name : {"kill", "pause", "clock", "partition", "packets", "starve"}) {
    if (random.heads()) profile.features.push_back({name});
  }
  return profile;
}

// The shallow bug has three fingerprints. The deep bug needs a large run that survives the shallow one.
std::string shallow_and_deep(std::uint64_t seed) {
  const RunProfile run = model_profile(seed);
  const auto has = [&](const char* name) { return std::ranges::count(run.features, name, &RunFeature::name) > 0; };
  if (has("io-error")) return std::array{"exits/abort/disks", "exits/abort/nodes", "liveness/no-fault"}[seed % 3];
  return run.faults == 40 && has("kill") && has("clock") && has("pause") ? "set/lost/nodes" : "";
}

class ModelCampaign : public testing::Test {
 protected:
  ModelCampaign() { use(model_profile); }

  void use(const PlanFit::Profile& profile) {
    const auto load = [](const TestRequest& request) {
      harness::Test test{.policy = {.time_limit_ns = request.time_limit.value_or(0s).count()}};
      test.clock.is_simulated = request.deterministic;
      test.script.settings.seed = request.seed;
      return test;
    };
    for (const std::size_t build : {0U, 1U, 2U}) campaign_.plans[0].fits[build] = {{.load = load}, profile};
  }

  static RunOutcome outcome_with(const std::string& fingerprint, std::chrono::nanoseconds length = 10s) {
    Results results;
    results.fingerprint = fingerprint;
    results.verdict = fingerprint.empty() ? checker::Verdict::valid : checker::Verdict::invalid;
    complete_stored(results);
    results.ended = length;
    return classify_run(results);
  }

  // Only the first build has the bugs.
  std::vector<RunRow> execute(std::size_t runs, std::vector<RunRow> rows = {}) {
    RunScheduler scheduler(campaign_, options_, as_brief(rows));
    while (rows.size() < runs && scheduler.peek() != nullptr) {
      const NumberedRun run = scheduler.peek()->run;
      EXPECT_EQ(scheduler.start(1h).test.seed(), run.seed);
      const RunOutcome outcome = outcome_with(run.build == 0 ? bugs_(run.seed) : "");
      scheduler.finish(run.number, outcome);
      rows.push_back({.number = run.number,
                      .seed = run.seed,
                      .outcome = outcome.status,
                      .fingerprint = outcome.results->fingerprint,
                      .failures = outcome.results->failures});
    }
    return rows;
  }

  Campaign campaign_{.plans = {{.file = "random"}}, .builds = {{}}};
  std::map<std::string, int> avoided_;
  SchedulerOptions options_{.seed = 1, .avoided = [this](const AvoidedRun& run) { ++avoided_[run.feature]; }};
  std::function<std::string(std::uint64_t)> bugs_ = shallow_and_deep;
};

TEST_F(ModelCampaign, FindsTheDeepBugBehindAShallowOneAndKeepsItsLargeRuns) {
  std::map<bool, int> deep, shallow, large;  // of 1,000 runs, with and without avoidance
  for (const bool avoids : {false, true}) {
    options_.avoids_failures = avoids;
    for (options_.seed = 1; options_.seed <= 10; ++options_.seed) {
      for (const RunRow& run : execute(100)) {
        if (!run.fingerprint.empty()) ++(run.fingerprint == "set/lost/nodes" ? deep : shallow)[avoids];
        if (model_profile(run.seed).faults == 40) ++large[avoids];
      }
    }
  }
  EXPECT_NEAR(shallow[false], 700, 50);
  EXPECT_LT(shallow[true], 250);
  EXPECT_GT(deep[true], 2 * deep[false]);
  EXPECT_NEAR(large[true], large[false], 10);
  EXPECT_GT(avoided_["io-error"], 450);
}

TEST_F(ModelCampaign, AvoidsNothingIfEveryRunFails) {
  bugs_ = [](std::uint64_t) { return "exits/abort/nodes"; };
  EXPECT_EQ(execute(50).back().number, 50U);
  EXPECT_TRUE(avoided_.empty());
}

TEST_F(ModelCampaign, ExecutesExactlyTheRunsThatItAsksFor) {
  campaign_.plans[0].times = 50;
  EXPECT_EQ(execute(99).size(), 50U);
  campaign_.plans[0].times = 0;
  for (std::uint64_t seed = 0; seed < 50; ++seed) campaign_.seeds.push_back(seed);
  EXPECT_EQ(execute(99).size(), 50U);
  EXPECT_TRUE(avoided_.empty());
}

TEST_F(ModelCampaign, GivesTheBuildsOfATargetTheSameRunsInAShardAndAfterResuming) {
  campaign_.builds = {{}, {}, {.target = "etcd"}};
  options_.shard = {.k = 2, .n = 2};
  const std::vector<RunRow> whole = execute(150), resumed = execute(150, execute(91));
  for (std::size_t i = 0; i < whole.size(); ++i) {
    EXPECT_TRUE(options_.shard.has(whole[i].number, 3));
    EXPECT_EQ(resumed[i].number, whole[i].number);
    EXPECT_EQ(resumed[i].seed, whole[i].seed);
    EXPECT_EQ(whole[i].seed, i % 3 == 2 ? numbered_run(campaign_, 1, whole[i].number)->seed : whole[i / 3 * 3].seed);
  }
  EXPECT_FALSE(avoided_.empty());
}

TEST_F(ModelCampaign, GivesLongAndHeavyRunsAQuarterOfTheSlotsEachAndEndsThemWithTheBudget) {
  use([](std::uint64_t seed) {
    return RunProfile{.features = {{"any"}}, .is_long = seed % 3 == 0, .is_heavy = seed % 3 == 1};
  });
  RunScheduler scheduler(campaign_, options_);
  std::vector<RunSpec> runs;
  while (runs.size() < 19 && scheduler.peek() != nullptr) runs.push_back(scheduler.start(12min));
  EXPECT_EQ(std::ranges::count_if(runs, [](const RunSpec& run) { return run.limits.is_long; }), 4);
  EXPECT_EQ(std::ranges::count_if(runs, [](const RunSpec& run) { return run.limits.is_heavy; }), 4);
  for (const RunSpec& run : runs) {
    EXPECT_EQ(run.test.policy.time_limit_ns * 1ns, run.limits.is_long ? 12min : 5min);
    EXPECT_EQ(run.limits.timeout, run.test.policy.time_limit_ns * 1ns + 5min);
    scheduler.finish(run.id, outcome_with("", run.limits.is_long ? 720s : 10s));
  }
  EXPECT_EQ(scheduler.usual_length(), 10s);
  for (int run = 0; run < 9; ++run, scheduler.start(1h)) EXPECT_FALSE(scheduler.peek()->profile.is_long);
}

TEST_F(ModelCampaign, GivesALongRunInTheOnlySlotAQuarterOfTheBudgetAndContinuesIfAllRunsAreLong) {
  use([](std::uint64_t) { return RunProfile{.features = {{"any"}}, .is_long = true}; });
  options_.jobs = 1;
  RunScheduler scheduler(campaign_, options_);
  scheduler.peek();
  EXPECT_EQ(scheduler.start(1h).test.policy.time_limit_ns * 1ns, 15min);
  EXPECT_EQ(execute(5).size(), 5U);
}

TEST_F(ModelCampaign, StartsALongRunOnlyAfterShortRunsAndIfItFits) {
  use([](std::uint64_t seed) { return RunProfile{.features = {{"any"}}, .is_long = seed % 2 == 0, .length = 100s}; });
  for (const auto& [left, expected] : {std::pair(200s, 30), std::pair(90s, 50)}) {
    RunScheduler scheduler(campaign_, options_);
    int short_runs = 0;
    for (; short_runs < 50 && !scheduler.peek()->profile.is_long; ++short_runs)
      scheduler.finish(scheduler.start(left).id, outcome_with("", 10s));
    EXPECT_EQ(short_runs, expected);
  }
}

TEST_F(ModelCampaign, GivesEachModeHalfOfTheTimeIfTheBuildCanBeSimulated) {
  use([](std::uint64_t) { return RunProfile{.suits_simulation = true}; });
  options_.jobs = 1;
  for (const auto& [can_simulate, cost, expected] :
       {std::tuple(true, 1s, 500), std::tuple(true, 50s, 10), std::tuple(false, 1s, 0)}) {
    campaign_.plans[0].fits[0].can_simulate = can_simulate;
    RunScheduler scheduler(campaign_, options_);
    int simulated = 0;
    for (auto left = 1000s; left > 0s && scheduler.peek() != nullptr;) {
      const RunSpec run = scheduler.start(left);
      simulated += run.test.clock.is_simulated ? 1 : 0;
      left -= run.test.clock.is_simulated ? cost : 10s;
      RunOutcome error;
      scheduler.interpret(run.id, "", error);
      EXPECT_EQ(error.status == RunStatus::inconclusive, run.test.clock.is_simulated);
      scheduler.finish(run.id, error);
    }
    EXPECT_EQ(simulated, expected);
  }
}

TEST_F(ModelCampaign, EndsIfOnlyASweepIsLeftThatCannotRun) {
  campaign_.plans[0].times = 5;
  campaign_.plans.push_back({.file = "sweep", .weight = 10});
  EXPECT_EQ(execute(99).size(), 5U);
}

TEST_F(ModelCampaign, ReplacesARunThatDoesNotFitOnTheDisk) {
  use([](std::uint64_t seed) { return RunProfile{.features = {{"any"}}, .disk_bytes = seed % 2 == 0 ? 1U : 1000U}; });
  RunScheduler scheduler(campaign_, options_);
  for (int run = 0; run < 10; ++run, scheduler.start(1h)) scheduler.peek(999);
  EXPECT_EQ(scheduler.reserved_bytes(), 10U);
  EXPECT_EQ(avoided_.size(), 1U);
}

class SharedCampaign : public ModelCampaign {
 protected:
  SharedCampaign() {
    campaign_.plans.resize(4, campaign_.plans.front());
    for (std::size_t plan = 0; plan < 4; ++plan) {
      campaign_.plans[plan].name = std::to_string(plan);
      campaign_.plans[plan].share = std::array{1, 1, 2, 0}[plan];
    }
  }

  // The runs of the first plan cost 1 s, and all others 10 s.
  std::vector<RunRow> execute(std::size_t runs, std::vector<RunRow> rows = {}) {
    RunScheduler scheduler(campaign_, options_, as_brief(rows));
    while (rows.size() < runs) {
      const NumberedRun run = scheduler.peek()->run;
      RunOutcome outcome = outcome_with("");
      outcome.cpu = run.plan == 0 ? 1s : 10s;
      scheduler.finish(scheduler.start(1h).id, outcome);
      rows.push_back({.number = run.number, .plan = campaign_.plans[run.plan].name, .seed = run.seed});
    }
    return rows;
  }
};

TEST_F(SharedCampaign, DividesCpuTimeBySharesAndRunsByWeights) {
  const std::vector<RunRow> rows = execute(520);
  for (const auto& [plan, runs] : {std::pair("0", 300), std::pair("1", 30), std::pair("2", 60), std::pair("3", 130)})
    EXPECT_EQ(std::ranges::count(rows, plan, &RunRow::plan), runs) << plan;
}

TEST_F(SharedCampaign, GivesBuildsTheSameRunsAndRepeatsNoneInAnotherShardOrAfterResuming) {
  campaign_.builds = {{}, {}};
  std::map<std::pair<std::string, std::uint64_t>, int> runs;
  for (options_.shard = {.k = 1, .n = 2}; options_.shard.k <= 2; ++options_.shard.k) {
    for (const RunRow& row : execute(100, execute(43, execute(41)))) ++runs[{row.plan, row.seed}];
  }
  for (const auto& [run, count] : runs) EXPECT_EQ(count, 2) << run.first;
}

TEST_F(SharedCampaign, GivesASweepMoreOfALongerBudget) {
  campaign_.plans = {{.share = 1}, {.file = "sweep", .share = 1}};
  for (const auto& [budget, expected] : {std::pair(5min, 5), {10min, 20}, {20min, 50}, {480min, 50}}) {
    campaign_.budget = budget;
    CpuShares shares(campaign_);
    int sweeps = 0;
    for (int turn = 0; turn < 100; ++turn) {
      const std::size_t plan = shares.next([](std::size_t) { return true; }).value();
      shares.take_turn(plan);
      sweeps += plan == 1 ? 1 : 0;
    }
    EXPECT_EQ(sweeps, expected);
  }
}

TEST_F(SharedCampaign, DoesNotTakeRunsThatHaveNotEndedForCheapOnes) {
  campaign_.plans = {{.share = 1}, {.share = 1}};
  CpuShares shares(campaign_);
  int unfinished = 0;
  for (int turn = 0; turn < 6; ++turn) {
    const std::size_t plan = shares.next([](std::size_t) { return true; }).value();
    shares.take_turn(plan);
    if (plan == 0) shares.finish(plan, 30s);
    unfinished += plan == 1 ? 1 : 0;
  }
  EXPECT_EQ(unfinished, 3);
}

TEST_F(SharedCampaign, ChargesAnEntryForALongRunOnlyOnce) {
  campaign_.plans = {{.share = 1}, {.share = 1}};
  CpuShares shares(campaign_);
  const auto run = [&](std::size_t plan, std::chrono::seconds cpu) {
    shares.take_turn(plan);
    shares.finish(plan, cpu);
  };
  run(0, 30s);
  for (int turn = 0; turn < 11; ++turn) run(1, 3s);
  EXPECT_EQ(shares.next([](std::size_t) { return true; }), 0U);
}

TEST_F(SharedCampaign, GivesEachEntryAnEarlyTurnAlthoughAnotherIsExpensive) {
  campaign_.plans = {{.share = 10}, {.share = 1}};
  CpuShares shares(campaign_);
  shares.take_turn(0);
  shares.finish(0, 30s);
  EXPECT_EQ(shares.next([](std::size_t) { return true; }), 1U);
}

TEST_F(SharedCampaign, GivesTheTurnsOfASweepThatCannotRunToTheOthers) {
  campaign_.plans.push_back({.file = "sweep", .share = 100});
  EXPECT_EQ(execute(50).back().number, 50U);
}

TEST_F(ModelCampaign, ReservesTimeToStudyAFailureUnlessItListsItsRuns) {
  campaign_.budget = 10min;
  EXPECT_EQ(study_reserve(campaign_), 2min);
  campaign_.replays = 4;
  EXPECT_EQ(study_reserve(campaign_), 3min);
  campaign_.shrink = 1h;
  EXPECT_EQ(study_reserve(campaign_), 200s);
  campaign_.plans[0].times = 5;
  EXPECT_EQ(study_reserve(campaign_), 0s);
}

TEST_F(ModelCampaign, EndsItsExperimentsWithTheBudgetUnlessTheirTimeIsSpecified) {
  campaign_.budget = 10min;
  for (const auto& [searched, expected] : {std::pair(300s, 60s), {570s, 30s}, {595s, 0s}, {610s, 0s}})
    EXPECT_EQ(time_for_experiments(campaign_, searched), expected);
  campaign_.explain = 1min;
  EXPECT_EQ(time_for_experiments(campaign_, 595s), 1min);
}

TEST_F(ModelCampaign, EndsItsReplaysWithTheBudgetUnlessTheirNumberIsSpecified) {
  campaign_.budget = 10min;
  EXPECT_EQ(time_for_replays(campaign_, 570s), 30s);
  EXPECT_EQ(time_for_replays(campaign_, 610s), 0s);
  campaign_.replays = 2;
  EXPECT_EQ(time_for_replays(campaign_, 610s), std::nullopt);
}

TEST_F(ModelCampaign, DoesNotChargeTheReserveToEitherMode) {
  use([](std::uint64_t) { return RunProfile{.suits_simulation = true}; });
  campaign_.plans[0].fits[0].can_simulate = true;
  options_.jobs = 1;
  RunScheduler scheduler(campaign_, options_);
  int simulated = 0;
  for (auto left = 1000s; left > 900s && scheduler.peek() != nullptr; left -= 1s) {
    const auto reserved = left < 990s ? 300s : 0s;
    const RunSpec run = scheduler.start(left - reserved, reserved);
    simulated += run.test.clock.is_simulated ? 1 : 0;
    scheduler.finish(run.id, outcome_with(""));
  }
  EXPECT_EQ(simulated, 50);
}

}  // namespace
}  // namespace ordeal::harness
