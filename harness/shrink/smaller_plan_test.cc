#include "harness/shrink/smaller_plan.h"

#include <gtest/gtest.h>

#include <algorithm>

namespace ordeal::harness {
namespace {

using std::chrono::seconds;

// Twenty faults, one a second: kills and pauses in turn.
Plan large_plan() {
  Plan plan;
  plan.name = "large";
  for (int i = 1; i <= 20; ++i) {
    nemesis::FaultSpec fault{.what = i % 2 == 0 ? nemesis::FaultKinds::Spec(nemesis::KillSpec{})
                                                : nemesis::FaultKinds::Spec(nemesis::PauseSpec{})};
    fault.at = seconds(i);
    fault.lasting = {{seconds(2), seconds(2)}};
    plan.nemesis.faults.push_back(fault);
  }
  return plan;
}

bool has(const Plan& plan, std::chrono::seconds at) {
  return std::ranges::any_of(plan.nemesis.faults, [&](const nemesis::FaultSpec& fault) { return fault.at == at; });
}

TEST(Shrink, LeavesTheFaultsThatItTakes) {
  int asked = 0;
  const Plan small = shrunk(large_plan(), [&](const Plan& plan, const std::string&) -> std::optional<bool> {
    ++asked;
    return has(plan, seconds(3)) && has(plan, seconds(16)) && plan.nodes >= 3 && plan.clients >= 4;
  });
  ASSERT_EQ(small.nemesis.faults.size(), 2U);
  EXPECT_TRUE(has(small, seconds(3)) && has(small, seconds(16)));
  EXPECT_LT(small.nemesis.faults[0].lasting->most, seconds(1));
  EXPECT_EQ(small.nodes, 3);
  EXPECT_EQ(small.clients, 5);
  EXPECT_LT(asked, 60);
}

TEST(Shrink, AnswersWithWhatItHasWhenTheTimeIsUp) {
  int left = 1;
  const Plan small = shrunk(
      large_plan(), [&](const Plan&, const std::string&) { return left-- > 0 ? std::optional(true) : std::nullopt; });
  EXPECT_EQ(small.nemesis.faults.size(), 10U);
}

TEST(Shrink, StrikesASingleNodeOfThreeWhereThatIsEnough) {
  const Plan wide = parse_plan(
      "{name: x, spares: 1, nemesis: {faults: [{kill: {targets: [all]}}, {partition: {kinds: [halves]}}]}}", "x", {});
  const auto killed = [](const Plan& plan) { return std::get<nemesis::KillSpec>(plan.nemesis.faults[0].what).targets; };
  const Plan small = shrunk(wide, [&](const Plan& plan, const std::string&) -> std::optional<bool> {
    return plan.nemesis.faults.size() == 2 && killed(plan)[0].target != nemesis::NodeChoice::leader;
  });
  EXPECT_EQ(killed(small)[0].target, nemesis::NodeChoice::one);
  EXPECT_EQ(std::get<nemesis::PartitionSpec>(small.nemesis.faults[1].what).kinds,
            std::vector{nemesis::PartitionKind::isolate_leader});
  EXPECT_EQ(small.nodes, 3);
}

TEST(Shrink, TiesFaultsOnlyToEventsThatTheTargetShows) {
  const std::vector<Plan> tied = tied_to_events(large_plan(), Target{});
  ASSERT_EQ(tied.size(), 2U) << "without `leader` nobody knows what the leader sends";
  EXPECT_EQ(to_string(tied[0].nemesis.faults.back().when.value()), "acknowledged 1");
  EXPECT_TRUE(tied_to_events(tied[0], Target{}).empty()) << "they wait already";
}

TEST(IsFailing, TwoFailuresInARowSayYesAndFourPassesNo) {
  const auto answer = [](int failed, int passed) { return is_failing({.failed = failed, .runs = failed + passed}); };
  EXPECT_EQ(answer(0, 0), std::nullopt);
  EXPECT_EQ(answer(1, 0), std::nullopt);
  EXPECT_EQ(answer(2, 0), true);
  EXPECT_EQ(answer(0, 3), std::nullopt);
  EXPECT_EQ(answer(0, 4), false);
  EXPECT_EQ(answer(2, 2), std::nullopt);
}

}  // namespace
}  // namespace ordeal::harness
