#include "harness/verdict/check_run.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <stdexcept>

#include "checker/status/leader_claim.h"
#include "harness/cluster/probes/reported_status.h"
#include "harness/record/events/fault_event.h"
#include "harness/record/events/recorder.h"
#include "harness/record/events/run_events.h"
#include "harness/record/testing/small_plan.h"
#include "harness/record/testing/temporary_directory.h"
#include "harness/report/testing/sample_runs.h"
#include "harness/verdict/diagnosis/find_suspects.h"
#include "harness/verdict/run_coverage.h"

namespace ordeal::harness {
namespace {

using namespace std::chrono_literals;
using checker::Verdict;

TEST(Agreement, IsMissingWhenTheJudgementDoesNotConfirmWhatWasSeenOnline) {
  const auto finding = [](const char* check, Verdict verdict) {
    return checker::Finding{.check = check, .verdict = verdict, .summary = "", .details = {}, .witness = {}};
  };
  const SeenViolation seen{.time = 3s, .check = "set", .summary = "element 7 is lost", .ended_load = true};
  SeenViolation wordless = seen;  // from a run folder that was written before the check was named
  wordless.check.clear();
  struct Case {
    std::string about;
    std::optional<SeenViolation> seen;
    std::vector<checker::Finding> judged;
    bool agree;
  };
  const Case cases[] = {
      {"nothing was seen", {}, {finding("set", Verdict::invalid)}, true},
      {"confirmed", seen, {finding("status", Verdict::valid), finding("set", Verdict::invalid)}, true},
      {"judged valid", seen, {finding("set", Verdict::valid)}, false},
      {"judged unknown", seen, {finding("set", Verdict::unknown)}, false},
      {"another check is violated", seen, {finding("set", Verdict::valid), finding("status", Verdict::invalid)}, false},
      {"not judged", seen, {}, false},
      {"nobody knows what was seen", wordless, {finding("set", Verdict::valid)}, true},
  };
  for (const Case& c : cases) {
    SCOPED_TRACE(c.about);
    RunEvidence evidence{.obligations = c.judged};
    for (const checker::Finding& one : c.judged) {
      if (one.verdict == Verdict::invalid) evidence.violations.push_back({.check = one.check});
    }
    EXPECT_EQ(!check_agreement(c.seen, evidence), c.agree);
  }
}

// A run folder whose history the test writes.
struct WrittenRun {
  void operation(const std::string& key, const std::string& f, const checker::Value& asked,
                 const checker::Value& answer, checker::Process process = 1) {
    recorder.record({.process = process, .type = checker::EventType::invoke, .f = f, .key = key, .value = asked});
    recorder.record({.process = process, .type = checker::EventType::ok, .f = f, .key = key, .value = answer});
  }
  void end() { recorder.record(stage_event(stage::ended)); }
  Results judged(const Plan& plan = plan_of_three(), const Target& target = {}) const {
    return check_run({.plan = plan, .target = target, .folder = folder}).results;
  }

