#include "harness/report/html/moment_table.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "checker/testing/cluster_events.h"
#include "harness/report/testing/sample_runs.h"
#include "harness/report/testing/well_formed.h"

namespace ordeal::harness {
namespace {

using checker::Verdict;
using std::chrono::milliseconds;
using std::chrono::seconds;

// Where `part` stands; a failure shows the whole table.
std::size_t place(const std::string& table, const std::string& part) {
  const std::size_t at = table.find(part);
  EXPECT_NE(at, std::string::npos) << part << "\nis not in\n" << table;
  return at;
}

SampleRun violation() {
  SampleRun run = sample_run({.verdict = Verdict::invalid, .operations = 100, .faults = 0});
  run.results.zero_unix = seconds(1'798'103'106);  // 2026-12-24T09:05:06Z
  return run;
}

TEST(MomentTable, HasOperationsAndLinesOfLogsInTheOrderOfTheirTimes) {
  const SampleRun run = violation();
  const std::vector<LogLine> log = {
      {.time = milliseconds(12'044), .node = "n4", .file = "stderr.log", .number = 17, .text = "term 2: follower"}};
  const std::string table = moment_table(run.results, digest_of(run.history), log, "nodes").str();
  EXPECT_EQ(why_not_well_formed(table), "");
  const std::size_t write = place(table, "process 1 sends a request to n2: write 38");
  const std::size_t line = place(table, "<a href=\"nodes/n4/stderr.log\">n4</a><span class=\"note\">:17</span> term 2");
  const std::size_t cas = place(table, "n3 responds to process 2: cas 38 to 41 → ok");
  const std::size_t read = place(table, "n4 responds to process 3: read → 38 <strong>✗ impossible</strong>");
  EXPECT_LT(write, line);
  EXPECT_LT(line, cas);
  EXPECT_LT(cas, read);
  place(table, "<td class=\"number\">09:05:18.049</td><td class=\"number\">12.050</td>");
}

TEST(MomentTable, SaysWhatHadStruckAndWhoLed) {
  SampleRun run = violation();
  run.history.insert(
      run.history.begin(),
      {checker::of_nemesis(2, "leader", {{"node", "n5"}, {"leads", true}, {"term", 2}}),
       checker::of_nemesis(3, "kill", {{"id", 2}, {"phase", "injected"}, {"effect", true}}),
       checker::of_nemesis(4, "kill", {{"id", 2}, {"phase", "healed"}}),
       checker::of_nemesis(5, "pause",
                           {{"id", 1}, {"phase", "injected"}, {"nodes", checker::List{"n4"}}, {"effect", true}}),
       checker::of_nemesis(9, "leader", {{"node", "n1"}, {"leads", true}, {"term", 3}})});
  const std::string table = moment_table(run.results, digest_of(run.history), {}, "nodes").str();
  place(table, "fault: pause (n4)");
  place(table, "n1 reports that it is leader, in term 3");
  EXPECT_EQ(table.find("n5 reports"), std::string::npos) << "long over";
  EXPECT_EQ(table.find("fault: kill"), std::string::npos) << "long over";
}

TEST(MomentTable, LinesOfLogsStayText) {
  const SampleRun run = violation();
  const std::string hostile = "<script>alert(1)</script><img src=x onerror=alert(1)>\"'&";
  const std::vector<LogLine> log = {{.time = seconds(12), .node = hostile, .file = hostile, .text = hostile}};
  const std::string table = moment_table(run.results, digest_of(run.history), log, "nodes").str();
  EXPECT_EQ(why_not_well_formed(table), "");
  EXPECT_EQ(table.find("<script"), std::string::npos);
  EXPECT_EQ(table.find("<img"), std::string::npos);
  place(table, "&lt;script&gt;");
}

TEST(MomentTable, WithoutAViolationItIsAboutNodesThatEndedOrTheEndOfTheRun) {
  Results results;
  EXPECT_TRUE(moments_of(results).empty());
  EXPECT_EQ(moment_table(results, {}, {}, "").str(), "");
  results.verdict = Verdict::unavailable;
  results.ended = seconds(60);
  EXPECT_EQ(moments_of(results), std::vector<std::chrono::nanoseconds>{seconds(60)});
  results.exits = {{.node = "n1", .time = seconds(4), .expected = true, .status = "signal 9", .last_lines = {}},
                   {.node = "n2", .time = seconds(7), .expected = false, .status = "signal 6", .last_lines = {}}};
  EXPECT_EQ(moments_of(results), std::vector<std::chrono::nanoseconds>{seconds(7)});
  place(moment_table(results, {}, {}, "").str(), "n2 exited unexpectedly: signal 6");
}

}  // namespace
}  // namespace ordeal::harness
