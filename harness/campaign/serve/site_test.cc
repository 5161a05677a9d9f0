#include "harness/campaign/serve/site.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <gtest/gtest.h>
#include <sys/stat.h>

#include "harness/record/results/results_json.h"
#include "harness/record/testing/temporary_directory.h"
#include "harness/report/testing/text_parts.h"

namespace ordeal::harness {
namespace {

class SiteTest : public testing::Test {
 protected:
  SiteTest() {
    Results results;
    results.verdict = checker::Verdict::invalid;
    results.plan = "quick";
    results.fingerprint = "linearizable/stale/links";
    results.build.program = "/opt/raftd";
    add_run("quick/20261224T090000Z-7", results);
    results.verdict = checker::Verdict::valid;
    results.fingerprint.clear();
    add_run("quick/20261224T100000Z-8", results);
    folder_.write("other/notes/private.txt", "no run");
    folder_.write("builds/raft/main/plan.yaml", "a clone");
    CampaignIndex index(folder_.path());
    const std::int64_t night =
        index.begin_campaign({.name = "night", .started = "2026-12-24T09:30:00Z", .folder = night_});
    for (const char* plan : {"bank", "swarm"}) {
      index.add_run(night,
                    {.number = std::string(plan) == "bank" ? 1U : 2U,
                     .plan = plan,
                     .build = "main",
                     .started = "2026-12-24T09:30:00Z",
                     .outcome = RunStatus::passed,
                     .verdict = "valid",
                     .folder = night_ + "/" + plan},
                    {});
    }
    // In one transaction, since otherwise each insertion would wait for the disk.
    std::string all = "BEGIN; CREATE TEMP TABLE two AS SELECT * FROM run; UPDATE two SET id = NULL;";
    for (int pairs = 1; pairs < 60; ++pairs) {
      all += "UPDATE two SET number = number + 2; INSERT INTO run SELECT * FROM two WHERE number != 60;";
      if (pairs != 29) continue;
      all +=
          "CREATE TEMP TABLE failed AS SELECT * FROM two WHERE number = 60; UPDATE failed SET outcome = 1, "
          "verdict = 'unavailable', fingerprint = 'liveness/kill'; INSERT INTO run SELECT * FROM failed;";
    }
    Database(folder_.path() / "campaigns.sqlite").run_all(all + "COMMIT");
  }

  void add_run(const std::string& folder, const Results& results) {
    folder_.write(folder + "/plan.yaml", "name: quick\n");
    folder_.write(folder + "/results.json", to_json(results));
    folder_.write(folder + "/report.html", "<script>zoom()</script>");
    folder_.write(folder + "/nodes/n1/data/report.html", "<script>evil()</script>");
  }

  SiteResponse get(const std::string& address) { return site_.answer(parse_address(address).value()); }
  std::string page(const std::string& address) {
    const SiteResponse answer = get(address);
    EXPECT_EQ(answer.status, 200) << address;
    return std::get<std::string>(answer.body);
  }
  std::size_t runs_in(const std::string& address) {
    const std::string html = page(address);
    std::size_t runs = 0;
    for (std::size_t at = html.find("<tr><td><span class=\"badge"); at != html.npos;
         at = html.find("<tr><td><span", at + 1))
      ++runs;
    return runs;
  }

