#include "harness/campaign/summary/dead_links.h"

#include <gmock/gmock.h>

#include "harness/campaign/run_campaign.h"
#include "harness/campaign/summary/summary_reports.h"
#include "harness/record/testing/temporary_directory.h"

namespace ordeal::harness {
namespace {

TEST(CampaignLinks, ToMissingFilesBecomeText) {
  const TemporaryDirectory folder;
  folder.write("1/report.html", "");
  const std::string alive = (hyperlink("1/report.html", "run 1") + hyperlink("https://example.org/1", "issue")).str();
  EXPECT_EQ(without_dead_links(hyperlink("2/report.html", "run 2").str() + alive, folder.path()), "run 2" + alive);
}

TEST(CampaignLinks, LeadToTheLogOfARunWithoutResults) {
  CampaignSummary night;
  night.silent_runs.push_back({.verdict = missing_verdict, .folder = "campaigns/c/1/00001", .kept = Kept::all});
  EXPECT_THAT(to_html(night), ::testing::HasSubstr("href=\"00001.log\""));
}

TEST(CampaignLinks, OfInconclusiveRunsWorkUntilTheRunsAreDeleted) {
  const TemporaryDirectory store;
  CampaignIndex index(store.path());
  const std::int64_t id = index.begin_campaign({.name = "c", .folder = "campaigns/c/1"});
  CampaignSummary night;
  for (std::uint64_t number = 1; number <= 9; ++number) {
    const RunRow run{.number = number,
                     .started = utc_text(std::chrono::system_clock::now()),
                     .verdict = "not-exercised",
                     .folder = "campaigns/c/1/" + std::to_string(number),
                     .kept = Kept::all,
                     .bytes = 1};
    for (const char* name : {"/results.json", "/report.html"}) store.write(run.folder + name, "{}");
    index.add_run(id, run, {});
    night.silent_runs.push_back(run);
  }
  const std::filesystem::path page = store.write("campaigns/c/1/campaign.html", to_html(night));
  Campaign campaign;
  campaign.name = "c";
  shrink_store(campaign, store.path(), index);
  EXPECT_EQ(without_dead_links(content_of(page), page.parent_path()), to_html(night));
  campaign.keep.age = -std::chrono::hours(1);
  shrink_store(campaign, store.path(), index);
  EXPECT_THAT(content_of(page), AllOf(::testing::HasSubstr("run 9"), Not(::testing::HasSubstr("/report.html"))));
}

}  // namespace
}  // namespace ordeal::harness
