#include "harness/report/html/report_html.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "harness/record/testing/temporary_directory.h"
#include "harness/report/html/log_tables.h"
#include "harness/report/testing/count_history.h"
#include "harness/report/testing/sample_runs.h"
#include "harness/report/testing/text_parts.h"
#include "harness/report/testing/well_formed.h"
#include "harness/report/write_reports.h"

namespace ordeal::harness {
namespace {

using checker::Event;
using checker::Verdict;

// The page's own script and its data are the only ones.
void expect_sound(std::string html) {
  EXPECT_EQ(why_not_well_formed(html), "");
  EXPECT_LT(html.size(), 2'000'000U);
  for (const char* own :
       {"<script type=\"application/json\" id=\"operations\">", "<script>// The operation explorer"}) {
    if (const std::size_t at = html.find(own); at != std::string::npos) html.erase(at, 7);
  }
  for (const char* forbidden : {"<script", "http:", "https:", "url(", "@import", "\"nan\"", "\"inf\"", "\"-nan\""}) {
    EXPECT_FALSE(contains(html, forbidden)) << forbidden;
  }
}

// Also expects that the page is sound.
std::string html_of(const SampleRun& run) {
  std::string html = to_html(run.results, digest_of(run.history), run.links);
  expect_sound(html);
  return html;
}

TEST(ReportHtml, HoldsTheVerdictItsMeaningAndEveryFinding) {
  const std::pair<Verdict, std::string> cases[] = {{Verdict::valid, "<h1>VALID</h1>"},
                                                   {Verdict::not_exercised, "<h1>NOT EXERCISED</h1>"},
                                                   {Verdict::unknown, "<h1>UNKNOWN</h1>"},
                                                   {Verdict::unavailable, "<h1>UNAVAILABLE</h1>"},
                                                   {Verdict::invalid, "<h1>INVALID</h1>"}};
  for (const auto& [verdict, headline] : cases) {
    const SampleRun run = sample_run({.verdict = verdict, .operations = 2'000});
    const std::string html = html_of(run);
    EXPECT_TRUE(has_parts(html, {headline, run.results.repeat_command, "operations-per-key: 300"}));
    for (const checker::Finding& finding : run.results.findings)
      EXPECT_TRUE(contains(html, finding.summary)) << finding.summary;
    for (const auto& [fault, counts] : run.results.faults) EXPECT_TRUE(contains(html, fault)) << fault;
  }
}

TEST(ReportHtml, DrawsTheLogsOfABrokenRuleBesideTheRequestsThatPrecededIt) {
  using namespace std::chrono_literals;
  SampleRun run = sample_run({.verdict = Verdict::invalid, .operations = 100});
  const RaftLogRow log{.node = "<script>", .last_index = 6, .committed = 5, .terms = {0, 7, 9, 0}};
  run.results.broken_rule = BrokenRule{.rule = "log matching", .time = 2s, .index = 6, .first_index = 4, .logs = {log}};
  run.links.requests_at_broken_rule = {
      {.index = 0, .time = 1s, .process = 1, .type = checker::EventType::invoke, .f = "read", .key = "earlier-key"},
      {.index = 1, .time = 3s, .process = 2, .type = checker::EventType::invoke, .f = "read", .key = "later-key"}};
  const std::string html = html_of(run);
  EXPECT_TRUE(
      has_parts(html, {"First broken rule: log matching", ">?</span>", R"(class="t1 committed">7<)",
                       R"(<td class="disputed"><span class="t2">9</span></td><td class=""></td>)", "earlier-key"}));
  EXPECT_FALSE(contains(html, "later-key"));
}

TEST(ReportHtml, TheWorstFindingComesFirst) {
  const std::string html = html_of(sample_run({.verdict = Verdict::unavailable, .operations = 100}));
  EXPECT_LT(html.find("n4 served no linearizable read"), html.find("All 611 keys"));
}

TEST(ReportHtml, TheWitnessShowsEachOperationWhatWasPossibleAndTheFaultsMeanwhile) {
  const std::string html = html_of(sample_run({.verdict = Verdict::invalid}));
  EXPECT_TRUE(
      has_parts(html, {"write 38 → ok", "cas 38 to 41 → ok", "read → 41", "write 40 → no response", "read → 38 ✗",
                       "it is a stale read.", "The value was 41: process 5 had read 41", "+8.81 ms: violation",
                       "Sequence diagram", "pause one (n4)", "linearizable violated", "class=\"bar culprit\""}));
}

TEST(ReportHtml, ShowsTheSequenceDiagramDirectlyBelowTheHeadline) {
  const std::string html = html_of(sample_run({.verdict = Verdict::invalid}));
  ASSERT_TRUE(contains(html, "<section id=\"diagram\">"));
  EXPECT_EQ(html.find("<section", html.find("</header>")), html.find("<section id=\"diagram\">"));
}

TEST(ReportHtml, SaysFirstWhatWasExpectedAndWhatWasSeen) {
  const std::string html = html_of(sample_run({.verdict = Verdict::invalid, .operations = 100}));
  const std::size_t promised = html.find("<dt>Expected</dt><dd>Each operation takes effect atomically");
  EXPECT_LT(promised, html.find("<dt>Observed</dt><dd>Key 7: process 3 read 38"));
  EXPECT_LT(promised, html.find("<h2>Findings</h2>"));
  EXPECT_FALSE(contains(html_of(sample_run({.operations = 100})), "Expected")) << "nothing was broken";
}

TEST(ReportHtml, LabelsCausesAndSkippedChecksAndShowsCodeWithoutBackticks) {
  SampleRun run = sample_run({.verdict = Verdict::invalid, .operations = 100});
  run.results.suspects = {"Guess: try `a < b`", "Assertion `x' failed, and `y' too"};
  run.results.findings.push_back(checker::skipped_finding("status", "no `status`"));
  const std::string html = html_of(run);
  EXPECT_LT(html.find("<h2>Causes</h2>"), html.find("<h2>Findings</h2>"));
  EXPECT_TRUE(
      has_parts(html, {">Guess</span> <span>try <code>a &lt; b</code>", "<li><span>Assertion `x&#39; failed, and `y",
                       ">skipped</span> status", "<p>no <code>status</code>"}));
}

TEST(ReportHtml, ShowsTheLogLinesThatMatterAndCollapsesTheOthers) {
  SampleRun run = sample_run({.verdict = Verdict::invalid, .operations = 100});
  run.links.log_lines = {{.text = "a greeting", .topic = LogLine::Topic::startup},
                         {.time = std::chrono::seconds(34),
                          .node = "n4",
                          .file = "stderr.log",
                          .number = 17,
                          .text = "stepping down",
                          .topic = LogLine::Topic::role}};
  run.links.has_logs_page = true;
  const std::string html = html_of(run);
  EXPECT_TRUE(has_parts(html, {"0.000 to 34.000 s", "<a href=\"logs.html#n4/stderr.log:17\">n4:17</a>", "a greeting"}));
  EXPECT_LT(html.find("stepping down"), html.find("<details><summary>Start-up lines"));
  EXPECT_LT(html.find("<details><summary>Start-up lines"), html.find("a greeting"));
}

TEST(ReportHtml, TheProofComesBeforeManyMoreLikeIt) {
  SampleRun run = sample_run({.verdict = Verdict::invalid, .operations = 100});
  run.results.findings[0].details.assign(20, "counter 0: one was applied twice");
  const std::string html = html_of(run);
  EXPECT_LT(html.find("class=\"bar culprit\""), html.find("20 more details from this check"));
  EXPECT_LT(html.find("20 more details from this check"), html.find("<li>counter 0: one was applied twice"));
}

TEST(ReportHtml, TellsOfEveryKeyThatFailsWhereAndWhen) {
  SampleRun run = sample_run({.verdict = Verdict::invalid, .operations = 100});
  checker::Finding other = run.results.findings[0];
  other.witness->key = "8";
  other.witness->completion.index = 50'000;
  run.results.other_keys = {other};
  const std::string html = html_of(run);
  EXPECT_TRUE(contains(html, "<h2>Failing keys</h2>"));
  EXPECT_TRUE(
      has_parts(html, {"<tr><td>7</td><td class=\"number\"><a href=\"#event-48218\">12.049870 s</a></td><td>n4</td>",
                       "<tr><td>8</td><td class=\"number\"><a href=\"#event-50000\">12.049870 s</a></td><td>n4</td>"}));
}

TEST(ReportHtml, RunsNoScriptButTheOneThatItsPolicyNames) {
  SampleRun run = sample_run({.verdict = Verdict::invalid, .operations = 100});
  run.links.operations = run.history;
  const std::string html = html_of(run);
  EXPECT_TRUE(contains(html, "script-src 'sha256-"));
  EXPECT_TRUE(contains(html, "<h2>Operation explorer</h2>"));
}

TEST(ReportHtml, SaysHowThoroughTheRunWas) {
  const std::string html = html_of(sample_run({.operations = 100}));
  EXPECT_TRUE(has_parts(
      html, {"<h2>Coverage</h2>", "1 of 3 coverage points reached, 31 hits per minute; 1 of the others not observable.",
             "<td>a leader was elected while clients wrote</td><td class=\"number\">7</td><td>partition 5, kill 2</td>",
             "<td class=\"number\">never</td><td>the plan has no such fault: membership</td>"}));
}

TEST(ReportHtml, AnUnexpectedExitLinksTheNodesLogsAndShowsItsLastLines) {
  const std::string html = html_of(sample_run({.verdict = Verdict::unavailable, .operations = 100}));
  EXPECT_TRUE(contains(html, "<a href=\"nodes/n4/stderr.log\">"));
  EXPECT_TRUE(contains(html, "Assertion `index &lt;= last_index()&#39; failed."));
  EXPECT_TRUE(contains(html, "n4: signal 6"));
}

TEST(ReportHtml, HostileTextStaysTextEverywhere) {
  const std::string hostile = "<script>alert(1)</script>]]>\"'&\x01\xff";
  SampleRun run = sample_run({.verdict = Verdict::invalid, .operations = 100});
  Results& results = run.results;
  results.plan = results.target = results.started = results.repeat_command = hostile;
  for (checker::Finding& finding : results.findings) {
    finding.check = finding.summary = hostile;
    finding.details = {hostile};
  }
  checker::Witness& witness = *results.findings[0].witness;
  witness.key = witness.explanation = hostile;
  witness.last_states = {hostile};
  for (Event& event : witness.operations) event.f = event.error = event.node = hostile;
  for (Event& event : witness.operations) event.value = checker::List{hostile, checker::Map{{hostile, hostile}}};
  for (Event& event : run.history) {
    event.f = event.error = event.node = hostile;
    event.key = hostile;
    if (event.value.find("id") == nullptr) continue;
    event.value = checker::Map{
        {"id", *event.value.find("id")},   {"phase", *event.value.find("phase")},          {"fault", hostile},
        {"nodes", checker::List{hostile}}, {"evidence", checker::Map{{hostile, hostile}}}, {"note", hostile}};
  }
  count_history(run.history, results);
  for (CoveragePoint& one : results.coverage.situations) one.meaning = one.why_never = hostile;
  results.coverage.situations.front().under = {{hostile, 1}};
  results.exits.push_back({.node = hostile, .expected = false, .status = hostile, .last_lines = {hostile}});
  run.links = {.plan_yaml = hostile,
               .plan = hostile,
               .schedule = hostile,
               .history = hostile,
               .results = hostile,
               .log = hostile,
               .nodes = hostile,
               .log_lines = {{.node = hostile, .file = hostile, .text = hostile}},
               .alarms = {{std::chrono::seconds(12), hostile}}};
  results.suspects = {"Guess: `" + hostile + "`"};
  const std::string html = html_of(run);
  EXPECT_FALSE(contains(html, "]]>"));
  EXPECT_TRUE(contains(html, "&lt;script&gt;"));
}

TEST(ReportHtml, AlmostNothingIsAPageToo) {
  const Event lonely{.time = std::chrono::milliseconds(3), .f = "read"};
  Results one;
  count_history({lonely}, one);
  const Event untimed{.f = "read"};
  struct Case {
    Results results;
    checker::History history;
  };
  for (const Case& c : std::vector<Case>{{{}, {}}, {one, {lonely}}, {one, {untimed}}, {one, {}}}) {
    const std::string html = to_html(c.results, digest_of(c.history), {});
    expect_sound(html);
    EXPECT_TRUE(contains(html, "No checks were enabled."));
  }
}

TEST(ReportHtml, AHistoryWithoutNemesisSaysSo) {
  const std::string html = html_of(sample_run({.operations = 200, .faults = 0}));
  EXPECT_TRUE(contains(html, "faults: none"));
  EXPECT_FALSE(contains(html, "All faults"));
}

TEST(ReportHtml, HalfAMillionEventsAndThousandsOfFaultsAreASmallFile) {
  const SampleRun run =
      sample_run({.verdict = Verdict::invalid, .load = std::chrono::hours(4), .operations = 300'000, .faults = 3'000});
  ASSERT_GE(run.history.size(), 500'000U);
  const std::string html = html_of(run);
  EXPECT_LT(html.size(), 500'000U);
}

TEST(ReportHtml, EvidenceOfThousandsOfOperationsIsCutToThoseNearTheImpossibleOne) {
  SampleRun run = sample_run({.verdict = Verdict::invalid, .operations = 100});
  checker::Witness& witness = *run.results.findings[0].witness;
  const checker::History story = witness.operations;
  witness.operations.clear();
  for (std::uint64_t at = 0; at < 40'000; ++at) {
    Event event = story[at % 2];
    event.index = at;
    witness.operations.push_back(event);
  }
  witness.operations.insert(witness.operations.end(), story.begin(), story.end());
  const std::string html = html_of(run);
  EXPECT_LT(html.size(), 200'000U);
  EXPECT_TRUE(contains(html, "read → 38 ✗"));
  EXPECT_TRUE(contains(html, "19,975 operations are not shown"));
}

TEST(ReportHtml, EvidenceWithoutTimesIsOrderedByEvent) {
  SampleRun run = sample_run({.verdict = Verdict::invalid, .operations = 100});
  checker::Witness& witness = *run.results.findings[0].witness;
  for (Event& event : witness.operations) event.time = {};
  witness.call.time = witness.completion.time = {};
  const std::string html = html_of(run);
  EXPECT_TRUE(contains(html, "The history has no timestamps")) << html.size();
  EXPECT_TRUE(contains(html, "event 48210"));
  EXPECT_TRUE(contains(html, "event 48218: violation"));
}

TEST(ReportHtml, TheSameRunGivesTheSamePage) {
  EXPECT_EQ(html_of(sample_run({.operations = 500})), html_of(sample_run({.operations = 500})));
}

TEST(ReportHtml, ItsCommandsNameTheRunDirectoryInsteadOfAPlaceholder) {
  SampleRun run = sample_run({.verdict = Verdict::invalid, .operations = 100});
  run.links.directory = "/my store/7";
  run.links.operations = run.history;
  run.results.suspects = {"Observed: something"};
  const std::string html = html_of(run);
  for (const std::string command : {"replay", "shrink"})
    EXPECT_LT(html.find("ordeal " + command + " &#39;/my store/7&#39;"), html.find("</header>"));
  EXPECT_FALSE(contains(html, " RUN"));
}

TEST(LogsPage, KeepsALinkedLineAndItsNeighborsHoweverLongTheLogIs) {
  const TemporaryDirectory run;
  std::string log;
  for (int line = 1; line <= 12'000; ++line) log += "<line " + std::to_string(line) + ">\n";
  run.write("nodes/n1/stderr.log", log);
  const std::string report = hyperlink(log_line_url("n1", "stderr.log", 11'000), "").str();
  const std::string page = logs_page(run.path() / "nodes", {}, {}, report, "");
  EXPECT_EQ(why_not_well_formed(page), "");
  EXPECT_TRUE(has_parts(page, {"id=\"n1/stderr.log:11000\"", "&lt;line 10980&gt;", "&lt;line 11020&gt;",
                               "&lt;line 1&gt;", "has only the lines"}));
  EXPECT_FALSE(contains(page, "&lt;line 11021&gt;"));
}

TEST(LogsPage, IsRemovedWithTheLogsBecauseABundleMayOmitThemForTheirSecrets) {
  const TemporaryDirectory directory;
  directory.write("plan.yaml", "");
  directory.write("nodes/n1/stderr.log", "secret\n");
  const Results failed = sample_run({.verdict = Verdict::invalid, .operations = 100}).results;
  write_reports(failed, {}, RunDirectory(directory.path()));
  EXPECT_TRUE(contains(read_file(directory.path() / "logs.html"), "secret"));
  std::filesystem::remove_all(directory.path() / "nodes");
  write_reports(failed, {}, RunDirectory(directory.path()));
  EXPECT_FALSE(std::filesystem::exists(directory.path() / "logs.html"));
  EXPECT_FALSE(contains(read_file(directory.path() / "report.html"), "href=\"logs.html"));
}

}  // namespace
}  // namespace ordeal::harness
