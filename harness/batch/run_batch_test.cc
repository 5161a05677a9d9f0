#include "harness/batch/run_batch.h"

#include <gmock/gmock.h>

#include "harness/batch/trial.h"
#include "harness/cluster/probes/probe_cache.h"
#include "harness/record/results/results_json.h"
#include "harness/record/testing/temporary_directory.h"
#include "harness/spec/script/script.h"

namespace ordeal::harness {
namespace {

namespace fs = std::filesystem;
using namespace std::chrono_literals;
using ::testing::ElementsAre;

// In place of ordeal, a shell executes the target file of each run as a script.
class RunBatch : public testing::Test {
 protected:
  RunBatch() {
    fs::permissions(options_.program, fs::perms::owner_all);
    Results results;
    results.load_ended = 4s;
    root_.write("valid", to_json(results));
    results.overloaded = 1s;
    root_.write("overloaded", to_json(results));
    results.verdict = checker::Verdict::invalid;
    root_.write("invalid", to_json(results));
  }

  RunSpec run(const std::string& script) {
    return {.test = {.target = {{}, script}}, .directory = root_.path() / std::to_string(runs_++)};
  }
  bool exists(const char* name) const { return fs::exists(root_.path() / name); }

  std::vector<std::string> reports_of(const std::vector<RunSpec>& runs) {
    std::vector<std::string> reports;
    const auto report = [&](const RunSpec& one, const RunOutcome& outcome) {
      reports.push_back(std::to_string(one.id) + " " +
                        (outcome.reason.empty() ? label_of(outcome.status) : outcome.reason));
    };
    run_in_order(runs, report, options_);
    return reports;
  }

