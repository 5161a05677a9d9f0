#include "harness/campaign/index/campaign_index.h"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <random>

#include "harness/campaign/index/retention.h"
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

  // Makes the file one of version 11, as 0.4.0 wrote it, and then executes `sql`. Its runs have no coverage.
  void downgrade(const std::string& sql) {
    Database(folder_.path() / "campaigns.sqlite")
        .run_all(
            "DROP TRIGGER run_added; DROP TRIGGER run_reduced; DROP TABLE tally; DROP TABLE seen; DROP TABLE covered; "
            "ALTER TABLE known DROP COLUMN target; DROP TABLE bug; ALTER TABLE known DROP COLUMN log; DROP TABLE part; "
            "DROP INDEX run_by_outcome; DROP INDEX "
            "run_by_age; "
            "ALTER TABLE campaign DROP COLUMN kept_bytes; ALTER TABLE campaign DROP COLUMN is_pruned; "
            "CREATE INDEX run_by_fingerprint ON run (fingerprint); PRAGMA user_version = 11; " +
            sql);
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

TEST_F(CampaignIndexTest, ReportsAnAllowedFaultThatNoRunInjected) {
  Results results;
  results.faults["kill one"] = {.injected = 3, .with_effect = 2};
  CampaignIndex index(folder_.path());
  const std::int64_t id = begin(index, "2026-12-18T05:00:00Z");
  index.add_run(id, run(1, RunStatus::passed), results);
  for (const char* kind : {"kill", "disk-full", "disk-full"}) index.add_allowed_fault(id, kind);
  EXPECT_THAT(summarize_campaign(index, index.campaign(id).value(), {}, "2026-12-18").faults,
              testing::ElementsAre(testing::FieldsAre("kill one", 3, 2), testing::FieldsAre("disk-full", 0, 0)));
}

TEST_F(CampaignIndexTest, OfTheFirstVersionKeepsItsRunsAndWhatTheyCovered) {
  Results results;
  results.faults["kill one"] = {.injected = 3, .with_effect = 2};
  {
    CampaignIndex index(folder_.path());
    index.add_run(begin(index, "2026-12-18T05:00:00Z"), run(1, RunStatus::passed), results);
  }
  downgrade(
      "INSERT INTO coverage VALUES (1, 1, 'kill one', 3, 2); "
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
  downgrade(
      "UPDATE run SET plan = 'varied'; UPDATE campaign SET definition = 'builds 1; seeds []; drawn 1 0'; "
      "ALTER TABLE run ADD COLUMN former_fingerprints TEXT; PRAGMA user_version = 9");
  CampaignIndex index(folder_.path());
  EXPECT_EQ(index.runs(1).at(0).plan, "random");
  EXPECT_EQ(index.campaign(1)->definition, "builds 1; seeds []; random 1 0");
}

TEST_F(CampaignIndexTest, WithCoverageForEachRunGivesTheSameReportAfterTheUpgrade) {
  const auto report = [&] {
    CampaignIndex index(folder_.path());
    return to_json(summarize_campaign(index, index.campaign(2).value(), {}, "2026-12-18"));
  };
  {
    CampaignIndex index(folder_.path());
    index.add_run(begin(index, "2026-12-17T05:00:00Z"), run(1, RunStatus::failed, "old/again"), {});
    const std::int64_t id = begin(index, "2026-12-18T05:00:00Z");
    Results results;
    results.faults["kill one"] = results.faults["kill all"] = {.injected = 3, .with_effect = 2};
    for (const std::uint64_t number : {5U, 1U, 3U}) index.add_run(id, run(number, RunStatus::inconclusive), results);
    index.add_run(id, run(7, RunStatus::failed, "old/again"), {});
    index.add_run(id, run(9, RunStatus::passed), {});
  }
  const std::string before = report();
  EXPECT_TRUE(contains(before, "none of the 3 runs with kill faults") && contains(before, R"("seen_before":true)"));
  downgrade(
      "INSERT INTO coverage SELECT id, 1, column1, 3, 2 FROM run, (VALUES ('kill one'), ('kill all')) WHERE outcome = "
      "2");
  EXPECT_EQ(report(), before);
  EXPECT_EQ(Database(folder_.path() / "campaigns.sqlite").prepare("SELECT count(*) FROM coverage").single<int>(), 0);
}

TEST_F(CampaignIndexTest, CountsTheCoverageOfAShardOnceIfItIsAddedAgain) {
  Results results;
  results.faults["kill"] = {.injected = 1};
  CampaignIndex index(folder_.path());
  const CampaignRow whole = index.campaign(begin(index, "2026-12-18T05:00:00Z")).value();
  for (const std::uint64_t k : {1U, 2U}) {
    CampaignIndex shard(folder_.path() / std::to_string(k));
    const CampaignRow part = shard.campaign(shard.begin_campaign({.shards = {k}, .shard_count = 2})).value();
    for (const std::uint64_t number : {k + 2, k}) {
      shard.add_run(part.id, run(2 * number, RunStatus::inconclusive), results);
      index.add_runs_of(shard.store(), part, whole);
    }
  }
  EXPECT_EQ(index.coverage(whole.id, Covered::faults).at(0).times, 4U);
  EXPECT_EQ(index.untested(whole.id, true).at(0).runs, 4U);
  EXPECT_EQ(count_campaign(index, whole).silent, 4);
}

TEST_F(CampaignIndexTest, RetentionDecidesFromAFewRunsAsFromAll) {
  CampaignIndex index(folder_.path());
  const std::int64_t ids[] = {begin(index, "1"), begin(index, "2")};
  std::mt19937 random(1);
  for (std::uint64_t number = 1; number <= 100; ++number) {
    const bool fails = random() % 5 == 0;
    RunRow row =
        fails ? run(number, RunStatus::failed, number % 2 == 0 ? "a/x" : "b/x") : run(number, RunStatus::passed);
    row.started = std::to_string(100 + random() % 60);
    row.kept = fails ? Kept::all : Kept::results;
    row.bytes = (random() % (fails ? 600 : 100)) << 20;
    index.add_run(ids[random() % 2], row, {});
  }
  index.keep(1, Kept::nothing, 0);
  index.keep(2, Kept::results, 5);
  const auto changes = [](const KeptRuns& kept, std::uint64_t size, const std::string& oldest) {
    std::map<std::int64_t, Kept> all;
    for (const auto& change : retention_changes(kept.runs, {.size = size - kept.other_bytes}, oldest))
      all[change.run->id] = change.kept;
    return all;
  };
  const KeptRuns all = index.kept_runs("night", "999", 0);
  ASSERT_EQ(all.runs.size(), 99U);
  for (const char* oldest : {"", "103", "130"}) {
    for (std::uint64_t size = 0; size < std::uint64_t{14} << 30; size += 100 << 20)
      EXPECT_EQ(changes(index.kept_runs("night", oldest, size), size, oldest), changes(all, size, oldest)) << size;
  }
  EXPECT_EQ(std::ranges::count(index.kept_runs("night", "", UINT64_MAX).runs, Kept::results, &RunRow::kept), 8);
}

TEST_F(CampaignIndexTest, PruningKeepsTheTrendTheHistoryOfFailuresAndTheCampaignToResume) {
  CampaignIndex index(folder_.path());
  for (int day = 10; day <= 26; ++day) {
    const std::int64_t id = begin(index, fmt::format("2026-{}-{}T05:00:00Z", day == 10 ? 10 : 12, day));
    const char* fingerprint = day == 10 || day == 26 ? "old/again" : day == 11 ? "known/lately" : "other/one";
    index.add_run(id, run(1, RunStatus::passed), {}, {{.text = "elected"}});
    RunRow failed = run(2, RunStatus::failed, fingerprint);
    failed.first_verdict_s = day;
    index.add_run(id, failed, {});
    if (day != 12) index.keep_no_folder_of(id);
  }
  const auto summary = [&] {
    return summarize_campaign(index, index.newest("night").value(), {{.failure = "known/lately"}, {.failure = "never"}},
                              "2026-12-26");
  };
  const std::string before = to_json(summary());
  index.prune("night");
  EXPECT_EQ(to_json(summary()), before);
  EXPECT_TRUE(summary().failures.at(0).seen_before);
  EXPECT_FALSE(summary().unused_known.at(0).is_long_unused);
  EXPECT_TRUE(summary().unused_known.at(1).is_long_unused);
  EXPECT_EQ(index.nights("night", 99).size(), 15U) << "the trend, and one that still has its directories";
  const std::pair<int, std::size_t> runs_left[] = {{1, 0}, {3, 2}, {4, 1}, {17, 2}};
  for (const auto& [id, runs] : runs_left) EXPECT_EQ(index.runs(id).size(), runs) << id;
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