  const TemporaryDirectory temporary;
  const RunDirectory folder{temporary.path()};
  Recorder recorder{folder.history()};
};

checker::Finding finding_of(const Results& results, const std::string& check) {
  return *std::ranges::find(results.findings, check, &checker::Finding::check);
}

TEST(Agreement, IsRequiredUnlessTheViolationIsPermittedOrAnEarlierVersionRecordedAStatusAlarm) {
  struct Case {
    const char* seen_by;
    int read;
    bool wiped, is_our_bug;
    Verdict verdict;
  };
  const checker::Event wipe =
      fault_event({.id = 1, .at = 1s, .lasting = 1s, .fault = nemesis::CorruptFile{}}, "injected", {.nodes = {"n2"}},
                  {.effect = true, .counts = {{"folders_wiped", 1}}, .note = "n2: emptied"});
  const Case cases[] = {{"linearizable", 2, false, false, Verdict::invalid},
                        {"linearizable", 1, false, true, Verdict::unknown},
                        {"linearizable", 2, true, false, Verdict::unknown},
                        {"status", 1, false, false, Verdict::unknown}};
  for (const Case& c : cases) {
    SCOPED_TRACE(&c - cases);
    WrittenRun run;
    if (c.wiped) run.recorder.record(wipe);
    run.operation("0", "write", 1, 1);
    run.operation("0", "read", {}, c.read);
    run.recorder.record(violation_event({.time = 3s, .check = c.seen_by, .summary = "seen", .ended_load = true}));
    run.end();
    const CheckedRun judgement = check_run({.plan = plan_of_three(), .target = {}, .folder = run.folder});
    EXPECT_EQ(judgement.results.verdict, c.verdict);
    if (c.is_our_bug) {
      EXPECT_THROW(require_agreement(judgement, run.folder), std::runtime_error);
    } else {
      EXPECT_NO_THROW(require_agreement(judgement, run.folder));
    }
  }
}

TEST(AnOutage, ProvesNothingIfTheAdapterFellBehind) {
  for (const auto& [error, verdict] :
       {std::pair("timeout", Verdict::unavailable), {"adapter-busy", Verdict::not_exercised}}) {
    WrittenRun run;
    run.recorder.record(stage_event(stage::load_began));
    for (int value = 0; value < 10; ++value) {
      run.recorder.record({.type = checker::EventType::invoke, .f = "write", .key = "x", .value = value});
      run.recorder.record({.type = checker::EventType::fail, .f = "write", .key = "x", .value = value, .error = error});
    }
    run.recorder.record(stage_event(stage::load_ended));
    run.end();
    Plan plan = plan_of_three();
    plan.checks = {"availability"};
    plan.availability_within = 1ns;
    EXPECT_EQ(finding_of(run.judged(plan), "availability").verdict, verdict) << error;
  }
}

TEST(SuspectsOfAnOutage, ExcludeWhatHappenedAfterItBegan) {
  WrittenRun run;
  run.end();
  Results results;
  results.verdict = Verdict::unavailable;
  results.fingerprint = "availability/no-fault";
  complete_stored(results);
  results.load_ended = 30s;
  results.findings = {{.check = "availability", .verdict = results.verdict, .summary = "from 10.000 s to 30.000 s"}};
  checker::History history;
  for (const auto& [time, node] : {std::pair(9s, "n1"), std::pair(20s, "n2")}) {
    history.push_back(fault_event({.id = history.size() + 1, .at = time, .lasting = 1s, .fault = nemesis::Pause{}},
                                  "injected", {.nodes = {node}}, {.effect = true}));
    history.back().time = time;
  }
  diagnose(results, digest_of(history), run.folder, Plan());
  EXPECT_THAT(results.suspects, testing::AllOf(testing::Contains(testing::HasSubstr("n1")),
                                               testing::Each(testing::Not(testing::HasSubstr("n2")))));
}

TEST(Judge, ChecksTheBackgroundLoadOfAScenario) {
  struct Case {
    checker::List read;  // after adding 1
    Verdict verdict;
  };
  const Case cases[] = {{checker::List{1}, Verdict::valid}, {checker::List(), Verdict::invalid}};
  for (const Case& c : cases) {
    SCOPED_TRACE(&c - cases);
    WrittenRun run;
    run.recorder.record(stage_event(stage::load_began));
    run.recorder.record(step_event(ExecutedStep()));
    run.operation("0", "add", 1, 1);
    run.operation("0", "read", {}, c.read);
    run.recorder.record(stage_event(stage::load_ended));
    run.end();
    Plan plan;
    plan.clients = 5;
    plan.checks = {"set"};
    EXPECT_EQ(run.judged(plan).verdict, c.verdict);
  }
}

TEST(Judge, ChecksTheRegistersOfStepsBesideAnyWorkloadEvenIfItDidNothing) {
  for (const int read : {1, 2}) {
    WrittenRun run;
    run.recorder.record(step_event(ExecutedStep()));
    for (const int value : {1, 2}) run.operation("scenario-register.x", "write", value, value);
    run.operation("scenario-register.x", "read", {}, read, 2);
    run.end();
    Plan plan;
    for (const char* check : {"linearizable", "counter", "set", "bank", "txn", "list-append", "lock", "watch"}) {
      plan.checks = {check};
      const Results results = run.judged(plan);
      EXPECT_EQ(results.verdict, read == 2 ? Verdict::valid : Verdict::invalid) << check;
      EXPECT_EQ(finding_of(results, "linearizable").witness.has_value(), read == 1) << check;
    }
    Target weaker;
    weaker.promises[""] = {"sequential"};
    EXPECT_EQ(run.judged(plan, weaker).verdict, Verdict::valid);
  }
}

TEST(Judge, KnowsTheTotalOfABankBeforeTheFirstRead) {
  for (const int balance : {130, 70}) {
    WrittenRun run;
    run.operation("", "read", {}, checker::Map{{"0", 70}, {"1", balance}});
    Plan plan;
    plan.checks = {"bank"};
    EXPECT_EQ(finding_of(run.judged(plan), "bank").verdict, balance == 130 ? Verdict::valid : Verdict::invalid);
  }
}

// Its history has an operation that the register model does not know.
class BrokenHistory : public testing::Test, protected WrittenRun {
 protected:
  BrokenHistory() {
    recorder.record(status_event("n1", 0, {{"role", "leader"}, {"term", 4}}));
    recorder.record(status_event("n2", 0, {{"role", "leader"}, {"term", 4}}));
    operation("0", "multiply", {}, {});
    end();
    target_.status_path = "/status";
  }

