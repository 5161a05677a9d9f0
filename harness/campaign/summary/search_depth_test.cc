#include "harness/campaign/summary/search_depth.h"

#include <gmock/gmock.h>

#include "harness/campaign/summary/campaign_report.h"
#include "harness/campaign/summary/summary_reports.h"

namespace ordeal::harness {
namespace {

using testing::HasSubstr;

CampaignSummary ten_minute_search(std::uint64_t storms) {
  return {.campaign = {.spent_s = 600, .definition = "; seeds []; storm "},
          .plans = {{.plan = "storm", .build = "a", .passed = storms},
                    {.plan = "storm", .build = "b", .passed = 2 * storms},
                    {.plan = "theme", .build = "a", .failed = 70},
                    {.plan = "split-brain", .build = "a", .passed = 9},
                    {.plan = "sweep", .build = "a", .passed = 5000}}};
}

TEST(SearchDepth, DerivesTheBudgetFromTheBuildWithTheFewestGeneratedRuns) {
  const struct {
    std::uint64_t storms;
    const char *says, *ends_with;
  } table[] = {{10, "too short", "--budget 50h."},
               {300, "1 of 100 runs", "--budget 100m."},
               {6000, "6,000 generated runs", "1 of 2,000 runs."}};
  for (const auto& [storms, says, ends_with] : table) {
    EXPECT_THAT(search_length_advice(ten_minute_search(storms)),
                testing::AllOf(HasSubstr(says), testing::EndsWith(ends_with)));
  }
}

TEST(SearchDepth, TheNextCommandHasTheBudgetOfTheAdvice) {
  CampaignSummary night = ten_minute_search(10);
  night.plans.resize(2);
  night.passed = 30;
  night.campaign.ended = "2026-12-18";
  EXPECT_THAT(command_after(night, "store", {"campaign", "general"}), testing::EndsWith("--budget 50h"));
}

TEST(SearchDepth, NamesTheFaultsThatNeverTookEffect) {
  CampaignSummary night = ten_minute_search(300);
  night.faults = {{"clock"}, {"disk-full", 1, 0}, {"disk-full one", 1, 0}, {"kill", 1, 0}, {"kill leader", 5, 4}};
  night.situations = {{.name = "election-under-load"}};
  const std::string words = "never took effect: clock (not injected), disk-full (2 attempts)";
  EXPECT_THAT(unreached_points(night).back(), testing::EndsWith(words));
  EXPECT_THAT(to_markdown(night, ""), HasSubstr(words + ".\n"));
}

TEST(SearchDepth, GivesNoAdviceAfterAFailureOrForFixedTests) {
  CampaignSummary failed = ten_minute_search(300), fixed = failed;
  failed.failures.emplace_back();
  fixed.campaign.definition.clear();
  EXPECT_EQ(search_length_advice(failed), "");
  EXPECT_EQ(search_length_advice(fixed), "");
}

TEST(SearchDepth, TellsWhatNeverHappenedFromWhatTheTargetCannotShow) {
  const CampaignSummary night{.faults = {{"kill leader", 5, 4}, {"power-failure", 2, 2}, {"pause", 9, 9}},
                              .situations = {{.name = "election-under-load", .times = 7},
                                             {.name = "entries-truncated", .why_never = "not reached in any run"}}};
  std::map<std::string, std::optional<std::uint64_t>> times;
  for (const RaftActivity& activity : raft_activities(night)) times[activity.name] = activity.times;
  EXPECT_EQ(times["elections"], 7U);
  EXPECT_EQ(times["crashes"], 6U);
  EXPECT_EQ(times["log truncations"], 0U);
  EXPECT_EQ(times["snapshots"], std::nullopt);
  EXPECT_THAT(unreached_points(night),
              testing::AllOf(testing::Contains(HasSubstr("its log (not reached in any run)")),
                             testing::Contains(HasSubstr("its former end (unknown: no run observed status.log_base)")),
                             testing::Not(testing::Contains(HasSubstr("was elected")))));
}

}  // namespace
}  // namespace ordeal::harness
