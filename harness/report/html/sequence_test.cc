#include "harness/report/html/sequence.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "checker/availability/availability_check.h"
#include "checker/testing/cluster_events.h"
#include "harness/report/testing/sample_runs.h"

namespace ordeal::harness {
namespace {

using namespace std::chrono_literals;
using checker::of_nemesis;
using checker::Verdict;
using ::testing::ElementsAre;

Results failed_with(const checker::Finding& finding) {
  Results results;
  results.verdict = finding.verdict;
  results.findings = {finding};
  results.ended = 60s;
  return results;
}

std::vector<std::string> sequence_texts(const checker::History& history, const RunSamples& samples = {}) {
  const Results results = failed_with(sample_finding("linearizable", Verdict::invalid, "", {}, sample_witness()));
  const HistoryDigest digest = digest_of(history);
  std::vector<std::string> texts;
  for (const SequenceRow& row : sequence_of(results, digest, failure_window(results, digest), samples).rows)
    texts.push_back(row.text);
  return texts;
}

TEST(Sequence, HasFaultsLeadersPacketsAndOperationsInOrder) {
  RunSamples samples({sent_column("n1", "n4"), delivered_column("n1", "n4")});
  samples.add(10s, {5, 5});
  samples.add(12s, {14, 7});
  const checker::History history{
      checker::leads(2, "n5", 2), checker::injected(3, "kill", 2, {}), checker::healed(4, "kill", 2),
      of_nemesis(5, "pause", {{"id", 1}, {"phase", "injected"}, {"nodes", checker::List{"n4"}}, {"effect", true}}),
      checker::leads(10, "n1", 3)};
  EXPECT_THAT(
      sequence_texts(history, samples),
      ElementsAre("fault: pause (n4), since 5.000 s", "n1 reports that it is leader in term 3",
                  "2.04 s: 9 packets; dropped: n1→n4\u00a07/9", "process 1: write 38", "process 1: write 38 → ok",
                  "process 16: write 40", "process 2: cas 38 to 41", "process 2: cas 38 to 41 → ok", "process 5: read",
                  "process 5: read → 41", "process 3: read", "process 3: read → 38 ✗ impossible"));
}

TEST(Sequence, CountsTheDistantEventsThatItOmits) {
  checker::History history;
  for (int term = 1; term <= 1000; ++term) history.push_back(checker::leads(10 + term * 0.001, "n1", term));
  EXPECT_THAT(sequence_texts(history),
              ::testing::IsSupersetOf({"976 events not shown", "n1 reports that it is leader in term 1000"}));
}

TEST(FailureWindow, HasTheMomentsOfEveryKindOfFailure) {
  checker::StatusCheck status;
  status.observe(of_nemesis(8, "status", {{"node", "n1"}, {"role", "leader"}, {"term", 2}}));
  status.observe(of_nemesis(9, "status", {{"node", "n2"}, {"role", "leader"}, {"term", 2}}));
  checker::AvailabilityCheck outage({.nodes = {"n1"}});
  outage.begin(5s);
  for (int second = 5; second < 25; ++second) {
    outage.observe(checker::calls(second, 1, "write", "n1"));
    outage.observe(checker::returns(second + 0.5, 1, "write", "n1", checker::EventType::fail));
  }
  outage.end(25s);
  Results crashed = failed_with(sample_finding("exits", Verdict::unavailable, ""));
  crashed.exits = {{.node = "n1", .time = 4s, .expected = true, .status = "signal 9", .last_lines = {}},
                   {.node = "n2", .time = 7s, .expected = false, .status = "signal 6", .last_lines = {}}};
  const HistoryDigest digest =
      digest_of({of_nemesis(1, "step", {{"verdict", "valid"}}), of_nemesis(3, "step", {{"verdict", "unavailable"}}),
                 of_nemesis(30, "stage", {{"name", "healed"}}), of_nemesis(40, "recovery", {{"recovered", false}})});
  const std::pair<Results, std::vector<std::int64_t>> cases[] = {
      {Results(), {}},
      {failed_with(status.finding({})), {8, 9}},
      {failed_with(outage.finding()), {5, 25}},
      {crashed, {7}},
      {failed_with(sample_finding("steps", Verdict::unavailable, "")), {1, 3}},
      {failed_with(sample_finding("liveness", Verdict::unavailable, "")), {30, 40}},
      {failed_with(sample_finding("growth", Verdict::unavailable, "")), {60}}};
  for (const auto& [results, expected] : cases) {
    std::vector<std::int64_t> times;
    for (const FailureMoment& moment : failure_window(results, digest).moments) times.push_back(moment.time / 1s);
    EXPECT_EQ(times, expected);
  }
}

TEST(Sequence, NamesAMembershipChangeAndTheVotersAfterIt) {
  const auto change = [](double time, int id, const char* phase, const char* fault, const char* note) {
    return of_nemesis(time, "membership",
                      {{"id", id},
                       {"phase", phase},
                       {"fault", fault},
                       {"nodes", checker::List{"n4"}},
                       {"effect", true},
                       {"note", note}});
  };
  const checker::History history{
      change(10, 1, "injected", "membership", ""), change(10, 1, "healed", "membership", ""),
      of_nemesis(10, "step", {{"text", "member: {add: F, at: L1}"}, {"detail", "voters n1=1; learners n4=6"}}),
      change(11, 2, "injected", "membership remove-follower", "voters n1=1"),
      change(12, 2, "healed", "membership remove-follower", "voters n1=1; after healing: voters n1=1, n4=8")};
  const std::vector<std::string> texts = sequence_texts(history);
  EXPECT_THAT(texts, ::testing::IsSupersetOf({"fault: membership (add n4): voters n1=1; learners n4=6",
                                              "fault: membership remove-follower (n4): voters n1=1",
                                              "healed: membership remove-follower (n4): voters n1=1, n4=8"}));
  EXPECT_EQ(std::ranges::count_if(texts, [](const std::string& text) { return text.starts_with("healed"); }), 1);
}

}  // namespace
}  // namespace ordeal::harness
