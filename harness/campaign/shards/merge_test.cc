#include "harness/campaign/shards/merge.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "harness/campaign/coverage/coverage_report.h"
#include "harness/campaign/summary/summary_reports.h"
#include "harness/record/testing/temporary_directory.h"
#include "harness/spec/schema/config_error.h"

namespace ordeal::harness {
namespace {

class MergedShards : public testing::Test {
 protected:
  static CampaignRow shard_row(std::uint64_t k, std::uint64_t n) {
    return {.name = "night",
            .started = "2026-12-18T05:00:00Z",
            .ended = "2026-12-18T06:00:00Z",
            .seed = 7,
            .folder = "campaigns/night/1",
            .shards = {k},
            .shard_count = n,
            .definition = "swarm"};
  }

  std::filesystem::path new_store() { return folder_.path() / std::to_string(++stores_); }

  // A store with one run, which fails if it has a fingerprint. The campaign knows the failures `known/*`.
  std::filesystem::path store_with(const CampaignRow& row, const std::string& fingerprint = "",
                                   const std::vector<Problem>& problems = {}) {
    std::filesystem::path store = new_store();
    CampaignIndex index(store);
    const std::int64_t id = index.begin_campaign(row);
    index.begin_attempt(id, {{.failure = "known/*"}});
    for (const Problem& problem : problems) index.add_problem(id, problem);
    index.add_run(id,
                  {.number = stores_,
                   .outcome = fingerprint.empty() ? RunStatus::passed : RunStatus::failed,
                   .fingerprint = fingerprint,
                   .folder = row.folder + "/1"},
                  {});
    return store;
  }

  // The headline of the merged campaign, or the error.
  std::string merged(const std::vector<std::filesystem::path>& stores, const MergeOptions& options = {}) {
    last_ = new_store();
    CampaignIndex index(last_);
    try {
      const CampaignRow row = merge_campaigns(stores, last_, options, index);
      return headline(summarize_campaign(index, row, index.known_failures(row.id), "2026-12-18"));
    } catch (const ConfigError& error) {
      return error.what();
    }
  }

  const TemporaryDirectory folder_;
  std::uint64_t stores_ = 0;
  std::filesystem::path last_;  // the store of the last merge
};

TEST_F(MergedShards, AreIncompleteUntilAllArePresent) {
  EXPECT_EQ(merged({store_with(shard_row(2, 16))}),
            "INCOMPLETE (missing shards: 1, 3-16 of 16); no new failure; 1 run passed");
  EXPECT_THAT(merged({store_with(shard_row(3, 3)), store_with(shard_row(1, 3))}), testing::HasSubstr("shards: 2 of 3"));
  EXPECT_EQ(merged({last_, store_with(shard_row(2, 3))}), "no new failure; 3 runs passed");
}

TEST_F(MergedShards, CombineTheirCoverage) {
  std::vector<std::filesystem::path> stores;
  for (const std::uint32_t shard : {2U, 1U}) {
    CampaignIndex index(stores.emplace_back(new_store()));
    CampaignRow row = shard_row(shard, 2);
    row.id = index.begin_campaign(row);
    index.add_run(row.id, {.number = shard}, {}, {{.text = "both"}, {.text = std::to_string(shard)}});
    std::filesystem::create_directories(stores.back() / row.folder);
    FileCoverage file{{1, {}}, {2, {}}, {3, {}}};
    file[shard].reached = true;
    save_code_coverage({.name = "mine", .error = shard == 2 ? "A tool failed" : ""}, {{"a.c", file}}, stores.back(),
                       row, index);
  }
  merged(stores);
  CampaignIndex index(last_);
  const CampaignSummary night = summarize_campaign(index, index.campaign(1).value(), {}, "2026-12-18");
  EXPECT_THAT(to_markdown(night, ""),
              testing::HasSubstr("- Distinct log messages: 3, with 1 new in the last 1 of 2 runs (still rising).\n"
                                 "- Code of build `mine`: 66.6% of 3 lines. A tool failed.\n"));
  EXPECT_THAT(to_json(night), testing::HasSubstr(R"({"text":"both","first_run":1})"));
  EXPECT_THAT(to_html(night), testing::HasSubstr(R"(<a href="coverage-1.html">66.6%)"));
}

TEST_F(MergedShards, MustBelongToOneCampaign) {
  const struct {
    void (*change)(CampaignRow&);
    const char* message;
  } table[] = {{[](CampaignRow& row) { row.name = "day"; }, "the name is night in"},
               {[](CampaignRow& row) { row.seed = 8; }, "the seed is 7 in"},
               {[](CampaignRow& row) { row.shard_count = 3; }, "the number of shards is 2 in"},
               {[](CampaignRow& row) { row.definition = "bank"; }, "differ in their plans"},
               {[](CampaignRow& row) { row.shards = {1}; }, "both contain shard 1"},
               {[](CampaignRow& row) { row.ended.clear(); }, "INCOMPLETE (shard 2 has not finished);"}};
  const std::filesystem::path first = store_with(shard_row(1, 2));
  for (const auto& [change, message] : table) {
    CampaignRow second = shard_row(2, 2);
    change(second);
    EXPECT_THAT(merged({first, store_with(second)}), testing::HasSubstr(message));
  }
  EXPECT_THAT(merged({first}, {.seed = 8}), testing::HasSubstr("with seed 7, not 8"));
}

TEST_F(MergedShards, OfVersionsThatRecordedNoShardsAreAccepted) {
  CampaignRow old = shard_row(1, 0);
  old.shards.clear();
  old.seed = 8;
  EXPECT_EQ(merged({store_with(old), store_with(shard_row(2, 2))}), "no new failure; 2 runs passed");
}

TEST_F(MergedShards, KeepTheirKnownFailuresUnlessOthersAreGiven) {
  const std::filesystem::path store = store_with(shard_row(1, 1), "known/one");
  EXPECT_EQ(merged({store}), "no new failure, 1 known; 1 of 1 run failed, 0 passed");
  EXPECT_EQ(merged({store}, {.known = std::vector<KnownFailure>()}), "1 new failure; 1 of 1 run failed, 0 passed");
}

TEST_F(MergedShards, KeepTheirProblemsAndNameAFailedBuildOnce) {
  const Problem build{.kind = ProblemKind::build_failed, .subject = "mine", .text = "build mine failed"};
  const Problem error{.kind = ProblemKind::aborted, .text = "disk full"};
  EXPECT_EQ(merged({store_with(shard_row(1, 2), "", {build}), store_with(shard_row(2, 2), "", {build, error})}),
            "HARNESS FAILURE (shard 2: disk full) and 1 other problem; no new failure; 2 runs passed");
}

TEST_F(MergedShards, ReportWhatAnyOfThemAvoided) {
  const std::vector stores{store_with(shard_row(1, 2)), store_with(shard_row(2, 2))};
  CampaignIndex(stores[0]).add_avoided(1, {9, "main", "with kill faults", "5 of 5 failed"});
  CampaignIndex(stores[1]).add_avoided(1, {8, "main", "with kill faults", "4 of 4 failed"});
  merged(stores);
  CampaignIndex index(last_);
  const CampaignSummary night = summarize_campaign(index, index.campaign(1).value(), {}, "2026-12-18");
  EXPECT_THAT(to_markdown(night, ""),
              testing::HasSubstr("avoided 2 runs with kill faults (build: main), because 5 of 5"));
  for (const std::string& report : {to_html(night), to_json(night)})
    EXPECT_THAT(report, testing::HasSubstr("5 of 5 failed"));
}

}  // namespace
}  // namespace ordeal::harness
