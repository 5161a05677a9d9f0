#include "harness/campaign/numbered_run.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <set>
#include <vector>

namespace ordeal::harness {
namespace {

Campaign campaign(std::vector<double> weights, std::size_t builds) {
  Campaign campaign;
  for (const double weight : weights) campaign.plans.push_back({.name = {}, .file = {}, .weight = weight, .set = {}});
  campaign.builds.resize(builds);
  return campaign;
}

TEST(NumberedRun, EveryPlanAndSeedIsPlayedOnEachBuild) {
  const Campaign two = campaign({1, 1, 1}, 2);
  for (std::uint64_t number = 1; number < 100; number += 2) {
    const NumberedRun one = numbered_run(two, 7, number).value(), other = numbered_run(two, 7, number + 1).value();
    EXPECT_EQ(one.build, 0U);
    EXPECT_EQ(other.build, 1U);
    EXPECT_EQ(one.plan, other.plan);
    EXPECT_EQ(one.seed, other.seed);
  }
}

TEST(NumberedRun, PlansComeAsOftenAsTheyWeigh) {
  const Campaign weighed = campaign({1, 3, 0.5}, 1);
  std::map<std::size_t, int> times;
  std::set<std::uint64_t> seeds;
  constexpr int runs = 9000;
  for (int number = 1; number <= runs; ++number) {
    const NumberedRun run = numbered_run(weighed, 1, static_cast<std::uint64_t>(number)).value();
    ++times[run.plan];
    seeds.insert(run.seed);
  }
  EXPECT_NEAR(times[0], 2000, 2);
  EXPECT_NEAR(times[1], 6000, 2);
  EXPECT_NEAR(times[2], 1000, 2);
  EXPECT_EQ(seeds.size(), static_cast<std::size_t>(runs));
}

TEST(NumberedRun, DrawnScenariosGetConsecutiveSeeds) {
  Campaign searching = campaign({2, 5, 1}, 1);
  searching.plans[1].file = "random";
  std::vector<std::uint64_t> seeds;
  for (std::uint64_t number = 1; number <= 80; ++number) {
    const NumberedRun run = numbered_run(searching, 3, number).value();
    if (run.plan == 1) seeds.push_back(run.seed);
  }
  ASSERT_EQ(seeds.size(), 50U);
  for (std::size_t i = 0; i < seeds.size(); ++i) EXPECT_EQ(seeds[i], seeds.front() + i);
}

TEST(NumberedRun, NoPlanComesTwiceBeforeEachOfThatWeightCameOnce) {
  const Campaign equal = campaign(std::vector<double>(54, 0.05), 1);
  for (const std::uint64_t seed : {1U, 2U, 3U}) {
    std::set<std::size_t> come;
    std::vector<std::size_t> order;
    for (std::uint64_t number = 1; number <= 54; ++number) {
      order.push_back(numbered_run(equal, seed, number).value().plan);
      come.insert(order.back());
    }
    EXPECT_EQ(come.size(), 54U);
    EXPECT_FALSE(std::is_sorted(order.begin(), order.end()));
  }
}

TEST(NumberedRun, APlanThatCameAsOftenAsItMayLeavesItsPlacesToTheOthers) {
  Campaign limited = campaign({1, 1, 2, 2}, 1);
  limited.plans[2].times = 1;
  limited.plans[3].times = 10;
  for (const std::uint64_t seed : {1U, 2U, 3U}) {
    std::map<std::size_t, int> times;
    for (std::uint64_t number = 1; number <= 1011; ++number) ++times[numbered_run(limited, seed, number).value().plan];
    EXPECT_EQ(times[2], 1);
    EXPECT_EQ(times[3], 10);
    EXPECT_NEAR(times[0], 500, 1);
  }
}

TEST(NumberedRun, WhenEveryPlanCameAsOftenAsItMayTheCampaignIsDone) {
  Campaign limited = campaign({1, 0.1, 5}, 2);
  for (CampaignPlan& plan : limited.plans) plan.times = 2;
  std::map<std::pair<std::size_t, std::size_t>, int> times;
  std::uint64_t number = 1;
  while (const auto run = numbered_run(limited, 3, number)) {
    ++times[{run->plan, run->build}];
    ++number;
  }
  EXPECT_EQ(number - 1, 12U);
  EXPECT_EQ(times.size(), 6U);
  for (const auto& [plan_and_build, count] : times) EXPECT_EQ(count, 2);
}

TEST(NumberedRun, GivenSeedsArePlayedOnceWithEachPlanAndBuild) {
  Campaign given = campaign({1, 1}, 2);
  given.seeds = {5, 6, 7};
  std::set<std::tuple<std::size_t, std::size_t, std::uint64_t>> all;
  std::uint64_t number = 1;
  while (const auto run = numbered_run(given, 0, number++)) all.emplace(run->plan, run->build, run->seed);
  EXPECT_EQ(number - 2, 12U);
  EXPECT_EQ(all.size(), 12U);
}

TEST(Shard, HasEachPlanAndSeedOnAllBuildsOrOnNone) {
  for (const std::size_t builds : {1U, 2U, 3U}) {
    for (std::uint64_t number = 1; number <= 96; ++number) {
      std::vector<std::uint64_t> owners;
      for (std::uint64_t k = 1; k <= 16; ++k) {
        if (Shard{.k = k, .n = 16}.has(number, builds)) owners.push_back(k);
      }
      EXPECT_EQ(owners, std::vector<std::uint64_t>{(number - 1) / builds % 16 + 1}) << number;
    }
  }
}

}  // namespace
}  // namespace ordeal::harness
