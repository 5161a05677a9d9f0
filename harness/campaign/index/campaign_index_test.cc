#include "harness/campaign/index/campaign_index.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "harness/campaign/summary/campaign_summary.h"
#include "harness/campaign/summary/summary_reports.h"
#include "harness/record/testing/temporary_directory.h"
#include "harness/report/testing/text_parts.h"
#include "harness/spec/schema/config_error.h"

namespace ordeal::harness {
namespace {

RunRow run(std::uint64_t number, RunStatus outcome, const std::string& fingerprint = "") {
  return {.number = number,
          .plan = "swarm",
          .workload = "register",
          .build = number % 2 == 0 ? "main" : "mine",
          .seed = ~std::uint64_t{0} - number,
          .started = "2026-12-18T05:57:09Z",
          .outcome = outcome,
          .verdict = "valid",
          .fingerprint = fingerprint,
          .why = outcome == RunStatus::passed ? "" : "<script>`x`</script>",
          .folder = "campaigns/night/1/0000" + std::to_string(number),
          .kept = Kept::all,
          .bytes = 1000,
          .load_s = 10,
          .ok_operations = 500};
}

class CampaignIndexTest : public testing::Test {
 protected:
  std::int64_t begin(CampaignIndex& index, const std::string& started) {
    return index.begin_campaign({.name = "night", .started = started, .seed = ~std::uint64_t{0}, .folder = "f"});
  }