  Target target_;
};

TEST_F(BrokenHistory, CostsTheCheckThatThrowsItsVerdictAndNoOther) {
  const Results results = judged(plan_of_three(), target_);
  EXPECT_EQ(finding_of(results, "linearizable").verdict, Verdict::unknown);
  EXPECT_NE(finding_of(results, "linearizable").summary.find("the check itself failed: "), std::string::npos);
  EXPECT_EQ(finding_of(results, "status").verdict, Verdict::invalid);
  EXPECT_EQ(results.verdict, Verdict::invalid);
}

TEST_F(BrokenHistory, IsAFailureOfOrdealByTheNameOfTheCheck) {
  const CheckedRun judgement = check_run({.plan = plan_of_three(), .target = target_, .folder = folder});
  EXPECT_THAT(
      [&] { require_agreement(judgement, folder); },
      ::testing::ThrowsMessage<std::runtime_error>(testing::StartsWith("linearizable: the check itself failed: ")));
}

// Two of three keys lose what was written to them.
TEST(Judge, TellsOfEveryKeyThatFails) {
  WrittenRun run;
  for (const char* key : {"a", "b", "c"}) run.operation(key, "write", 1, 1);
  run.operation("a", "read", 1, 1);
  run.operation("c", "read", {}, {});
  run.operation("b", "read", {}, {});
  run.end();
  const Results results = run.judged();
  EXPECT_EQ(finding_of(results, "linearizable").witness->key, "c");
  ASSERT_EQ(results.other_keys.size(), 1U);
  EXPECT_EQ(results.other_keys[0].witness->key, "b");
  EXPECT_EQ(results.other_keys[0].witness->completion.index, 11U);
  EXPECT_EQ(results.folder, std::filesystem::canonical(run.temporary.path()).string());
}

// In each of two sets an acknowledged element is missing, and each of two counters is one too high.
TEST(Judge, TellsOfEveryKeyThatFailsAlsoWhereNoOrderIsSearched) {
  struct Case {
    const char *check, *change, *says;
    checker::Value wrong, right;
  };
  const Case cases[] = {{"set", "add", "lost write", checker::List(), checker::List{1}},
                        {"counter", "increment", "applied twice", 2, 1}};
  for (const Case& c : cases) {
    SCOPED_TRACE(c.check);
    WrittenRun run;
    for (const char* key : {"a", "b", "c"}) run.operation(key, c.change, 1, 1);
    run.operation("c", "read", {}, c.wrong);
    run.operation("a", "read", {}, c.right);
    run.operation("b", "read", {}, c.wrong);
    run.end();
    Plan plan = plan_of_three();
    plan.checks = {c.check};
    const Results results = run.judged(plan);
    EXPECT_EQ(results.findings.front().witness->key, "c");
    ASSERT_EQ(results.other_keys.size(), 1U);
    EXPECT_EQ(results.other_keys[0].witness->key, "b");
    EXPECT_EQ(results.other_keys[0].witness->completion.index, 11U);
    EXPECT_TRUE(results.other_keys[0].summary.find(c.says) != std::string::npos) << results.other_keys[0].summary;
  }
}

// One stale read, judged by different promises.
TEST(Promises, MakeADocumentedStaleReadValidAndStillTellIt) {
  WrittenRun run;
  run.operation("0", "write", 1, 1);
  run.operation("0", "write", 2, 2);
  run.operation("0", "read", 1, 1, /*process=*/2);
  run.end();
  const auto judged = [&](const PromisesByRead& promises, const std::string& check) {
    Target target;
    target.promises = promises;
    return finding_of(run.judged(plan_of_three(), target), check);
  };
  EXPECT_EQ(judged({}, "linearizable").verdict, Verdict::invalid);
  const checker::Finding late = judged({{"", {"sequential"}}}, "sequential");
  EXPECT_EQ(late.verdict, Verdict::valid);
  EXPECT_EQ(
      late.summary,
      "sequential holds: 3 operations on 1 key; stale read, not linearizable: key 0, process 2's read of 1 (event 5) "
      "cannot be linearized");
  EXPECT_EQ(judged({{"", {"read-your-writes", "monotonic-reads"}}}, "promises").verdict, Verdict::valid);
}

TEST(Promises, MakeWriteSkewValidWhereOnlySnapshotsArePromised) {
  using checker::List;
  WrittenRun run;
  for (const auto type : {checker::EventType::invoke, checker::EventType::ok}) {
    const auto reads_and_writes = [&](checker::Process process, const char* read, const char* written) {
      const List accesses{List{"r", read, checker::Nil{}}, List{"w", written, 1}};
      run.recorder.record({.process = process, .type = type, .f = "txn", .value = accesses});
    };
    reads_and_writes(1, "x", "y");
    reads_and_writes(2, "y", "x");
  }
  run.end();
  const auto judged = [&](const std::vector<std::string>& promises) {
    Plan plan = plan_of_three();
    plan.workload = workloads::TxnSpec{};
    plan.checks = {"txn"};
    plan.promises = promises;
    return finding_of(run.judged(plan), "txn").verdict;
  };
  EXPECT_EQ(judged({}), Verdict::invalid);
  EXPECT_EQ(judged({"serializable"}), Verdict::invalid);
  EXPECT_EQ(judged({"snapshot-isolation"}), Verdict::valid);
}

TEST(RunCoverage, CannotTellWhetherTestCommandsWithoutAHistoryWroteDuringAnElection) {
  WrittenRun run;
  run.recorder.record(stage_event(stage::load_began));
  run.recorder.record(checker::leader_event({.node = "n1", .leads = true, .term = 2}));
  run.recorder.record(stage_event(stage::load_ended));
  run.end();
  Target target;
  EXPECT_TRUE(run.judged(plan_of_three(), target).coverage.situations.front().visible);
  target.test.emplace();
  const CoveragePoint election = run.judged(plan_of_three(), target).coverage.situations.front();
  EXPECT_FALSE(election.visible);
  EXPECT_EQ(election.why_never, "the test commands wrote no history");
}

// n1 and n2 take the leadership from each other although nothing is wrong with either.
class UnsteadyRun : public testing::Test, protected WrittenRun {
 protected:
  UnsteadyRun() {
    recorder.record(stage_event(stage::load_began));
    recorder.record({.process = 1, .type = checker::EventType::invoke, .f = "write", .key = "0", .value = 1});
    for (int term = 1; term < 6; ++term) {
      const std::string leader = term % 2 == 0 ? "n1" : "n2", other = term % 2 == 0 ? "n2" : "n1";
      recorder.record(checker::leader_event({.node = other}));
      recorder.record(checker::leader_event({.node = leader, .leads = true, .term = term}));
    }
    recorder.record(stage_event(stage::load_ended));
    end();
  }
};

TEST_F(UnsteadyRun, SaysHowThoroughItWasAndWhatItNeverReached) {
  const RunCoverage coverage = judged().coverage;
  const auto row = [&](const std::string& name) {
    return *std::ranges::find(coverage.situations, name, &CoveragePoint::name);
  };
  EXPECT_EQ(row("election-under-load").times, 2U) << "of each node: all came within a second";
  EXPECT_EQ(row("election-under-load").under, (std::map<std::string, std::uint64_t>{{"no fault", 2}}));
  EXPECT_EQ(row("election-under-load").why_never, "");
  EXPECT_EQ(row("caught-up-by-log").why_never, "the target file does not define `status`");
  EXPECT_FALSE(row("caught-up-by-log").visible);
  EXPECT_EQ(row("members-changed-under-load").why_never, "the plan needs one of these faults: membership");
  EXPECT_TRUE(row("leader-struck").why_never.starts_with("not reached in "));
}

TEST(RunCoverage, CountsTheSnapshotInstallationsThatNodesLoggedIfTheTargetDeclaresTheLine) {
  Target target;
  target.activities[snapshot_install_activity] = {"installed"};
  const auto rows = [&](const std::string& log, std::uint64_t inferred) {
    const TemporaryDirectory run;
    run.write("nodes/n1/stderr.log", log);
    RunCoverage coverage{.situations = {{.name = "caught-up-by-log", .meaning = "", .why_never = "not reached"},
                                        {.name = "caught-up-by-snapshot", .meaning = "", .times = inferred}}};
    add_activity_coverage(target, run.path(), coverage);
    std::vector<std::uint64_t> times;
    for (const CoveragePoint& point : coverage.situations) {
      times.push_back(point.times);
      EXPECT_EQ(point.why_never.empty(), point.times > 0) << point.name;
    }
    return times;
  };
  EXPECT_THAT(rows("saved\n", 3), testing::ElementsAre(3, 0, 0));
  EXPECT_THAT(rows("installed\ninstalled\n", 0), testing::ElementsAre(0, 2, 2));
}

TEST(Calibration, IsNotDescribedAsARunThatWasKilledBeforeItDidAnything) {
  WrittenRun run;
  run.operation("0", "write", 1, 1);
  Plan plan = plan_of_three();
  plan.name = "calibration";
  const Results results = run.judged(plan);
  EXPECT_EQ(results.verdict, Verdict::unknown);
  EXPECT_THAT(finding_of(results, "complete").summary, testing::HasSubstr("calibration"));
  for (const checker::Finding& finding : results.findings)
    EXPECT_THAT(finding.summary, testing::Not(testing::ContainsRegex("killed|0 operations|fewer than|version of")));
}

}  // namespace
}  // namespace ordeal::harness
