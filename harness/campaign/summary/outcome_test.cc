#include "harness/campaign/summary/outcome.h"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "harness/campaign/summary/summary_reports.h"

namespace ordeal::harness {
namespace {

CampaignSummary green_night() {
  return {.campaign = {.name = "night", .started = "2026-12-18T05:00:00Z", .ended = "2026-12-18T06:00:00Z"},
          .passed = 3};
}

void add_crash(CampaignSummary& night) {
  const std::uint64_t number = night.harness_failures.size() + 1;
  night.harness_failures.push_back({.number = number, .why = fmt::format("SIGABRT in pid {}", number)});
}

void add_failure(CampaignSummary& night, bool is_known) {
  night.failures.push_back(
      {.fingerprint = "exits/x", .runs = {RunRow{.failures = {{"exits/x"}}}}, .is_known = is_known});
  ++night.failed;
}

TEST(CampaignOutcome, IsTheSameInEveryReport) {
  const struct {
    void (*change)(CampaignSummary&);
    int exit_code;
    const char* headline;
  } table[] = {
      {[](CampaignSummary&) {}, 0, "no new failure; 3 runs passed"},
      {[](CampaignSummary& night) {
         night.operations = {{"cas", 39, 0}, {"read", 9, 9}, {"delete", 1, 0}};
         night.faults = {{"clock", 1, 0},
                         {"dns-failure all", 2, 0},
                         {"dns-failure one", 1, 0},
                         {"kill leader", 5, 0},
                         {"kill one", 1, 1}};
       },
       0, "no new failure; 3 runs passed; never worked: cas operations, dns-failure faults"},
      {[](CampaignSummary& night) {
         night.plans = {{.plan = "operations", .passed = 3}};
         night.faults = {{"backup", 3, 0}, {"clock", 3, 0}};
       },
       2, "INCOMPLETE (backup requests never worked); no new failure"},
      {[](CampaignSummary& night) {
         night.campaign.definition = "; seeds []; storm ";
         night.plans = {{.plan = "storm", .passed = 19}};
       },
       2, "INCOMPLETE (too short to mean much); no new failure"},
      {[](CampaignSummary& night) {
         night.campaign.definition = "; seeds []; storm ";
         night.plans = {{.plan = "storm", .passed = 20}};
         night.faults = {{"partition halves", 5, 5}};
       },
       0, "runs passed; no node was killed, the members never changed"},
      {[](CampaignSummary& night) { night.never_run = {"second"}; }, 2,
       "INCOMPLETE (the budget ended before all tests"},
      {[](CampaignSummary& night) { night.silent = 1; }, 0, "no new failure; 3 runs passed, 1 inconclusive"},
      {[](CampaignSummary& night) {
         night.passed = 0;
         add_failure(night, true);
       },
       0, "no new failure, 1 known; 1 of 1 run failed, 0 passed"},
      {[](CampaignSummary& night) { add_failure(night, false); }, 1, "1 new failure; 1 of 4 runs failed, 3 passed"},
      {[](CampaignSummary& night) { night.passed = 0; }, 2,
       "INCOMPLETE (no run was conclusive); no new failure; 0 runs passed"},
      {[](CampaignSummary& night) {
         night.passed = 0;
         night.silent_runs = {
             {.number = 1, .why = "busy"}, {.number = 2, .why = "no leader"}, {.number = 3, .why = "no leader"}};
       },
       2, "INCOMPLETE (no run was conclusive; run 2 and 1 other: no leader)"},
      {[](CampaignSummary& night) { night.campaign.ended.clear(); }, 2, "INCOMPLETE (the campaign was interrupted"},
      {[](CampaignSummary& night) { night.inconclusive_builds = {"mine"}; }, 2,
       "INCOMPLETE (no run of build mine was conclusive)"},
      {[](CampaignSummary& night) {
         night.recorded_problems = {{.kind = ProblemKind::build_failed, .text = "build mine"}};
       },
       2, "INCOMPLETE (build mine)"},
      {[](CampaignSummary& night) {
         add_crash(night);
         add_crash(night);
       },
       255, "HARNESS FAILURE (run 1 and 1 other: SIGABRT in pid 1); no new failure; 3 runs passed, 2 harness failures"},
      {[](CampaignSummary& night) {
         add_crash(night);
         add_failure(night, false);
       },
       1, "HARNESS FAILURE (run 1: SIGABRT in pid 1); 1 new failure"},
      {[](CampaignSummary& night) {
         add_crash(night);
         night.recorded_problems = {{.kind = ProblemKind::build_failed, .text = "build mine"}};
       },
       255, "HARNESS FAILURE (run 1: SIGABRT in pid 1) and 1 other problem"},
      {[](CampaignSummary& night) { night.recorded_problems = {{.kind = ProblemKind::aborted, .text = "disk full"}}; },
       255, "HARNESS FAILURE (disk full)"},
  };
  for (const auto& [change, exit_code, expected] : table) {
    SCOPED_TRACE(expected);
    CampaignSummary night = green_night();
    change(night);
    EXPECT_EQ(static_cast<int>(outcome_of(night).code), exit_code);
    std::string markdown = to_markdown(night, "store");
    std::erase(markdown, '`');
    const std::string page = to_html(night), junit = to_junit(night), json = to_json(night);
    for (const std::string& report : {markdown, page, junit, json}) EXPECT_THAT(report, testing::HasSubstr(expected));
    EXPECT_THAT(json, testing::HasSubstr(fmt::format("\"exit_code\":{},", exit_code)));
    EXPECT_EQ(page.find("<header class=\"valid\">") != std::string::npos, exit_code == 0);
    EXPECT_EQ(junit.find("failures=\"0\" errors=\"0\"") != std::string::npos, exit_code == 0);
  }
}

TEST(CampaignOutcome, NamesEachTestThatWasNeverConclusiveWithItsReason) {
  CampaignSummary night = green_night();
  night.plans = {{.plan = "stuck", .inconclusive = 2}, {.plan = "flaky", .passed = 3, .inconclusive = 1}};
  night.silent_runs = {{.number = 1, .plan = "flaky", .why = "busy"}, {.number = 4, .plan = "stuck", .why = "line 7"}};
  EXPECT_THAT(to_markdown(night, ""),
              testing::AllOf(testing::HasSubstr("never conclusive: stuck, in 2 runs, such as run 4: `line 7`"),
                             testing::Not(testing::HasSubstr("flaky"))));
}

TEST(CampaignOutcome, CountsAuxiliaryRunsFromOne) {
  CampaignSummary night = green_night();
  add_failure(night, true);
  night.failures.front().runs.front().number = 1'000'000'001;
  EXPECT_THAT(to_html(night),
              testing::AllOf(testing::HasSubstr("run extra-1"), testing::Not(testing::HasSubstr("1000000001"))));
}

TEST(CampaignOutcome, KeepsNamesAndMessagesAsText) {
  const std::string hostile = "<i>[x](y)`\x1b";
  CampaignSummary night = green_night();
  night.campaign.name = hostile;
  night.recorded_problems = {{.kind = ProblemKind::build_failed, .subject = hostile, .text = hostile}};
  night.builds = {{.name = hostile, .target = hostile, .identity = hostile}};
  add_failure(night, true);
  night.failures.front().link = night.failures.front().runs.front().why = hostile;
  std::string markdown = to_markdown(night, "");
  const std::string quoted = "`<i>[x](y)'\\x1b`";
  for (std::size_t at = 0; (at = markdown.find(quoted)) != std::string::npos;) markdown.erase(at, quoted.size());
  for (const std::string& report : {markdown, to_html(night), to_junit(night)}) {
    EXPECT_THAT(report, testing::Not(testing::AnyOf(testing::HasSubstr("<i>"), testing::HasSubstr("\x1b"))));
  }
}

}  // namespace
}  // namespace ordeal::harness