  const TemporaryDirectory folder_;
};

TEST_F(CampaignIndexTest, WhatEndedIsThereWhenItIsOpenedAgain) {
  Results results;
  results.faults["kill one"] = {.injected = 3, .with_effect = 2};
  results.operations["read"] = {.ok = 7, .fail = 1, .info = 0};
  {
    CampaignIndex index(folder_.path());
    const std::int64_t id = begin(index, "2026-12-18T05:00:00Z");
    index.add_run(id, run(1, RunStatus::passed), results);
    index.add_run(id, run(2, RunStatus::failed, "status/two-leaders/kill"), results);
  }
  CampaignIndex index(folder_.path());
  const CampaignRow night = index.newest("night").value();
  EXPECT_EQ(night.seed, ~std::uint64_t{0});
  const std::vector<RunRow> runs = index.runs(night.id);
  ASSERT_EQ(runs.size(), 2U);
  EXPECT_EQ(runs[0].seed, ~std::uint64_t{0} - 1);
  EXPECT_EQ(runs[1].fingerprint, "status/two-leaders/kill");
  EXPECT_EQ(index.coverage(night.id, Covered::faults).at(0).with_effect, 4U);
  EXPECT_EQ(index.coverage(night.id, Covered::operations).at(0).times, 16U);
}

TEST_F(CampaignIndexTest, OfTheFirstVersionKeepsItsRunsAndWhatTheyCovered) {
  Results results;
  results.faults["kill one"] = {.injected = 3, .with_effect = 2};
  {
    CampaignIndex index(folder_.path());
    index.add_run(begin(index, "2026-12-18T05:00:00Z"), run(1, RunStatus::passed), results);
  }
  Database(folder_.path() / "campaigns.sqlite")
      .run_all(
          "ALTER TABLE run DROP COLUMN shrunk_to; ALTER TABLE coverage RENAME COLUMN kind TO is_fault; "
          "ALTER TABLE campaign DROP COLUMN shards; ALTER TABLE campaign DROP COLUMN shard_count; "
          "ALTER TABLE campaign DROP COLUMN definition; DROP TABLE problem; DROP TABLE known; DROP TABLE git_build; "
          "ALTER TABLE run DROP COLUMN symptom; ALTER TABLE run DROP COLUMN faults; ALTER TABLE run DROP COLUMN guess; "
          "ALTER TABLE run DROP COLUMN was_tested; ALTER TABLE run DROP COLUMN needs; "
          "ALTER TABLE run DROP COLUMN needed_faults; ALTER TABLE run DROP COLUMN repeatability; "
          "ALTER TABLE run DROP COLUMN failures; ALTER TABLE run DROP COLUMN fingerprints; "
          "DROP TABLE avoided; DROP TABLE behavior; DROP TABLE code_coverage; PRAGMA user_version = 1");
  CampaignIndex index(folder_.path());
  EXPECT_EQ(index.runs(1).at(0).plan, "swarm");
  EXPECT_EQ(index.coverage(1, Covered::faults).at(0).times, 3U);
  EXPECT_THAT(summarize_campaign(index, index.campaign(1).value(), {}, "2026-12-18").curves, testing::IsEmpty());
  index.add_run(1, run(2, RunStatus::passed), results, {{.text = "elected"}});
  EXPECT_EQ(index.behaviors(1, BehaviorKind::log_template).at(0).run, 2U);
}

TEST_F(CampaignIndexTest, OfAnEarlierVersionCallsTheScenariosDrawnAndVariedRandom) {
  {
    CampaignIndex index(folder_.path());
    index.add_run(begin(index, "2026-12-18T05:00:00Z"), run(1, RunStatus::passed), {});
  }
  Database(folder_.path() / "campaigns.sqlite")
      .run_all(
          "UPDATE run SET plan = 'varied'; UPDATE campaign SET definition = 'builds 1; seeds []; drawn 1 0'; "
          "ALTER TABLE run ADD COLUMN former_fingerprints TEXT; PRAGMA user_version = 9");
  CampaignIndex index(folder_.path());
  EXPECT_EQ(index.runs(1).at(0).plan, "random");
  EXPECT_EQ(index.campaign(1)->definition, "builds 1; seeds []; random 1 0");
}

TEST_F(CampaignIndexTest, CountsTheRunsThatReachedEachObservableCoveragePoint) {
  Results results;
  results.coverage.situations = {{.name = "often", .meaning = "", .times = 7},
                                 {.name = "never", .meaning = ""},
                                 {.name = "invisible", .meaning = "", .visible = false}};
  CampaignIndex index(folder_.path());
  const std::int64_t id = begin(index, "2026-12-18T05:00:00Z");
  for (std::uint64_t number = 1; number <= 10; ++number) index.add_run(id, run(number, RunStatus::passed), results);
  EXPECT_THAT(summarize_campaign(index, index.campaign(id).value(), {}, "2026-12-18").situations,
              testing::ElementsAre(testing::Field(&CampaignCoveragePoint::runs, 0U),
                                   testing::Field(&CampaignCoveragePoint::runs, 10U)));
}

TEST_F(CampaignIndexTest, ANightSumsEachSituationByTheFaultsUnderWhichItCameUpAndByTheMinute) {
  Results first, second;
  first.coverage.situations = {
      {.name = "leader-struck", .meaning = "", .times = 3, .under = {{"kill", 1}, {"pause", 2}}},
      {.name = "all-struck", .meaning = "", .times = 1, .under = {{"kill", 1}}}};
  second.coverage.situations = {{.name = "leader-struck", .meaning = "", .times = 4, .under = {{"kill", 4}}}};
  CampaignIndex index(folder_.path());
  const CampaignRow campaign = index.campaign(begin(index, "2026-12-18T05:00:00Z")).value();
  index.add_run(campaign.id, run(1, RunStatus::passed), first);
  index.add_run(campaign.id, run(2, RunStatus::passed), second);
  index.spend(campaign.id, 30);
  const CampaignSummary night = summarize_campaign(index, campaign, {}, "2026-12-18");
  EXPECT_THAT(to_json(night),
              testing::HasSubstr(R"("name":"leader-struck","times":7,"runs":2,"under":{"kill":5,"pause":2})"));
  EXPECT_EQ(night.situations_a_minute, 16U);
}

TEST_F(CampaignIndexTest, ANightSaysWhyASituationNeverCameUp) {
  Results results;
  results.faults["kill"].injected = 1;
  results.coverage.situations = {{.name = "members-changed-under-load", .meaning = ""},
                                 {.name = "restarted-behind", .meaning = ""}};
  CampaignIndex index(folder_.path());
  const std::int64_t id = begin(index, "2026-12-18T05:00:00Z");
  index.add_run(id, run(1, RunStatus::passed), results);
  EXPECT_THAT(summarize_campaign(index, index.campaign(id).value(), {}, "2026-12-18").situations,
              testing::ElementsAre(
                  testing::Field(&CampaignCoveragePoint::why_never, "needs a fault that no run injected: membership"),
                  testing::Field(&CampaignCoveragePoint::why_never, "not reached in any run")));
}

TEST_F(CampaignIndexTest, OfANewerVersionIsRefused) {
  {
    const CampaignIndex created(folder_.path());
  }
  Database(folder_.path() / "campaigns.sqlite").run_all("PRAGMA user_version = 1000");
  EXPECT_THROW(CampaignIndex(folder_.path()), ConfigError);
}

TEST_F(CampaignIndexTest, ANightPutsNewFailuresFirstAndKnownOnesAside) {
  CampaignIndex index(folder_.path());
  begin(index, "2026-11-01T05:00:00Z");
  index.add_run(begin(index, "2026-12-17T05:00:00Z"), run(1, RunStatus::failed, "old/again"), {});
  const std::int64_t id = begin(index, "2026-12-18T05:00:00Z");
  std::uint64_t number = 1;
  for (const char* fingerprint : {"known/one", "known/one", "known/one", "old/again", "old/again", "quite/new"}) {
    index.add_run(id, run(number++, RunStatus::failed, fingerprint), {});
  }
  index.add_run(id, run(number++, RunStatus::passed), {});
  index.add_run(id, run(number++, RunStatus::inconclusive), {});
  index.end_campaign(id, "2026-12-18T06:00:00Z");
  const std::vector<KnownFailure> known{{.failure = "known/*", .link = "javascript:alert(1)", .until = {}},
                                        {.failure = "never/seen", .link = {}, .until = {}}};
  const CampaignSummary night = summarize_campaign(index, index.campaign(id).value(), known, "2026-12-18");
  std::vector<std::string> order;
  for (const FailureGroup& group : night.failures) order.push_back(group.fingerprint);
  EXPECT_EQ(order, (std::vector<std::string>{"quite/new", "old/again", "known/one"}));
  EXPECT_EQ(night.new_failures(), 2);
  EXPECT_EQ(headline(night), "2 new failures, 1 known; 6 of 8 runs failed, 1 passed, 1 inconclusive");
  EXPECT_TRUE(contains(to_json(night), R"({"plan":"swarm","build":"main","failed":3,"passed":0,"inconclusive":1})"));
  EXPECT_TRUE(contains(to_markdown(night, ""), plan_table(night.plans).text()));
  EXPECT_TRUE(contains(to_html(night), plan_table(night.plans).html().str()));
  ASSERT_EQ(night.unused_known.size(), 1U);
  EXPECT_EQ(night.unused_known[0].entry.failure, "never/seen");
  EXPECT_EQ(night.trend.size(), 3U) << "two builds tonight, one the night before";

  const std::string page = to_html(night);
  EXPECT_FALSE(contains(page, "<script>"));
  EXPECT_FALSE(contains(page, "href=\"javascript"));
  EXPECT_TRUE(contains(page, "href=\"00006/report.html\""));
  EXPECT_TRUE(contains(to_junit(night), "failures=\"2\" errors=\"0\" skipped=\"1\""));
  EXPECT_TRUE(contains(to_json(night), "\"new_failures\":2"));
  EXPECT_TRUE(contains(to_markdown(night, "store/f"), "- new `quite`, 1 run"));
}

// Several campaigns of a project often share one list of known failures.
TEST_F(CampaignIndexTest, AKnownFailureIsLongNotSeenWhenNoCampaignOfAMonthSawIt) {
  const struct {
    const char* first_night;
    const char* seen_by;
    bool long_not_seen;
  } table[] = {
      {"2026-11-01T05:00:00Z", "", true},
      {"2026-11-01T05:00:00Z", "night", false},
      {"2026-11-01T05:00:00Z", "hunt", false},
      {"2026-12-18T04:00:00Z", "", false},  // nobody has looked for a month
  };
  for (const auto& [first_night, seen_by, long_not_seen] : table) {
    const TemporaryDirectory folder;
    CampaignIndex index(folder.path());
    begin(index, first_night);
    if (*seen_by != '\0') {
      const std::int64_t other = index.begin_campaign({.name = seen_by, .started = "2026-12-18T04:00:00Z"});
      index.add_run(other, run(1, RunStatus::failed, "known/one"), {});
    }
    const std::int64_t id = begin(index, "2026-12-18T05:00:00Z");
    const CampaignSummary night =
        summarize_campaign(index, index.campaign(id).value(), {{.failure = "known/one"}}, "2026-12-18");
    EXPECT_EQ(night.unused_known.at(0).is_long_unused, long_not_seen) << first_night << " " << seen_by;
  }
}

}  // namespace
}  // namespace ordeal::harness