  const std::string night_ = "campaigns/night/20261224T093000Z";
  const TemporaryDirectory folder_;
  Site site_{folder_.path()};
};

TEST_F(SiteTest, ListsTheRunsThatAreAskedFor) {
  const std::pair<const char*, std::size_t> cases[] = {
      {"/runs", 50},
      {"/runs?page=3", 22},
      {"/runs?page=4", 0},
      {"/runs?page=-1", 50},
      {"/runs?page=99999999999999999999", 50},
      {"/runs?verdict=failed", 2},
      {"/runs?verdict=unavailable", 1},
      {"/runs?verdict=failed&campaign=1", 1},
      {"/runs?plan=quick", 2},
      {"/runs?build=raftd", 2},
      {"/runs?plan=swarm&page=2", 10},
      {"/runs?failure=linearizable/stale/links", 1},
      {"/runs?failure=none&verdict=valid", 0},
  };
  for (const auto& [address, runs] : cases) EXPECT_EQ(runs_in(address), runs) << address;
}

TEST_F(SiteTest, TheFilterFindsAnyPartOfAnyFailureInAnyCase) {
  Results results;
  results.verdict = checker::Verdict::invalid;
  results.failures = {named_failure("set", "lost", "nodes", results.verdict),
                      named_failure("status", "two-leaders", "links", results.verdict)};
  results.failures.back().summary = "n1 and n2 led in term 7";
  results.fingerprint = results.failures.front().fingerprint;
  add_run("quick/20261224T110000Z-9", results);
  RunRow row{.number = 121, .plan = "bank", .outcome = RunStatus::failed, .folder = night_ + "/00121"};
  record_results(results, row);
  CampaignIndex(folder_.path()).add_run(1, row, {});
  const std::pair<const char*, std::size_t> cases[] = {{"status/two-leaders/links", 2},
                                                       {"LEADERS", 2},
                                                       {"led+in+Term", 2},
                                                       {"STALE", 1},
                                                       {"lost&plan=bank", 1},
                                                       {"lost&campaign=1", 1},
                                                       {"lost&verdict=valid", 0},
                                                       {"%25", 0},
                                                       {"is_known", 0}};
  for (const auto& [text, runs] : cases) EXPECT_EQ(runs_in(std::string("/runs?failure=") + text), runs) << text;
  const SiteResponse remembered = Site(folder_.path()).answer(parse_address("/runs?failure=leaders&plan=").value());
  EXPECT_TRUE(contains(std::get<std::string>(remembered.body), "20261224T110000Z-9"));
  EXPECT_TRUE(contains(page("/runs?failure=leaders&campaign=1"), "n1 and n2 led in term 7"));
  EXPECT_TRUE(contains(page("/runs?failure=leaders&campaign=1"), ">121</td>"));
}

TEST_F(SiteTest, ACampaignWithoutANewFailureShowsTheNextCommandOfItsSummary) {
  Database(folder_.path() / "campaigns.sqlite").run("UPDATE campaign SET shard_count = 1");
  CampaignIndex(folder_.path()).begin_attempt(1, {{.failure = "liveness/*"}});
  folder_.write(night_ + "/campaign.md", "**night**\n\nNext: `ordeal campaign night --budget 12h`\n");
  EXPECT_TRUE(contains(page("/store/" + night_ + "/"), ">ordeal campaign night --budget 12h</pre>"));
}

TEST_F(SiteTest, AnswersBeforeItHasReadAllOfThousandsOfRuns) {
  Results results;
  results.plan = "many";
  for (int second = 100; second < 300; ++second) {
    results.verdict = second < 110 ? checker::Verdict::invalid : checker::Verdict::valid;
    add_run(fmt::format("many/20261224T110{}Z-1", second), results);
  }
  EXPECT_EQ(runs_in("/runs?plan=many"), 50U) << "the newest are there at once";
  EXPECT_EQ(runs_in("/runs?plan=many&verdict=failed"), 0U);
  EXPECT_TRUE(contains(page("/runs?plan=many&verdict=failed"), "Still loading"));
  while (site_.has_unread()) site_.read_on();
  EXPECT_EQ(runs_in("/runs?plan=many&verdict=failed"), 10U);
  EXPECT_FALSE(contains(page("/runs?plan=many&verdict=failed"), "Still loading"));

  Site next(folder_.path());
  const SiteResponse answer = next.answer(parse_address("/runs?plan=many&page=4").value());
  EXPECT_FALSE(contains(std::get<std::string>(answer.body), "Still loading")) << "it remembers them";

  results.verdict = checker::Verdict::invalid;
  add_run("many/20261224T110299Z-1", results);  // judged again
  EXPECT_EQ(runs_in("/runs?plan=many&verdict=failed"), 11U);
}

TEST_F(SiteTest, ListsCampaignsByPages) {
  Database(folder_.path() / "campaigns.sqlite")
      .run_all(
          "INSERT INTO campaign (name, started, seed, folder) WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL "
          "SELECT i + 1 FROM n WHERE i < 70) SELECT 'old', '2025', i, 'f' FROM n");
  const std::string first = page("/campaigns"), second = page("/campaigns?page=2");
  EXPECT_TRUE(contains(first, ">night</a>"));
  EXPECT_TRUE(contains(first, "href=\"/campaigns?page=2\">older"));
  EXPECT_FALSE(contains(second, ">night</a>"));
  EXPECT_TRUE(contains(second, ">old</a>"));
  EXPECT_FALSE(contains(second, "older"));
}

TEST_F(SiteTest, ShowsCampaignsAndRunsByTheirFolders) {
  EXPECT_TRUE(contains(page("/campaigns"), "href=\"/store/" + night_ + "/\""));
  EXPECT_TRUE(contains(page("/store/" + night_ + "/"), "1 new failure; 1 of 120 runs failed, 119 passed"));
  const std::string run = page("/store/quick/20261224T090000Z-7/");
  EXPECT_TRUE(contains(run, "href=\"/archive/quick/20261224T090000Z-7.tar.gz\"")) << run;
  EXPECT_TRUE(contains(run, "href=\"nodes/n1/data/\""));
  EXPECT_EQ(get("/store/quick/20261224T090000Z-7").location, "/store/quick/20261224T090000Z-7/");
  EXPECT_EQ(get("/archive/quick/20261224T090000Z-7.tar.gz").type, "application/gzip");
}

TEST_F(SiteTest, ListsSeparateNewFailuresFromKnownOnes) {
  EXPECT_TRUE(contains(page("/campaigns"), "\"new failures\">1<"));
  EXPECT_TRUE(contains(page("/runs?verdict=failed"), "<strong>new</strong>"));
  Database(folder_.path() / "campaigns.sqlite").run("UPDATE campaign SET shard_count = 1, ended = '2020-01-01'");
  CampaignIndex(folder_.path()).begin_attempt(1, {{.failure = "liveness/*", .until = "2020-01-02"}});
  EXPECT_TRUE(contains(page("/"), "\"new failures\">0<"));
  EXPECT_TRUE(contains(page("/"), "\"known\">1<"));
  EXPECT_TRUE(contains(page("/runs?verdict=failed"), "<strong>known</strong>"));
}

TEST_F(SiteTest, KnowsWhichFailuresTheCampaignTookForKnown) {
  folder_.write(night_ + "/campaign.json", R"({"failures":[{"fingerprint":"liveness/kill","known":true,"link":"x"}]})");
  EXPECT_TRUE(contains(page("/store/" + night_ + "/"), "no new failure, 1 known"));
  folder_.write(night_ + "/campaign.json", R"({"failures":[7,{"known":true},{"known":"y"}])");
  EXPECT_TRUE(contains(page("/store/" + night_ + "/"), "1 new failure")) << "a damaged one is no reason to fail";
}

TEST_F(SiteTest, GivesOutReportsAsPagesAndAllElseAsText) {
  folder_.write(night_ + "/coverage-1.html", "<p>");
  EXPECT_EQ(get("/store/" + night_ + "/coverage-1.html").type, "text/html; charset=utf-8");
  EXPECT_EQ(get("/store/quick/20261224T090000Z-7/report.html").type, "text/html; charset=utf-8");
  EXPECT_EQ(get("/store/quick/20261224T090000Z-7/nodes/n1/data/report.html").type, "text/plain; charset=utf-8");
}

TEST_F(SiteTest, GivesOutNothingButRunsAndCampaigns) {
  for (const char* address :
       {"/store/campaigns.sqlite", "/store/other/notes/private.txt", "/store/other/notes/", "/store/", "/store/quick/",
        "/store/builds/raft/main/plan.yaml", "/store/builds/raft/main/", "/archive/quick.tar.gz",
        "/archive/other/notes.tar.gz", "/archive/builds/raft/main.tar.gz", "/store/campaigns/",
        "/store/campaigns/night/", "/store/campaigns/night/x/", "/nothing"}) {
    EXPECT_EQ(get(address).status, 404) << address;
  }
}

TEST_F(SiteTest, ShowsWhatRunsNow) {
  EXPECT_TRUE(contains(page("/now"), "No runs are in progress"));
  const std::string folder = night_ + "/00121";
  folder_.write(folder + "/plan.yaml", "name: swarm\n");
  folder_.write(folder + "/history.jsonl", "{\"index\":0}\n{\"index\":41}\n{\"index\":4");
  folder_.write(folder + "/ordeal.log", "injected #1 kill <n1>\n");
  const std::string now = page("/now");
  EXPECT_TRUE(contains(now, ">swarm</a>")) << now;
  EXPECT_TRUE(contains(now, "42 events"));
  EXPECT_TRUE(contains(now, "injected #1 kill &lt;n1&gt;"));
  EXPECT_TRUE(contains(page("/"), "1 run</a> in progress"));
  EXPECT_TRUE(contains(page("/store/" + folder + "/"), "This run has no verdict"));

  const timespec long_ago[2] = {{.tv_sec = 1000, .tv_nsec = 0}, {.tv_sec = 1000, .tv_nsec = 0}};
  for (const char* file : {"/history.jsonl", "/ordeal.log"}) {
    ::utimensat(AT_FDCWD, (folder_.path() / (folder + file)).c_str(), long_ago, 0);
  }
  EXPECT_TRUE(contains(page("/now"), "No runs are in progress")) << "it was killed";
}

}  // namespace
}  // namespace ordeal::harness
