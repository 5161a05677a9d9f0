#include "harness/campaign/serve/pages.h"

#include <gtest/gtest.h>

#include "harness/report/testing/text_parts.h"

namespace ordeal::harness {
namespace {

constexpr const char* hostile = "<script>alert(1)</script>\"'&";

RunRow run(const std::string& started) {
  return {.plan = hostile,
          .build = hostile,
          .started = started,
          .outcome = RunStatus::failed,
          .verdict = "invalid",
          .fingerprint = hostile,
          .why = hostile,
          .folder = std::string("a/") + hostile,
          .kept = Kept::all};
}

TEST(Pages, ShowTextsOfTargetsAsText) {
  RunRow one = run("2026-12-24T09:00:00Z");
  const StoreEntry entry{.name = hostile, .is_folder = false, .size = 1};
  const CampaignSummary campaign{
      .campaign = {.id = 1, .name = hostile, .folder = hostile}, .failed = 1, .builds = {{hostile, hostile, hostile}}};
  const ActiveRun playing{.folder = hostile, .last_lines = hostile};
  const RunFilter filter{.campaign = 1, .verdict = hostile, .plan = hostile, .build = hostile, .failure = hostile};
  CampaignSummary night{.campaign = campaign.campaign};
  one.failures = {{.fingerprint = hostile}};
  night.failures.push_back({.fingerprint = hostile,
                            .runs = {one},
                            .id = hostile,
                            .title = hostile,
                            .reasons = {hostile},
                            .shared = {{hostile}},
                            .telltale = hostile});
  for (const std::string& page :
       {overview_page({playing}, {campaign}, {one}, {{hostile, night.failures}}),
        runs_page({.filter = filter,
                   .campaign = campaign.campaign,
                   .number = 2,
                   .runs = {one},
                   .latest = {one},
                   .has_more = true}),
        campaigns_page({campaign}), campaign_page(night), active_runs_page({playing}),
        folder_page({.folder = hostile, .entries = {entry}, .nodes = {{hostile, {entry}}}, .run = one}),
        folder_page({.folder = hostile, .is_run = true}), refusal_page(hostile, hostile)}) {
    const std::size_t own = page.find("<script>" + Markup::asset("filter.js").str() + "</script>");
    EXPECT_EQ(page.find("<script"), own);
    EXPECT_EQ(page.rfind("<script"), own);
    EXPECT_FALSE(contains(page, "\"'&"));
    EXPECT_TRUE(contains(page, "&lt;script&gt;"));
  }
}

TEST(Pages, OfRunsLinkTheirNeighboursWithTheSameFilter) {
  const std::string page = runs_page({.filter = {.campaign = 7, .verdict = "failed"}, .number = 2, .has_more = true});
  EXPECT_TRUE(contains(page, "href=\"/runs?campaign=7&amp;verdict=failed\">newer")) << page;
  EXPECT_TRUE(contains(page, "href=\"/runs?campaign=7&amp;page=3&amp;verdict=failed\">older"));
}

TEST(FrontPage, ListsEachBugOnceAndNamesTheOneToOpenFirst) {
  const auto bug = [](const char* id, const char* fingerprint, bool is_known, bool seen_before) {
    return FailureGroup{
        .fingerprint = fingerprint, .runs = {run("1")}, .is_known = is_known, .seen_before = seen_before, .id = id};
  };
  const std::string page = overview_page(
      {}, {{.campaign = {.folder = "today"}}, {.campaign = {.folder = "yesterday"}}}, {},
      {{"today", {bug("a", "a/x", false, true), bug("k", "k/x", true, true)}},
       {"yesterday", {bug("a", "a/y", false, false), bug("k", "k/x", false, false), bug("b", "k/x", false, false)}}});
  EXPECT_TRUE(contains(page, "3 different bugs in the last 2 campaigns: 1 new, 1 recurring, 1 known")) << page;
  EXPECT_TRUE(contains(page, "Open first:</strong> <a href=\"/store/today/#bug-a\">"));
  EXPECT_LT(page.find("yesterday/#bug-b"), page.find("today/#bug-k"));
}

TEST(FrontPage, HasNoGreenBarForACampaignThatIsTooShort) {
  for (const std::uint64_t runs : {19U, 20U}) {
    const std::string page = overview_page({},
                                           {{.campaign = {.ended = "1", .definition = "; seeds []; storm "},
                                             .plans = {{.plan = "storm", .passed = runs}}}},
                                           {});
    EXPECT_EQ(contains(page, "too short to mean much"), runs == 19);
    EXPECT_EQ(contains(page, "<i class=\"valid\""), runs == 20);
  }
}

TEST(Runs, LinkWhatSaysMostAboutThem) {
  RunRow one = run("1");
  one.folder = "campaigns/night/1/00007";
  EXPECT_TRUE(contains(runs_page({.runs = {one}}), "href=\"/store/campaigns/night/1/00007/report.html\""));
  one.kept = Kept::nothing;
  EXPECT_FALSE(contains(runs_page({.runs = {one}}), "campaigns/night/1/00007")) << "it was removed";
  one.verdict = "harness failure";
  EXPECT_TRUE(contains(runs_page({.runs = {one}}), "href=\"/store/campaigns/night/1/00007.log\""));
}

TEST(Runs, OfCampaignsAndSingleOnesStandInOneOrder) {
  const std::vector<RunRow> newest = newest_of({run("5"), run("3"), run("1")}, {run("4"), run("2")}, 4);
  std::string order;
  for (const RunRow& one : newest) order += one.started;
  EXPECT_EQ(order, "5432");
}

}  // namespace
}  // namespace ordeal::harness
