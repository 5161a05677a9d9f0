#include "harness/verdict/stage_findings.h"

#include <gtest/gtest.h>

#include "harness/record/events/fault_event.h"
#include "harness/record/events/run_events.h"
#include "harness/record/testing/small_plan.h"

#include "harness/verdict/excuses.h"
#include "harness/verdict/testing/decided.h"

namespace ordeal::harness {
namespace {

using namespace std::chrono_literals;
using checker::Verdict;

RunStages stages_of(const checker::History& history) {
  RunStages stages;
  for (const checker::Event& event : history) stages.observe(event);
  return stages;
}

checker::Event recovered(const std::string& node, std::optional<std::chrono::nanoseconds> after) {
  return recovery_event({.node = node, .after = after, .attempts = 2, .last_error = "refused"});
}

TEST(Liveness, NeedsEveryNodeToServeAgain) {
  struct Case {
    std::string about;
    checker::History history;
    Verdict verdict;
  };
  const Case cases[] = {
      {"all came back", {recovered("n1", 1s), recovered("n2", 2s), stage_event(stage::ended)}, Verdict::valid},
      {"one did not", {recovered("n1", 1s), recovered("n2", {}), stage_event(stage::ended)}, Verdict::unavailable},
      {"the harness was killed before", {stage_event(stage::load_began)}, Verdict::unknown},
      {"one did not, and then the harness was killed", {recovered("n2", {})}, Verdict::unavailable},
      {"an empty history", {}, Verdict::unknown},
  };
  for (const Case& c : cases) {
    SCOPED_TRACE(c.about);
    EXPECT_EQ(check_liveness(plan_of_three(), stages_of(c.history)).verdict, c.verdict);
  }
}

TEST(Liveness, NamesTheNodeAndWhatItAnswered) {
  const checker::Finding finding =
      check_liveness(plan_of_three(), stages_of({recovered("n2", {}), stage_event(stage::ended)}));
  EXPECT_EQ(finding.summary,
            "n2 served no linearizable read within 20 s after all faults were healed; last error: refused");
}

TEST(StoredSteps, GetTheKindOfTheirFailureFromTheirText) {
  using enum StepFailure;
  for (const auto& [text, verdict, anomaly, failure] :
       {std::tuple{"await: {leader: L, within: 9s}", "unavailable", "", no_writes},
        {"await: {same-members: [L, F]}", "invalid", "", members_differ},
        {"same-state: [L, F]", "invalid", "", states_differ},
        {"assert: L.term == 2", "invalid", "", false_assertion},
        {"restore: latest", "invalid", "restore-changes-state", restore_changes_state}}) {
    const checker::Map fields{{"text", text}, {"result", "failed"}, {"verdict", verdict}, {"anomaly", anomaly}};
    EXPECT_EQ(step_of(harness_event("step", fields)).value().failure, failure) << text;
  }
}

TEST(Liveness, IsUnknownIfASignalMayHaveLeftARemovalUndecided) {
  for (const auto& [step, stage_name, verdict] :
       {std::tuple{"member: {remove: F, at: L, expect: any}", stage::interrupted, Verdict::unknown},
        {"member: {remove: F, at: L, expect: any}", stage::ended, Verdict::unavailable},
        {"kill: F", stage::interrupted, Verdict::unavailable}}) {
    RunStages stages = stages_of({stage_event(stage_name), recovered("n2", {}), stage_event(stage::ended)});
    stages.observe(
        harness_event("step", {{"text", step}, {"result", "passed"}, {"verdict", "valid"}}));  // as 0.5.0 stored it
    EXPECT_EQ(check_liveness(plan_of_three(), stages).verdict, verdict) << step << ", " << stage_name;
  }
}

TEST(Liveness, DoesNotClaimToHaveWaitedForANodeThatHadEnded) {
  const checker::Event gone = recovery_event({.node = "n2", .after = {}, .last_error = "refused", .ended = true});
  const checker::Finding finding = check_liveness(plan_of_three(), stages_of({gone, stage_event(stage::ended)}));
  EXPECT_EQ(finding.verdict, Verdict::unavailable);
  EXPECT_EQ(finding.summary, "n2 served no linearizable read after all faults were healed: its process had exited");
}

TEST(Liveness, IsNotJudgedWhereAViolationEndedTheRun) {
  const checker::Event seen = violation_event({.check = "set", .summary = "7 is lost", .ended_load = true});
  const checker::Finding finding = check_liveness(
      plan_of_three(), stages_of({seen, recovered("n1", 1s), recovered("n3", 1s), stage_event("ended")}));
  EXPECT_EQ(finding.verdict, Verdict::valid);
  EXPECT_EQ(finding.summary, "a violation ended the run early");
}

TEST(Liveness, IsNotClaimedOfAllNodesWhereOnlyAMajorityWasAwaitedAfterAFailedStep) {
  const checker::Event failed = step_event({.text = "await", .result = StepResult::failed, .detail = ""});
  const checker::Finding finding = check_liveness(
      plan_of_three(), stages_of({failed, recovered("n1", 1s), recovered("n3", 1s), stage_event("ended")}));
  EXPECT_EQ(finding.summary, "a step failed");
}

checker::Finding after_excuses(const checker::Finding& failed, const RunStages& stages) {
  return decided({violation_in(failed)}, {.excuses = excuses_of(plan_of_three(), {}, stages)}).findings.at(0);
}

TEST(Liveness, IsNotMissedOnAMachineThatDidNotBearTheNodes) {
  const checker::Event strained = machine_event({.wait = 400ms, .late = 1ms});
  struct Case {
    std::string about;
    int before, after;  // seconds of overload before and after the end of the load
    Verdict verdict;
  };
  for (const Case& c : {Case{"never", 0, 0, Verdict::unavailable}, Case{"for a moment", 0, 1, Verdict::unavailable},
                        Case{"while recovery was waited for", 0, 5, Verdict::not_exercised},
                        Case{"only under load", 9, 0, Verdict::unavailable}}) {
    SCOPED_TRACE(c.about);
    checker::History history{stage_event(stage::load_began)};
    history.insert(history.end(), static_cast<std::size_t>(c.before), strained);
    history.push_back(stage_event(stage::load_ended));
    history.insert(history.end(), static_cast<std::size_t>(c.after), strained);
    history.insert(history.end(), {recovered("n2", {}), stage_event(stage::ended)});
    const checker::Finding finding =
        after_excuses(check_liveness(plan_of_three(), stages_of(history)), stages_of(history));
    EXPECT_EQ(finding.verdict, c.verdict);
    EXPECT_EQ(finding.summary.starts_with("inconclusive because the machine was overloaded"),
              c.verdict == Verdict::not_exercised);
  }
}

TEST(Overload, ExcusesAStalledWatchButNoWrongOne) {
  const std::tuple<int, Verdict, Verdict> cases[] = {{0, Verdict::unavailable, Verdict::unavailable},
                                                     {1, Verdict::unavailable, Verdict::unavailable},
                                                     {9, Verdict::unavailable, Verdict::not_exercised},
                                                     {9, Verdict::invalid, Verdict::invalid}};
  for (const auto& [overloaded_seconds, found, decided] : cases) {
    checker::History history{stage_event(stage::load_began)};
    history.insert(history.end(), static_cast<std::size_t>(overloaded_seconds), machine_event({.wait = 400ms}));
    history.emplace_back(stage_event(stage::load_ended)).time = 20s;
    EXPECT_EQ(after_excuses({"watch", found}, stages_of(history)).verdict, decided) << overloaded_seconds;
  }
}

checker::Event stage_at(std::string_view name, std::chrono::nanoseconds time) {
  checker::Event event = stage_event(name);
  event.time = time;
  return event;
}

TEST(Steps, BlameNoOutageOnTheTargetIfTheMachineWasOverloadedDuringThatStep) {
  checker::Event passed = step_event({1, "sleep", StepResult::passed, Verdict::valid, ""});
  checker::Event outage = step_event({2, "await", StepResult::failed, Verdict::unavailable, "no leader"});
  passed.time = 80s;
  outage.time = 100s;
  for (const auto& [position, verdict] : {std::pair(1, Verdict::unavailable), std::pair(2, Verdict::not_exercised)}) {
    checker::History history{stage_at(stage::load_began, 0s), passed, outage, stage_at(stage::load_ended, 100s)};
    history.insert(history.begin() + position, 6, machine_event({.wait = 400ms, .late = 1ms}));
    EXPECT_EQ(after_excuses(check_steps(stages_of(history)), stages_of(history)).verdict, verdict);
  }
}

TEST(Completeness, IsMissingOfWhatWasCutShort) {
  const checker::Event began = stage_at(stage::load_began, 1s), ended = stage_at(stage::load_ended, 61s);
  struct Case {
    checker::History history;
    std::string said;  // empty: the history is complete
  };
  const Case cases[] = {
      {{began, ended, stage_at(stage::ended, 62s)}, ""},
      {{began, stage_at(stage::interrupted, 13s), stage_at(stage::load_ended, 14s), stage_at(stage::ended, 15s)},
       "by a signal after 12.0 of 60.0 s of load"},
      {{began, ended, stage_at(stage::interrupted, 62s), stage_at(stage::ended, 63s)}, "by a signal after the load"},
      {{stage_at(stage::interrupted, 1s), stage_at(stage::ended, 2s)}, "by a signal before the load began"},
      {{began}, "ordeal was killed or crashed under load"},
      {{began, ended}, "ordeal was killed or crashed after the load"},
  };
  for (const Case& c : cases) {
    SCOPED_TRACE(c.said);
    const auto finding = check_completeness(plan_of_three(), stages_of(c.history));
    EXPECT_EQ(finding.has_value(), !c.said.empty());
    if (!finding) continue;
    EXPECT_EQ(finding->verdict, Verdict::unknown);
    EXPECT_NE(finding->summary.find(c.said), std::string::npos) << finding->summary;
  }
}

TEST(Exits, AreHeldAgainstTheTargetOnlyWhenNobodyCausedThem) {
  const NodeExit killed{.node = "n1", .time = 3s, .expected = true, .status = "signal 9", .last_lines = {}};
  const NodeExit crashed{
      .node = "n2", .time = 4s, .expected = false, .status = "signal 6", .last_lines = {"Assertion", "bye"}};
  EXPECT_EQ(decided(crashes_among({killed}, {})).verdict, Verdict::valid);
  const checker::Finding finding = decided(crashes_among({killed, crashed}, {})).findings.at(0);
  EXPECT_EQ(finding.verdict, Verdict::unavailable);
  EXPECT_EQ(finding.summary, "n2 exited unexpectedly after 4 s: signal 6: Assertion");
  EXPECT_EQ(finding.details.back(), "  | bye");
}

// Slurm and systemd send such a signal to the nodes, too.
TEST(Exits, ByTheSignalThatCutTheRunShortAreHeldAgainstNobody) {
  const struct {
    const char* status;
    std::chrono::seconds exited, interrupted;
    bool expected;
  } table[] = {
      {"exit status 0", 7s, 8s, true},  {"signal 15", 8s, 7s, true},      {"signal 11", 7s, 7s, false},
      {"exit status 1", 3s, 7s, false}, {"exit status 1", 7s, 0s, false},
  };
  for (const auto& [status, exited, interrupted, expected] : table) {
    checker::History history{
        exit_event({.node = "n1", .time = exited, .expected = false, .status = status, .last_lines = {}})};
    history[0].time = exited;
    if (interrupted > 0s) history.push_back(stage_at(stage::interrupted, interrupted));
    const RunStages stages = stages_of(history);
    EXPECT_EQ(stages.exits.at(0).expected, expected) << status;
    EXPECT_EQ(after_excuses({"set", Verdict::invalid}, stages).verdict, expected ? Verdict::unknown : Verdict::invalid);
  }
}

// The event of a fault that damaged files at one of `nodes` at least.
checker::Event damaged(nemesis::Nodes nodes, bool majority) {
  const nemesis::ScheduledFault fault{.id = 1, .at = 1s, .lasting = 1s, .fault = nemesis::CorruptFile{}};
  nemesis::Evidence evidence{.effect = true, .counts = {{"bits_flipped", 1}}, .note = "n2: a bit of wal flipped"};
  if (majority) evidence.counts.emplace_back("majority_damaged", 1);
  return fault_event(fault, "injected", {.nodes = std::move(nodes), .grudge = {}, .why_none = {}}, evidence);
}

TEST(Damage, ANodeThatRefusesToRunOnItNeedNotServe) {
  const checker::Event refuses =
      recovery_event({.node = "n2", .after = {}, .attempts = 0, .last_error = {}, .excused = "it refuses"});
  const RunStages stages = stages_of({damaged({"n2"}, false), recovered("n1", 1s), refuses, stage_event(stage::ended)});
  const checker::Finding finding = check_liveness(plan_of_three(), stages);
  EXPECT_EQ(finding.verdict, Verdict::valid);
  EXPECT_EQ(finding.summary, "a linearizable read succeeded through 1 node within 1 s of healing");
  EXPECT_EQ(finding.details, std::vector<std::string>{"n2 is exempt: it refuses"});
  EXPECT_EQ(stages.damaged, (decltype(stages.damaged){{"n2", 0s}}));
}

TEST(Damage, OfAMajorityPermitsDataLossAndOfAMinorityDoesNot) {
  for (const bool majority : {false, true}) {
    const RunStages stages = stages_of({damaged({"n2"}, majority)});
    for (const Verdict verdict : {Verdict::invalid, Verdict::unavailable})
      EXPECT_EQ(after_excuses({"set", verdict}, stages).verdict, majority ? Verdict::unknown : verdict);
    EXPECT_EQ(after_excuses({"sanitizers", Verdict::invalid}, stages).verdict, Verdict::invalid);
  }
}

TEST(Damage, ThatLeavesNothingPermitsDataLoss) {
  const nemesis::ScheduledFault fault{.id = 1, .at = 1s, .lasting = 1s, .fault = nemesis::CorruptFile{}};
  const nemesis::Evidence evidence{.effect = true, .counts = {{"folders_wiped", 1}}, .note = "n2: emptied"};
  const checker::Event wiped = fault_event(fault, "injected", {.nodes = {"n2"}}, evidence);
  const checker::Finding finding = after_excuses({"set", Verdict::invalid, "7 is lost"}, stages_of({wiped}));
  EXPECT_EQ(finding.verdict, Verdict::unknown);
  EXPECT_EQ(finding.summary, "inconclusive because a node's data directory was wiped, including its votes: 7 is lost");
}

TEST(DeclaredExits, AreExpectedOnlyWhileTheirConditionHoldsAndSoonAfterIt) {
  using enum ExitMessage::Condition;
  const auto cut_off_n1 = [](const char* phase, std::chrono::seconds time) {
    const nemesis::ScheduledFault partition{.id = 1, .fault = nemesis::Partition{}};
    checker::Event event = fault_event(partition, phase, {.grudge = {{"n1", {"n2", "n3"}}}}, {.effect = true});
    event.time = time;
    return event;
  };
  const struct {
    ExitMessage::Condition when;
    const char *node, *message;
    std::chrono::seconds time;
    bool is_expected;
  } table[] = {{no_quorum, "n1", "giving up", 12s, true},  {no_quorum, "n1", "giving up", 9s, false},
               {no_quorum, "n2", "giving up", 12s, false}, {no_quorum, "n1", "giving up", 19s, true},  // TCP's backoff
               {no_quorum, "n1", "giving up", 23s, false}, {no_quorum, "n1", "", 12s, false},
               {fault, "n2", "giving up", 12s, true},      {fault, "n2", "giving up", 9s, false},
               {always, "n2", "giving up", 9s, true},      {always, "n2", "another message", 9s, false}};
  for (const auto& [when, node, message, time, is_expected] : table) {
    Target target;
    target.exit_messages = {{"giving up", when}};
    DeclaredExits declared(target, plan_of_three(), 2s);
    declared.observe(cut_off_n1("injected", 10s));
    declared.observe(cut_off_n1("healed", 15s));
    const NodeExit exit{node, time, /*expected=*/*message != '\0', "signal 6", {"FATAL exit"}, message};
    EXPECT_EQ(decided(crashes_among({exit}, {}), {.excuses = declared.excuses()}).verdict,
              is_expected ? Verdict::valid : Verdict::unavailable)
        << node << " " << message << " " << time.count();
  }
}

}  // namespace
}  // namespace ordeal::harness
