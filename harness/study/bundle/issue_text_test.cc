#include "harness/study/bundle/issue_text.h"

#include <gtest/gtest.h>

#include "harness/record/testing/temporary_directory.h"
#include "harness/report/testing/text_parts.h"
#include "harness/spec/plan/concrete_fault.h"
#include "harness/spec/script/scenario.h"
#include "harness/study/bundle/brief_text.h"
#include "harness/study/bundle/plain_steps.h"

namespace ordeal::harness {
namespace {

TEST(IssueText, NamesTheViolatedInvariantKeepsTextAsTextAndInventsNoRate) {
  Issue issue;
  issue.results.fingerprint = "status/term-fell/links";
  issue.results.findings = {{"steps", checker::Verdict::invalid, "a step"},
                            {"status", checker::Verdict::invalid, "<b>[x](y)\n# z", {"```\n# z"}}};
  complete_stored(issue.results);
  const std::string text = issue_text(issue);
  for (const char* part : {"term never decreases", R"(\<b>\[x](y) # z)", "\n    ``` # z\n", "Not measured."})
    EXPECT_TRUE(contains(text, part)) << part << " in " << text;
}

TEST(Brief, KeepsTheViolationTheUnusualLinesTheLastStepAndTheCommandsWithinAHundredLines) {
  const std::vector<std::string> many(500, "a\nb");
  Issue issue{.steps = many, .evidence = {{"Requests", many}}};
  issue.steps.emplace_back("Kill n3.");
  issue.results.fingerprint = "status/term-fell/links";
  issue.results.findings = {{"status", checker::Verdict::invalid, "the term of n1 fell", many}};
  issue.results.suspects = many;
  complete_stored(issue.results);
  issue.results.failures[0].unusual.assign(10, {.node = "n1", .file = "stderr.log", .line = 7, .example = "lost vote"});
  issue.results.failures.resize(50, issue.results.failures[0]);
  const std::string text = brief_text(issue, {.run = "my run", .heading = many});
  EXPECT_LE(std::ranges::count(text, '\n'), 100);
  for (const char* part :
       {"the term of n1 fell", "nodes/n1/stderr.log:7: lost vote", "501. Kill n3.", "ordeal replay 'my run' --binary"})
    EXPECT_TRUE(contains(text, part)) << part << " in " << text;
}

TEST(RepeatRates, ComeFromEveryMeasurementThatIsIntact) {
  const TemporaryDirectory folder;
  const RunDirectory run(folder.path());
  folder.write("experiments.json", R"({"baseline":{"runs":10}})");
  folder.write("replays.json", "{");
  EXPECT_TRUE(repeat_rates(run).empty());
  folder.write("experiments.json", R"({"baseline":{"failed":9,"runs":10}})");
  folder.write("shrunk.yaml", "# Fails 7 of 10 (70%)");
  add_replays(run, false, {1, 2});
  add_replays(run, true, {5, 5});
  add_replays(run, false, {0, 2});
  std::vector<Rate> rates;
  for (const RepeatRate& one : repeat_rates(run)) rates.push_back(one.rate);
  EXPECT_EQ(rates, (std::vector<Rate>{{7, 10}, {1, 4}, {5, 5}, {9, 10}}));
}

TEST(PlainSteps, NeedNoKnowledgeOfScenarios) {
  const std::pair<std::string, const char*> table[] = {
      {"await: {leader: M, not: n1}", "Wait until there is a leader other than n1. Call it M."},
      {"cut: {as: c, between: n1, and: [n2, n3]}", "Drop all packets from n1 to n2 and n3, and back (fault \"c\")."},
      {"delay: {as: d, from: n1, to: n2, by: 600ms}", "Delay the packets from n1 to n2 by 600 ms (fault \"d\")."},
      {"kill: {target: leader, duration: 200ms}", "Kill the leader with SIGKILL. Restart after 200 ms."},
      {"invoke: {at: n2, cas: [1, 2]}", "Send a compare-and-set of x from 1 to 2 to n2."},
  };
  for (const auto& [yaml, sentence] : table) {
    const auto scenario = script::parse_scenario("name: s\ndescription: s\nsteps:\n  - " + yaml, "s.yaml", "raftd");
    EXPECT_EQ(plain_step(scenario.script.steps.at(0)), sentence);
  }
  for (const std::string_view kind : nemesis::kinds_of_faults())
    EXPECT_NE(plain_step({script::Inject{default_fault(kind)}}), "") << kind;
}

}  // namespace
}  // namespace ordeal::harness
