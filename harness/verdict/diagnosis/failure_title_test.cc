#include "harness/verdict/diagnosis/failure_title.h"

#include <gmock/gmock.h>

#include "checker/testing/cluster_events.h"
#include "harness/report/testing/sample_runs.h"

namespace ordeal::harness {
namespace {

using checker::Verdict;
using std::chrono::seconds;

checker::Event reports_index(double time, const char* node, const char* role, std::int64_t applied) {
  return checker::of_nemesis(time, checker::status_observation,
                             {{"node", node}, {"role", role}, {"term", 2}, {"applied", applied}});
}

// n1 leads and gains ten entries per second. The step fails at 60 s, and the run ends at 70 s. An index of 0 means that
// n2 is down.
Results titled(const ExecutedStep& step, std::int64_t (*index_of_n2)(int second)) {
  HistoryDigest history;
  for (int second = 1; second <= 70; ++second) {
    history.observe(reports_index(second, "n1", "leader", std::int64_t{10} * second));
    history.observe(index_of_n2(second) == 0 ? checker::of_nemesis(second, "exit", {{"node", "n2"}})
                                             : reports_index(second, "n2", "follower", index_of_n2(second)));
    if (second == 60) history.observe(checker::at(60, step_event(step)));
  }
  Results results;
  results.verdict = Verdict::unavailable;
  results.findings = {sample_finding("steps", Verdict::unavailable, "expected something else")};
  results.fingerprint = "steps/await/links";
  complete_stored(results);
  RunStages stages;
  stages.observe(step_event(step));
  add_failure_title(results, history, stages);
  return results;
}

TEST(FailureTitle, SaysOnlyWhatTheStepAndTheStatusShow) {
  const auto stuck = [](int second) { return std::int64_t{10} * std::min(second, 8); };
  const struct {
    const char *outage, *lagging;
    std::int64_t (*index_of_n2)(int second);
    std::string title;
  } table[] = {
      {"", "n2", stuck, "n2 never caught up: it stayed at index 80 for 52 s, while its leader n1 reached 600"},
      {"", "n2", [](int second) { return std::int64_t{second}; },
       "n2 never caught up: it only got to index 60, while its leader n1 reached 600"},
      {"", "n2", [](int second) { return std::int64_t{second > 65 ? 650 : 5}; },
       "n2 caught up too late: it stayed at index 5 for 59 s, while its leader n1 reached 600"},
      {"", "n2", [](int second) { return std::int64_t{10} * second; }, ""},
      {"", "n2", [](int second) { return std::int64_t{second > 10 && second < 40 ? 0 : 5}; },
       "n2 never caught up: it stayed at index 5 for 20 s, while its leader n1 reached 600"},
      {"", "n2", [](int) { return std::int64_t{300}; },
       "n2 never caught up: it stayed at index 300 for 30 s, while its leader n1 reached 600"},
      {"", "n3", stuck, ""},
      {"", "", stuck, ""},
      {"no write succeeded for 15 s", "", stuck, "no write succeeded for 15 s"},
  };
  for (const auto& [outage, lagging, index_of_n2, title] : table) {
    const Results results = titled({.text = "await",
                                    .result = StepResult::failed,
                                    .verdict = Verdict::unavailable,
                                    .detail = "",
                                    .outage = outage,
                                    .lagging = lagging},
                                   index_of_n2);
    EXPECT_EQ(results.title, title);
    EXPECT_EQ(results.outage.has_value(), !title.empty()) << title;
    EXPECT_EQ(results.fingerprint, "steps/await/links");
  }
}

TEST(FailureTitle, DoesNotCallAWrongValueALag) {
  for (const bool has_other_value : {false, true}) {
    const checker::Event behind =
        checker::at(9, to_event(MemberProgress{"n2", MemberProgress::State::behind, "", has_other_value}));
    Results results;
    results.verdict = Verdict::unavailable;
    results.findings = {sample_finding("convergence", Verdict::unavailable, "n2 did not converge")};
    results.fingerprint = "convergence/no-fault";
    complete_stored(results);
    RunStages stages;
    stages.observe(behind);
    add_failure_title(results,
                      digest_of({reports_index(1, "n1", "leader", 5), reports_index(1, "n2", "follower", 4), behind}),
                      stages);
    EXPECT_EQ(results.title.empty(), has_other_value);
  }
}

TEST(FailureTitle, NamesTheNodesOfAStaleReadIfTheHistoryHasThem) {
  for (const std::string writer : {"n1", ""}) {
    using enum checker::EventType;
    checker::Witness witness;
    witness.key = "x";
    witness.anomaly = checker::WitnessAnomaly::stale_read;
    witness.operations = {{.index = 1, .type = ok, .f = "write", .value = 2, .node = writer}};
    witness.call = {.index = 2, .type = invoke, .f = "read", .node = "n3"};
    witness.completion = {.index = 3, .type = ok, .f = "read", .value = 1, .node = "n2"};
    Results results;
    results.findings = {sample_finding("linearizable", Verdict::invalid, "stale read", {}, witness)};
    results.fingerprint = "linearizable/stale/links";
    complete_stored(results);
    add_failure_title(results, {}, {});
    EXPECT_EQ(results.title,
              writer.empty() ? "" : "stale read: n2 returned 1 for key x, after n1 had acknowledged the write of 2");
  }
}

TEST(ProgressHistory, StaysSmallButKeepsEveryPartOfALongRunAndItsEnd) {
  ProgressHistory progress;
  for (int second = 1; second <= 100'000; ++second) progress.observe(reports_index(second, "n1", "leader", second));
  EXPECT_LE(progress.nodes().at("n1").size(), 1024U);
  for (int second = 1000; second < 100'000; second += 1000)
    EXPECT_GT(progress.at("n1", seconds(second))->index, second - 1000) << second;
  EXPECT_EQ(progress.at("n1", seconds(99'900))->index, 99'900);
  EXPECT_EQ(progress.at("n1", seconds(0)), nullptr);
}

}  // namespace
}  // namespace ordeal::harness
