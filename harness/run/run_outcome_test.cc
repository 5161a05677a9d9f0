#include "harness/run/run_outcome.h"

#include <gtest/gtest.h>
#include <signal.h>
#include <sys/wait.h>

#include "harness/record/results/results_json.h"
#include "harness/record/testing/temporary_directory.h"

namespace ordeal::harness {
namespace {

TEST(ChildRun, IsAHarnessFailureByNameWhateverResultsItLeft) {
  const Failure crash{"ordeal crashed: signal 11 (SIGSEGV)", true};
  const struct {
    int wait_status;
    Failure failure;
    bool has_results;
    RunStatus status;
    const char* why;
  } table[] = {
      {W_EXITCODE(0, 0), {}, true, RunStatus::passed, ""},
      {W_EXITCODE(0, SIGSEGV), {}, true, RunStatus::harness_failure, "ordeal ended with SIGSEGV"},
      {W_EXITCODE(0, SIGKILL), {}, false, RunStatus::harness_failure, "ordeal ended with SIGKILL"},
      {W_EXITCODE(128 + SIGABRT, 0), {}, false, RunStatus::harness_failure, "ordeal ended with SIGABRT"},
      {W_EXITCODE(255, 0), crash, true, RunStatus::harness_failure, "ordeal crashed: signal 11 (SIGSEGV)"},
      {W_EXITCODE(0, 0), crash, true, RunStatus::harness_failure, "ordeal crashed: signal 11 (SIGSEGV)"},
      {W_EXITCODE(255, 0),
       {"n1 is not ready\n  raftd: a.cc:1: f(): Assertion `x' failed.\n"},
       false,
       RunStatus::harness_failure,
       "ordeal ended with exit status 255: n1 is not ready"},
      {W_EXITCODE(0, 0), {}, false, RunStatus::harness_failure, "ordeal ended with exit status 0"},
      {W_EXITCODE(2, 0), {}, false, RunStatus::inconclusive, "not supported by the target"},
      {W_EXITCODE(0, SIGTERM), {}, false, RunStatus::inconclusive, "ordeal ended with SIGTERM"},
  };
  Results valid;
  valid.verdict = checker::Verdict::valid;
  for (const auto& [wait_status, failure, has_results, status, why] : table) {
    const TemporaryDirectory folder;
    if (has_results) folder.write("results.json", to_json(valid));
    const RunOutcome run = classify_run(folder.path(), wait_status, failure);
    EXPECT_EQ(run.status, status) << why;
    EXPECT_EQ(run.reason, why);
  }
}

TEST(RunOutcome, OverloadDiscountsAValidRunButNeverAFailure) {
  using checker::Verdict;
  const struct {
    Verdict verdict;
    int overloaded_s;
    RunStatus status;
  } table[] = {{Verdict::valid, 1, RunStatus::passed},
               {Verdict::valid, 2, RunStatus::inconclusive},
               {Verdict::invalid, 8, RunStatus::failed},
               {Verdict::unavailable, 0, RunStatus::failed},
               {Verdict::not_exercised, 0, RunStatus::inconclusive}};
  for (const auto& row : table) {
    Results results;
    results.verdict = row.verdict;
    results.load_ended = std::chrono::seconds(8);
    results.overloaded = std::chrono::seconds(row.overloaded_s);
    EXPECT_EQ(classify_run(results).status, row.status) << row.overloaded_s;
  }
}

TEST(ReasonForAFailure, NamesTheCheckOnce) {
  Results results;
  checker::Finding& finding = results.findings.emplace_back();
  results.verdict = finding.verdict = checker::Verdict::invalid;
  finding.check = "linearizable";
  finding.summary = "not linearizable: key 1";
  EXPECT_EQ(classify_run(results).reason, "not linearizable: key 1");
  finding.summary = "stale read";
  EXPECT_EQ(classify_run(results).reason, "linearizable: stale read");
}

}  // namespace
}  // namespace ordeal::harness
