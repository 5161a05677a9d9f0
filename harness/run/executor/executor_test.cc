#include "harness/run/executor/executor.h"

#include <fmt/ranges.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "harness/run/testing/fake_environment.h"
#include "harness/spec/generate/from_plan.h"
#include "harness/spec/script/scenario.h"

namespace ordeal::harness {
namespace {

using namespace std::chrono_literals;
using checker::Verdict;
using ::testing::ElementsAre;

class Execution : public FakeEnvironmentTest {
 protected:
  Execution() {
    nodes_.elected = "n2";
    for (auto& [node, view] : nodes_.views) view.status = {{"term", 1}, {"commit_index", 5}};
  }

  // Returns the worst verdict of the recorded steps.
  Verdict execute(const script::Script& script) {
    nodes_.actions.clear();
    FaultDriver faults(environment(time_));
    Executor executor({script, target_, environment(time_), faults, nodes_, [this] { return state_; }});
    executor.run(time_limit_);
    executor.finish();
    Verdict worst = Verdict::valid;
    for (const checker::Event& event : rest_of(history_)) {
      if (const auto audit = checker::audit_of(event)) last_audit_ = *audit;
      const auto step = step_of(event);
      if (step) worst = checker::worse(worst, step->verdict);
      if (step && step->result == StepResult::failed) last_failure_ = step->expected + ", but " + step->detail;
    }
    return worst;
  }

  // L is n2, F is n1, and G is n3.
  Verdict execute(const std::string& steps, const std::string& keys = "") {
    const std::string yaml = fmt::format(
        "name: x\ndescription: x\n{}\nsteps: [{{await: {{leader: L, followers: [F, G]}}}}, {}]", keys, steps);
    return execute(script::compile(script::parse_scenario(yaml, "x.yaml", target_.name), target_).script);
  }

  // The members that do not converge.
  script::Names lagging_members() {
    const script::Script script{.settings = Plan()};
    FaultDriver faults(environment(time_));
    Executor executor({script, target_, environment(time_), faults, nodes_, [this] { return state_; }});
    script::Names lagging;
    for (const MemberProgress& member : executor.await_convergence()) {
      if (member.state != MemberProgress::State::converged) lagging.push_back(member.node);
    }
    return lagging;
  }