  TemporaryDirectory root_;
  int runs_ = 0;
  BatchOptions options_{.jobs = 3, .program = root_.write("ordeal", R"sh(#!/bin/sh
cd "$(dirname "$0")"; run=$2
end() { cp "$1" "$run/results.json"; exit; }
await() { until [ -e "$1" ]; do sleep 0.01; done; }
. "$run/target.yaml"
)sh")};
};

TEST_F(RunBatch, RunsInParallelAndReportsInOrder) {
  EXPECT_THAT(
      reports_of(
          {run("await fourth; end valid"), run("end invalid"), run("end valid"),
           run(R"(: >fourth; echo '{"message":"why","is_crash":false}'; echo 'ordeal: error: no' >&2; exit 255)")}),
      ElementsAre("0 passed", "1 FAILED", "2 passed", "3 ordeal ended with exit status 255: why"));
  EXPECT_FALSE(exists("0.log"));
  EXPECT_TRUE(exists("3.log"));
}

TEST_F(RunBatch, KeepsAFixedNumberOfJobsAndOtherwiseRunsAloneOnHosts) {
  for (const int jobs : {3, 0}) {
    options_.jobs = jobs;
    std::size_t most = 0, left = 8;
    const auto next = [&](std::size_t running) -> std::optional<RunSpec> {
      most = std::max(most, running + 1);
      if (left == 0) return std::nullopt;
      --left;
      RunSpec spec = run("end overloaded");
      spec.limits.uses_hosts = true;
      return spec;
    };
    EXPECT_EQ(run_batch({.next = next, .finished = [](auto&, auto&) {}}, options_), BatchEnd::complete);
    EXPECT_EQ(most, jobs == 0 ? 1U : 3U);
  }
}

TEST_F(RunBatch, AnEarlyStopOfAListDoesNotFavorRunsThatEndSooner) {
  options_.jobs = 2;
  std::vector<RunStatus> seen;
  run_in_order(
      {run("await 2; end valid"), run("end invalid"), run("await never")},
      [&](auto&, auto& outcome) { seen.push_back(outcome.status); }, options_, [&] { return !seen.empty(); });
  EXPECT_THAT(seen, ElementsAre(RunStatus::passed));
}

TEST_F(RunBatch, KillsARunThatHangs) {
  RunSpec hanging = run("await never");
  hanging.limits.timeout = 0s;
  EXPECT_THAT(reports_of({hanging}), ElementsAre("0 ordeal hung and was killed"));
}

TEST_F(RunBatch, RepeatsAnOverloadedRunOfAListOnce) {
  EXPECT_THAT(reports_of({run("mkdir tried && end overloaded; end valid"), run("echo >>attempts; end overloaded")}),
              ElementsAre("0 passed", "1 the machine was overloaded"));
  EXPECT_EQ(content_of(root_.path() / "attempts"), "\n\n");
}

TEST_F(RunBatch, ReportsOnlyFailuresAmongInterruptedRunsAndStartsNoMore) {
  options_.jobs = 2;
  options_.interrupted = [&] { return exists("a") && exists("b"); };
  EXPECT_THAT(reports_of({run("trap 'end valid' TERM; : >a; await never"),
                          run("trap 'end invalid' TERM; : >b; await never"), run(": >c")}),
              ElementsAre("1 FAILED"));
  EXPECT_FALSE(exists("0") || exists("0.log") || exists("c"));
}

TEST_F(RunBatch, StopsAnEndlessBatchEvenIfItsRunsIgnoreTheSignal) {
  const Batch endless{.next = [&](std::size_t) { return run("trap '' TERM; : >a; await never"); },
                      .finished = [](auto&, auto& outcome) { ADD_FAILURE() << outcome.reason; },
                      .should_stop = [&] { return exists("a"); }};
  EXPECT_EQ(run_batch(endless, options_), BatchEnd::stopped);
}

TEST_F(RunBatch, CreatesTheDirectoryOfASeriesAndSharesAProbeCacheThatEndsWithTheBatch) {
  reports_of(
      {{.test = run(R"sh([ -d "$ORDEAL_PROBE_CACHE" ] && ln -s "$ORDEAL_PROBE_CACHE" cache && end valid)sh").test,
        .series = root_.path() / "store/name"}});
  EXPECT_TRUE(exists("store/name/latest/results.json"));
  EXPECT_FALSE(exists("cache"));
}

TEST_F(RunBatch, RepeatsAFailedStartAloneUnlessItWasAlone) {
  const std::string no_cluster = "echo a >>order; : >a; : >$run/history.jsonl; exit 255";
  EXPECT_EQ(reports_of({run(no_cluster), run("await a; echo b >>order; end valid")}).size(), 2U);
  EXPECT_EQ(content_of(root_.path() / "order"), "a\nb\na\n");
  reports_of({run(no_cluster)});
  EXPECT_EQ(content_of(root_.path() / "order"), "a\nb\na\na\n");
}

TEST_F(RunBatch, RepeatsAFailedStartOnceWithoutWaitingForALongRun) {
  RunSpec long_run = run("await repeated; end valid");
  long_run.limits.is_long = true;
  EXPECT_THAT(reports_of({long_run, run("mkdir tried || : >repeated; : >$run/history.jsonl; exit 255")}),
              ElementsAre("0 passed", testing::HasSubstr("exit status 255")));
}

TEST_F(RunBatch, KillsARunThatIgnoresAnInterruptionAndLeavesNoEmptySeries) {
  options_.interrupted = [&] { return exists("a"); };
  options_.interruption_grace = 0s;
  reports_of({{.test = run("trap '' TERM; : >a; await never").test, .series = root_.path() / "store/name"}});
  EXPECT_TRUE(fs::is_empty(root_.path() / "store"));
}

TEST_F(RunBatch, ReportsARejectedTestWithoutStartingItAndContinues) {
  RunSpec rejected = run(": >started");
  rejected.rejection = "plan.yaml: too few nodes";
  EXPECT_THAT(reports_of({rejected, run("end valid")}), ElementsAre("0 plan.yaml: too few nodes", "1 passed"));
  EXPECT_FALSE(exists("started"));
}

TEST_F(RunBatch, ATrialCountsOnlyTheFailureInQuestion) {
  Results failure;
  failure.verdict = checker::Verdict::invalid;
  for (const char* check : {"set", "linearizable"}) {
    failure.findings = {{check, checker::Verdict::invalid}};
    failure.fingerprint = std::string(check) + "/lost/nodes";
    root_.write(check, to_json(failure));
  }
  complete_stored(failure);
  const std::vector<std::string> scripts{"end linearizable", "end valid", "end set", "exit 255", "end linearizable"};
  const auto vary = [&](const harness::Test&, std::uint64_t number) { return run(scripts.at(number - 1)).test; };
  const TrialOptions options{.batch = options_, .directory = root_.path() / "trial", .times = 5, .vary = vary};
  const Tally tally = trial({}, failure, options);
  EXPECT_EQ(tally.rate, (Rate{2, 3}));
  EXPECT_EQ(tally.among_conclusive(), (Rate{2, 4}));
  EXPECT_EQ(tally.harness_failures, 1);
  EXPECT_TRUE(exists("trial/1") && !exists("trial/2"));
  EXPECT_EQ(trial({}, std::nullopt, options).rate, (Rate{3, 4}));
}

TEST(RunLimits, CoverTheTimesAndHostsOfAScript) {
  script::Script slow;
  slow.settings.hosts.emplace_back();
  slow.steps = {{script::Await{script::Elapsed{1h}}},
                {script::Await{.what = script::Leader{}, .within = 2h}},
                {script::Inject{.fault = {}, .at = 4h, .duration = 8h}}};
  const RunLimits limits = limits_of({.script = slow, .policy = {.is_schedule = false}});
  EXPECT_EQ(std::chrono::floor<std::chrono::hours>(limits.timeout), 15h);
  EXPECT_TRUE(limits.uses_hosts);
}

TEST(ProbeCache, KeepsASuccessUntilItsFileChanges) {
  const TemporaryDirectory root;
  const fs::path binary = root.write("binary", "old");
  const auto probe = [&](const char* name, const char* result) {
    return cached_probe(name, binary, [&] { return result; });
  };
  EXPECT_EQ(probe("hash", "without a cache"), "without a cache");
  const ProbeCache cache;
  EXPECT_EQ(probe("hash", ""), "");
  EXPECT_EQ(probe("hash", "first"), "first");
  {
    const ProbeCache nested;
  }
  EXPECT_EQ(probe("hash", "second"), "first");
  EXPECT_EQ(probe("version", "1.0"), "1.0");
  root.write("binary", "rebuilt");
  EXPECT_EQ(probe("hash", "third"), "third");
}

}  // namespace
}  // namespace ordeal::harness
