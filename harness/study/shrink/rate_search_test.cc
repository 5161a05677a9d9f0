#include "harness/study/shrink/rate_search.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <random>

namespace ordeal::harness {
namespace {

using script::Script;

// Writes of 0, 1, 2, ...
Script writes(int count) {
  Script script;
  for (std::int64_t value = 0; value < count; ++value)
    script.steps.push_back({script::Invoke{{.at = "n1", .f = "write", .value = value}}});
  return script;
}

bool has_write(const Script& script, std::int64_t value) {
  return std::ranges::any_of(script.steps, [&](const auto& step) { return call_in(step)->value == value; });
}

// A system that fails with the chance that `chance_of` gives for the script.
struct RandomSystem {
  std::function<double(const Script&)> chance_of;
  std::mt19937_64 random{1};
  int runs = 0, most_runs = 1'000'000;

  RateSearch search() {
    const auto run = [this](const Script& script, int times, const auto& is_enough) {
      Rate rate;
      for (; rate.runs < times && runs < most_runs && !is_enough(rate); ++rate.runs, ++runs)
        rate.failed += static_cast<double>(random() % 1000) < 1000 * chance_of(script) ? 1 : 0;
      return Measured{script, rate};
    };
    return {.run = run, .time_is_up = [this] { return runs >= most_runs; }};
  }
};

TEST(RateSearch, ShrinksFrequentAndRareFailuresToTheStepsThatTheyNeed) {
  const std::tuple<double, std::size_t, int> cases[] = {{1.0, 2, 130}, {0.6, 3, 350}, {0.25, 4, 900}};
  for (const auto& [chance, mean_steps, mean_runs] : cases) {
    RandomSystem system{
        [chance = chance](const Script& one) { return has_write(one, 7) && has_write(one, 30) ? chance : 0; }};
    std::size_t steps = 0;
    for (int round = 0; round < 20; ++round) {
      const Measured small = system.search().smallest({writes(40), {2, static_cast<int>(2 / chance)}});
      EXPECT_TRUE(has_write(small.script, 7) && has_write(small.script, 30));
      steps += small.script.steps.size();
      EXPECT_GT(small.rate.failed, 0);
    }
    EXPECT_LE(steps, 20 * mean_steps) << chance;
    EXPECT_LT(system.runs / 20, mean_runs) << chance;
  }
}

TEST(RateSearch, RarelyTradesAReliableFailureForAFewSteps) {
  // Without any one of the first five writes, the failure is a third as frequent.
  RandomSystem system{[](const Script& script) {
    double chance = 1;
    for (std::int64_t value = 0; value < 5; ++value) chance /= has_write(script, value) ? 1 : 3;
    return chance;
  }};
  int reliable = 0;
  for (int round = 0; round < 100; ++round)
    reliable += system.chance_of(system.search().smallest({writes(20), {2, 2}}).script) == 1 ? 1 : 0;
  EXPECT_GE(reliable, 90);
}

TEST(RateSearch, ReturnsTheBestScriptSoFarWhenNoRunIsLeft) {
  for (const auto& [most_runs, steps] : {std::pair{0, 40U}, {1, 40U}, {2, 20U}, {3, 20U}}) {
    RandomSystem system{.chance_of = [](const Script&) { return 1; }, .most_runs = most_runs};
    const Measured small = system.search().smallest({writes(40), {2, 2}});
    EXPECT_EQ(small.script.steps.size(), steps);
    EXPECT_EQ(small.rate, (Rate{2, 2}));
  }
}

TEST(RateSearch, PrefersALargerScriptToOneWithIdleFaults) {
  RandomSystem system{[](const Script& script) { return has_write(script, 0) ? 1 : 0; }};
  RateSearch search = system.search();
  search.run = [run = search.run](const Script& script, int times, const auto& is_enough) {
    return Measured{script, run(script, times, is_enough).rate, !has_write(script, 5)};
  };
  EXPECT_EQ(search.smallest({writes(8), {2, 2}}).script.steps.size(), 2U);
}

TEST(IsFailing, NeedsMoreRunsForAStrictTestOrARareFailure) {
  const std::tuple<Rate, double, bool, std::optional<bool>> cases[] = {
      {{1, 1}, 0.9, false, std::nullopt}, {{2, 2}, 0.9, false, true},  {{0, 2}, 0.9, false, false},
      {{3, 3}, 0.9, true, std::nullopt},  {{4, 4}, 0.9, true, true},   {{1, 3}, 0.9, true, false},
      {{0, 6}, 0.3, false, std::nullopt}, {{0, 7}, 0.3, false, false}, {{2, 3}, 0.3, true, true}};
  for (const auto& [rate, expected, is_strict, answer] : cases)
    EXPECT_EQ(is_failing(rate, expected, is_strict), answer) << to_string(rate) << expected;
}

}  // namespace
}  // namespace ordeal::harness