  Target target_ = load_target_file("raftd", ORDEAL_CONFIGS).target;
  script::Duration time_limit_ = script::Duration::max();
  std::string last_failure_;
  checker::Audit last_audit_;
  RunState state_ = RunState::running;
  RunHistory history_{recorder_.file()};
};

TEST_F(Execution, OfAPlanInjectsItsScheduleAndLastsItsDuration) {
  Plan plan;
  plan.duration = 10min;
  const nemesis::Kill kill{{nemesis::NodeChoice::leader}};
  execute(from_plan(plan, {{.id = 1, .at = 1min, .lasting = 1s, .fault = kill},
                           {.id = 2, .at = 9min, .lasting = 1min, .fault = kill}}));
  EXPECT_THAT(nodes_.actions, ElementsAre("inject 1 kill n2", "heal 1", "inject 2 kill n2", "heal 2"));
  EXPECT_EQ(time_.now().time_since_epoch(), 10min);
  EXPECT_EQ(recorded(recorder_).size(), 4U) << "a plan records no steps";
}

TEST_F(Execution, DescribesAFailedStepWithRealNodesAndValues) {
  const std::pair<const char*, const char*> table[] = {
      {"{note: {v3: L.commit_index}}, {await: {that: F.commit_index > v3, within: 2s}}",
       "n1.commit_index to be greater than 5, but after 2 s, n1.commit_index was 5"},
      {"{assert: L.term != G.term}", "n2.term to differ from n3.term, but n2.term was 1, n3.term was 1"},
      {"{assert: L.term < 0 or F.term > 7}",
       "n2.term to be less than 0 or n1.term to be greater than 7, but n1.term was 1, n2.term was 1"},
      {"{await: {leader: M, not: L, within: 1s}}",
       "a leader other than n2, but after 1 s, none of n1, n3 reported being the leader"},
      {"{invoke: {at: F, write: 7, expect: fail}}", "the write of 7 to key x at n1 to fail, but it succeeded"},
      {"{start: G}", "n3 to restart, but n3 was not"}};
  for (const auto& [steps, sentence] : table) {
    execute(steps);
    EXPECT_THAT(last_failure_, ::testing::StartsWith(sentence));
  }
}

TEST_F(Execution, StartsNoStepAfterTheTimeLimitButCompletesAServiceProbe) {
  time_limit_ = 1s;
  EXPECT_EQ(execute("{kill: F}, {sleep: 2s}, {kill: G}", "exploratory: yes"), Verdict::valid);
  EXPECT_THAT(nodes_.actions, ElementsAre("inject 1 kill n1", "heal 1"));
  nodes_.views["n1"].status = {{"term", 1}, {"commit_index", 2}};
  EXPECT_EQ(execute("{await: F.commit_index == 5}"), Verdict::unavailable);
}

TEST_F(Execution, GivesALaggingMemberOneWriteButNotTheManyThatWouldFreeAStuckOne) {
  for (const char* field : {"commit_index", "applied_index"}) {
    for (const int needed : {1, 2}) {
      for (auto& [node, view] : nodes_.views) view.status = {{"commit_index", 5}, {"applied_index", 4}};
      nodes_.views["n3"].status[field] = 0;
      nodes_.on_write = [&, writes = 0]() mutable {
        if (++writes == needed) nodes_.views["n3"].status[field] = 5;
      };
      EXPECT_EQ(lagging_members(), needed == 1 ? script::Names() : script::Names{"n3"}) << field;
    }
  }
}

TEST_F(Execution, ComparesTheLocalReadsOfMembers) {
  nodes_.workload_keys = {"x"};
  for (const char* name : {"raftd", "etcd"}) {
    target_ = load_target(name, ORDEAL_CONFIGS);
    nodes_.local_values = {{"n1", 7}, {"n2", 7}, {"n3", 7}};
    EXPECT_THAT(lagging_members(), ElementsAre());
    nodes_.local_values["n1"] = 6;
    EXPECT_THAT(lagging_members(), ElementsAre("n1"));
  }
}

TEST_F(Execution, OfADirectedTestIsInconclusiveIfTheTimeLimitSkipsSteps) {
  time_limit_ = 1s;
  EXPECT_EQ(execute("{sleep: 2s}, {assert: L.term == 0}"), Verdict::not_exercised);
}

TEST_F(Execution, BlamesAStuckClientOrWatchOnlyWhileOthersAreServed) {
  using enum Verdict;
  const LoadProgress stuck{{{"n1", 9, "overloaded"}}};
  const struct {
    const char* about;
    LoadProgress progress;
    Verdict verdict;
    nemesis::Nodes rejecting{};
    std::string before{};
    ClientKind client = ClientKind::raftd;
    bool forwards_writes = true;
  } table[] = {
      {"all continue", {}, valid},
      {"a stuck session", stuck, unavailable},
      {"a stuck node", stuck, unavailable, {"n1"}},
      {"a stuck cluster", stuck, unavailable, {"n1", "n2", "n3"}},
      {"a stuck watch", {.streams_behind = 1}, unavailable},
      {"a lost request with a long timeout", {{{"n1"}}}, not_exercised},
      {"followers reject all writes", stuck, valid, {"n1", "n3"}, "", ClientKind::adapter, false},
      {"followers may reject them with any client", stuck, valid, {"n1", "n3"}, "", ClientKind::raftd, false},
      {"followers stop forwarding", stuck, unavailable, {"n1", "n3"}},
      {"followers stop forwarding for another client", stuck, unavailable, {"n1", "n3"}, "", ClientKind::adapter},
      {"a partition", stuck, valid, {"n1"}, "{cut: {as: c, between: F, and: L}}, "},
      {"a removed node", stuck, valid, {"n1"}, "{member: {remove: F, at: L}}, "},
  };
  for (const auto& row : table) {
    nodes_.progress = row.progress;
    nodes_.rejecting = row.rejecting;
    target_.client.kind = row.client;
    target_.forwards_writes = row.forwards_writes;
    EXPECT_EQ(execute(row.before + "{await: {clients: continue}}", "load: {clients: 3}"), row.verdict) << row.about;
  }
}

TEST_F(Execution, RetriesAWriteAtTheLeaderUnlessThatIsCutOffFromEveryMajority) {
  nodes_.rejecting = {"n1"};
  for (const auto& [others, retries_at_leader] : {std::pair("F", 1), {"[F, G]", 0}}) {
    execute(fmt::format("{{cut: {{as: c, between: L, and: {}}}}}, {{invoke: {{at: F, write: 1}}}}", others));
    EXPECT_EQ(std::ranges::count(nodes_.actions, "write at n2"), retries_at_leader) << others;
  }
}

// checker/audit/audit_check_test.cc has what follows from the audits.
TEST_F(Execution, ExpectsTheSavedMembersAfterARestartUnlessARequestMayHaveChangedThem) {
  nodes_.workload_keys = {"x"};
  const std::string steps = "{save-state: [L, F]}, {kill: F}, {start: F}, {same-state: [L, F]}";
  nodes_.on_inject = [&] { nodes_.listed.back().voter = false; };
  execute(steps);
  EXPECT_EQ(last_audit_.expected_members, "n1, n2, n3");
  EXPECT_EQ(last_audit_.replicas.at(0).members, "n1, n2, n3 (learner)");

  nodes_.listed.back().voter = true;
  nodes_.on_inject = [&] { nodes_.roster.open_requests["n3"] = {}; };
  execute(steps);
  EXPECT_EQ(last_audit_.expected_members, "");
}

TEST_F(Execution, OfADirectedTestIsInconclusiveIfSameStateComparesNothing) {
  const std::string steps = "{save-state: F}, {kill: F}, {same-state: F}";
  EXPECT_EQ(execute(steps, "exploratory: yes"), Verdict::valid);
  EXPECT_EQ(execute(steps), Verdict::not_exercised);
}

TEST_F(Execution, DoesWhatTheStepsSpecifyInOrder) {
  const struct {
    const char *steps, *actions;
  } table[] = {
      {"{kill: [L, F]}, {start: F}", "inject 1 kill n2; inject 2 kill n1; heal 2; heal 1"},
      {"{pause: L}, {kill: L}, {invoke: {at: F, write: 1}}",
       "inject 1 pause n2; inject 2 kill n2; heal 1; write at n1; heal 2"},
      {"{cut: {as: c, between: L, and: [F, G]}}", "inject 1 partition n2>n1 n1,n3>n2 n2>n3; heal 1"},
      {"{kill: F}, {drop: {as: d, from: L, to: clients}}, {heal: all}",
       "inject 1 kill n1; inject 2 partition n2>clients; heal 2; heal 1"},
      {"{pause: {nodes: L, duration: 1s}}, {invoke: {at: F, write: 1}}", "inject 1 pause n2; heal 1; write at n1"},
      {"{pause: {as: p, nodes: L, duration: 1s}}, {invoke: {at: F, write: 1}}, {sleep: 2s}, {invoke: {at: G, write: "
       "1}}",
       "inject 1 pause n2; write at n1; heal 1; write at n3"},
      {"{starve: {as: s, target: leader, at: 1m}}, {transfer: {from: L, to: G}}, {await: {injected: s}}",
       "inject 1 starve n3; heal 1"},
      {"{pause: {as: p, nodes: [F, G]}}, {kill: F}, {invoke: {at: L, write: 1}}",
       "inject 1 pause n1 n3; inject 2 kill n1; write at n2; heal 1; heal 2"},
      {"{kill: {as: k, nodes: [F, G]}}, {start: [F, G]}, {invoke: {at: L, write: 1}}",
       "inject 1 kill n1 n3; heal 1; write at n2"},
      {"{sleep: 3s}, {pause: {nodes: L, at: 1s, duration: 2s}}, {sleep: 1s}, {invoke: {at: F, write: 1}}",
       "inject 1 pause n2; write at n1; heal 1"},
      {"{bulk: {at: L, writes: 9}}, {kill: L}", "bulk at n2; inject 1 kill n2; heal 1"},
      {"{load: pause}, {await: {when: {that: L.term == 1}}}, {load: resume}", "pause load; resume load"},
  };
  for (const auto& row : table) {
    nodes_.elected = "n2";
    EXPECT_EQ(execute(row.steps, "load: {workload: {name: register}}"), Verdict::valid) << row.steps;
    EXPECT_EQ(fmt::to_string(fmt::join(nodes_.actions, "; ")), row.actions);
  }
}

TEST_F(Execution, CountsAMembershipChangeWhenItCommitsAndNotWhenItIsAccepted) {
  const nemesis::Members all = nodes_.listed;
  for (const bool commits : {true, false}) {
    for (const std::string expect : {"done", "rejected"}) {
      nodes_.listed = all;
      nodes_.roster = {};
      nodes_.commits_changes = commits;
      EXPECT_EQ(execute("{member: {remove: F, at: L, within: 1s, expect: " + expect + "}}"),
                commits == (expect == "done") ? Verdict::valid : Verdict::not_exercised);
      EXPECT_EQ(nodes_.roster.voters, (commits ? nemesis::Nodes{"n2", "n3"} : nemesis::Nodes()));
    }
  }
}

TEST_F(Execution, IsInconclusiveIfAFaultNeverHappensUnlessItExplores) {
  for (const char* steps : {"{kill: {nodes: L, at: 1h}}", "{kill: {nodes: L, when: {fsync: 1}}}",
                            "{kill: {as: k, nodes: L, when: {fsync: 1}, within: 10ms}}, {await: {injected: k}}",
                            "{await: {when: {elected: 1}, within: 10ms}}", "{start: L}",
                            "{kill: {target: all}}, {start: L}", "{kill: L}, {kill: L}"}) {
    EXPECT_EQ(execute(steps), Verdict::not_exercised) << steps;
    EXPECT_EQ(execute(steps, "exploratory: yes"), Verdict::valid) << steps;
  }
  nodes_.faults_take_effect = false;
  EXPECT_EQ(execute("{transfer: {as: t, nodes: F}}"), Verdict::not_exercised);
  EXPECT_EQ(execute("{drop: {as: d, from: L, to: F}}, {heal: d}"), Verdict::not_exercised);
  EXPECT_EQ(execute("{drop: {as: d, from: L, to: F, duration: 1s}}, {sleep: 2s}"), Verdict::not_exercised);
}

TEST_F(Execution, BlamesATimeoutOnTheTargetOnlyIfAConnectedMajorityDoesNotServe) {
  const struct {
    const char* steps;
    bool serves;
    Verdict verdict;
  } table[] = {
      {"{await: L.term > 1}", true, Verdict::not_exercised},
      {"{await: L.term > 1}", false, Verdict::unavailable},
      {"{kill: F}, {await: L.term > 1}", false, Verdict::unavailable},
      {"{kill: F}, {pause: G}, {await: L.term > 1}", false, Verdict::not_exercised},
      {"{kill: {target: majority, at: 1s}}, {await: L.term > 1}", false, Verdict::not_exercised},
      {"{kill: F}, {cut: {as: c, between: L, and: G}}, {invoke: {at: L, write: 1}}", false, Verdict::not_exercised},
  };
  for (const auto& row : table) {
    nodes_.serves = row.serves;
    EXPECT_EQ(execute(row.steps), row.verdict) << row.steps;
  }
}

TEST_F(Execution, RequiresServiceDuringUndecidedRemovalsOnlyIfAllNodesAreHealthy) {
  nodes_.serves = nodes_.commits_changes = false;
  const std::string removals = "{member: {remove: F, at: L, expect: any}}, {member: {remove: L, at: L, expect: any}}, ";
  EXPECT_EQ(execute(removals + "{await: L.term > 1}"), Verdict::unavailable);
  EXPECT_EQ(execute(removals + "{pause: F}, {await: L.term > 1}"), Verdict::not_exercised);
}

TEST_F(Execution, AllowsForTcpBackoffAfterHealingALongPartition) {
  nodes_.serves = false;
  EXPECT_EQ(execute("{cut: {as: c, between: L, and: G}}, {await: {that: L.term > 1, within: 1m}}"),
            Verdict::unavailable);
  EXPECT_GT(time_.now().time_since_epoch(), 2min);
}

TEST_F(Execution, AppliesAnInvariantOnlyIfEveryEarlierStepReachedItsState) {
  EXPECT_EQ(execute("{note: {t: L.term}}, {assume: t == 1}, {assert: F.term > t}"), Verdict::invalid);
  EXPECT_EQ(execute("{note: {t: L.term}}, {assume: t == 2}, {assert: F.term > t}"), Verdict::not_exercised);
}

TEST_F(Execution, BasesNoFailureOnAnInferredLeader) {
  target_.leader.reset();
  EXPECT_EQ(execute("{assert: F.term > L.term}"), Verdict::not_exercised);
  EXPECT_EQ(execute("{invoke: {at: L, write: 1, assert: [fail, info]}}"), Verdict::not_exercised);
  execute("{cut: {as: c, between: L, and: G}}, {await: {leader: M, not: L}}");
  EXPECT_EQ(nodes_.actions.at(1), "heal 1") << "before service is demanded";
}

TEST_F(Execution, AppliesNoInvariantAfterAFaultWhoseTriggerNeverOccurred) {
  EXPECT_EQ(execute("{kill: {nodes: [F, G], when: {elected: 1}, within: 10ms}}, {sleep: 1s}, "
                    "{invoke: {at: L, write: 1, assert: [fail, info]}}"),
            Verdict::not_exercised);
}

TEST_F(Execution, OfASearchKeepsItsInvariantsAfterAFaultThatNeedNotHappen) {
  const std::string missed =
      "{kill: {as: k, nodes: F, when: {received: 1, at: F}}}, "
      "{await: {injected: k, within: 1s, may-not-happen: yes}}, {heal: k}";
  EXPECT_EQ(execute(missed, "exploratory: yes"), Verdict::valid);
  EXPECT_EQ(execute(missed + ", {assert: L.term == 0}", "exploratory: yes"), Verdict::invalid);
  EXPECT_TRUE(nodes_.actions.empty());
}

TEST_F(Execution, StopsItsBulkStepsWhenItEnds) {
  nodes_.serves = false;
  nodes_.on_inject = [&] { state_ = RunState::decided; };
  EXPECT_EQ(execute("{bulk: {at: F, writes: 9, wait: no}}, {kill: {nodes: L, at: 1s}}, {bulk: {at: G, reads: 9}}"),
            Verdict::valid);
  EXPECT_THAT(nodes_.actions,
              ElementsAre("bulk at n1", "bulk at n3", "inject 1 kill n2", "heal 1", "stop bulk", "stop bulk"));
}

TEST_F(Execution, DoesNotWaitForTheProgressOfARejectedRequestUnderLoad) {
  nodes_.serves = false;
  EXPECT_EQ(execute("{send: {as: W, at: L, write: 1}}, {await: {committed: W, on: F}}, {receive: {to: W}}",
                    "load: {clients: 2}"),
            Verdict::not_exercised);
  EXPECT_LT(time_.now().time_since_epoch(), 1s);
}

TEST_F(Execution, WaitsForANodeWhoseStatusIsEmptyButNotForAFieldThatItsStatusOmits) {
  nodes_.views["n1"].status = {};
  nodes_.on_inject = [&] { nodes_.views["n1"].status = {{"term", 1}, {"commit_index", 5}}; };
  const std::string later = "{pause: {nodes: G, at: 2s, duration: 1ms}}, ";
  EXPECT_EQ(execute(later + "{await: F.term == 1}"), Verdict::valid);
  const auto began = time_.now();
  EXPECT_EQ(execute("{await: F.log_base == 1}"), Verdict::not_exercised);
  EXPECT_LT(time_.now() - began, 1s);
}

TEST_F(Execution, BindsTheNamesOfAWaitThatASearchMayMiss) {
  EXPECT_EQ(execute("{await: {leader: M, not: L, within: 1s, may-not-happen: yes}}, {kill: M}", "exploratory: yes"),
            Verdict::valid);
}

TEST_F(Execution, EndsEarlyAndHealsWhenInterruptedOrDecided) {
  for (const RunState state : {RunState::interrupted, RunState::decided}) {
    state_ = RunState::running;
    nodes_.on_inject = [&] { state_ = state; };
    EXPECT_EQ(execute("{pause: {nodes: L, duration: 1h}}, {kill: F}"),
              state == RunState::decided ? Verdict::valid : Verdict::unknown);
    EXPECT_THAT(nodes_.actions, ElementsAre("inject 1 pause n2", "heal 1"));
    EXPECT_LT(time_.now().time_since_epoch(), 1s);
  }
}

}  // namespace
}  // namespace ordeal::harness
