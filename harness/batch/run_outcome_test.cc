#include "harness/batch/run_outcome.h"

#include <gtest/gtest.h>
#include <signal.h>
#include <sys/wait.h>

#include "harness/cluster/testing/temporary_folder.h"
#include "harness/report/model/results_json.h"

namespace ordeal::harness {
namespace {

TEST(ChildRun, IsAHarnessFailureByNameWhateverResultsItLeft) {
  constexpr const char* assertion = "ordeal: /src/recorder.cc:77: void check(int) const: Assertion `ok' failed.\n";
  const std::string crash = "ordeal: error: ordeal crashed: signal 11 (SIGSEGV)\n";
  const struct {
    int wait_status;
    std::string output;
    bool has_results;
    RunStatus status;
    const char* why;
  } table[] = {
      {W_EXITCODE(0, 0), "", true, RunStatus::passed, ""},
      {W_EXITCODE(0, SIGSEGV), "progress\n", true, RunStatus::harness_failure, "ordeal ended with SIGSEGV"},
      {W_EXITCODE(0, SIGKILL), "", false, RunStatus::harness_failure, "ordeal ended with SIGKILL"},
      {W_EXITCODE(128 + SIGABRT, 0), assertion, false, RunStatus::harness_failure,
       "ordeal ended with SIGABRT: recorder.cc:77: Assertion `ok' failed."},
      {W_EXITCODE(255, 0), crash + "ordeal: error: another one\n", true, RunStatus::harness_failure,
       "ordeal crashed: signal 11 (SIGSEGV)"},
      {W_EXITCODE(0, 0), crash, true, RunStatus::harness_failure, "ordeal crashed: signal 11 (SIGSEGV)"},
      {W_EXITCODE(0, SIGABRT), "terminate called after throwing an instance of 'E'\n  what():  boom\n", false,
       RunStatus::harness_failure,
       "ordeal ended with SIGABRT: terminate called after throwing an instance of 'E' what():  boom"},
      {W_EXITCODE(255, 0), "ordeal: error: n1 is not ready\n  raftd: a.cc:1: f(): Assertion `x' failed.\n", false,
       RunStatus::harness_failure, "ordeal ended with exit status 255: n1 is not ready"},
      {W_EXITCODE(0, 0), "", false, RunStatus::harness_failure, "ordeal ended with exit status 0"},
      {W_EXITCODE(2, 0), "1 skipped\n", false, RunStatus::silent, "ordeal ended with exit status 2: 1 skipped"},
      {W_EXITCODE(0, SIGTERM), "", false, RunStatus::silent, "ordeal ended with SIGTERM"},
  };
  Results valid;
  valid.verdict = checker::Verdict::valid;
  for (const auto& [wait_status, output, has_results, status, why] : table) {
    const TemporaryFolder folder;
    folder.write("output", output);
    if (has_results) folder.write("results.json", to_json(valid));
    const PlayedRun run = read_played_run(folder.path(), wait_status, folder.path() / "output");
    EXPECT_EQ(run.outcome, status) << why;
    EXPECT_EQ(run.why, why);
  }
}

TEST(ReasonForAFailure, NamesTheCheckOnce) {
  Results results;
  checker::Finding& finding = results.findings.emplace_back();
  results.verdict = finding.verdict = checker::Verdict::invalid;
  finding.check = "linearizable";
  finding.summary = "not linearizable: key 1";
  EXPECT_EQ(why_not_passed(results), "not linearizable: key 1");
  finding.summary = "stale read";
  EXPECT_EQ(why_not_passed(results), "linearizable: stale read");
}

}  // namespace
}  // namespace ordeal::harness
