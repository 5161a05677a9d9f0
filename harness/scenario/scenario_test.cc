#include "harness/scenario/scenario.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <set>
#include <sstream>
#include <string>

#include "harness/config/config_error.h"
#include "harness/config/input_file.h"
#include "harness/config/testing/refusal.h"
#include "harness/mutants/mutant_folder.h"
#include "harness/scenario/faults.h"

namespace ordeal::harness {
namespace {

using nemesis::ClockChange;
using nemesis::Grudge;
using nemesis::Mechanism;
using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::SizeIs;

const std::filesystem::path scenarios = std::filesystem::path(ORDEAL_CONFIGS) / "scenarios";

std::string with_steps(const std::string& steps) {
  return "name: x\ndescription: nothing\nsteps:\n  - await: {leader: L, followers: [F, G]}\n" + steps;
}

Scenario scenario_with(const std::string& steps) {
  return parse_scenario(with_steps(steps), "x.yaml");
}

Scenario shipped(const std::string& name) {
  const std::filesystem::path file = scenarios / (name + ".yaml");
  return parse_scenario(read_input_file(file, "scenario"), file.string());
}

TEST(ScenarioFiles, AllCanBeReadAndTheirLinesInTheReadmeSayWhatTheyTeach) {
  const std::string readme = read_input_file(scenarios / "../../docs/reference/shipped-scenarios.md", "page");
  const std::vector<std::string> names = yaml_files(scenarios);
  ASSERT_THAT(names, ::testing::Not(IsEmpty()));
  for (const std::string& name : names) {
    EXPECT_THAT(readme, HasSubstr("| `" + name + "` | " + shipped(name).teaches + " |"));
  }
}

TEST(ScenarioFiles, NameOnlyMutantsThatThereAre) {
  std::vector<std::string> known;
  for (const Mutant& mutant : load_mutants(MUTANTS)) known.push_back(mutant.name);
  for (const std::string& name : yaml_files(scenarios)) {
    for (const std::string& mutant : shipped(name).mutants) EXPECT_THAT(known, Contains(mutant)) << name;
  }
}

TEST(ScenarioFiles, NameTheInvariantBesideEveryAssertion) {
  for (const std::string& name : yaml_files(scenarios)) {
    std::istringstream lines(read_input_file(scenarios / (name + ".yaml"), "scenario"));
    for (std::string line; std::getline(lines, line);) {
      if (line.find("assert:") == std::string::npos) continue;
      EXPECT_THAT(line, HasSubstr("# invariant")) << name << ": a state that a correct Raft may miss is an `assume`";
    }
  }
}

TEST(ScenarioFiles, CanAllBePlayedOnRaftd) {
  const Target raftd = load_target("raftd", ORDEAL_CONFIGS);
  for (const std::string& name : yaml_files(scenarios)) {
    const Scenario scenario = shipped(name);
    EXPECT_THAT(why_not_playable(scenario, raftd), IsEmpty()) << name;
    for (const Step& step : scenario.steps) EXPECT_EQ(why_skipped(step, raftd), "") << name;
  }
}

std::set<std::string> playable_on(const Target& target) {
  std::set<std::string> playable;
  for (const std::string& name : yaml_files(scenarios)) {
    const Scenario scenario = for_target(shipped(name), target);
    if (why_not_playable(scenario, target).empty()) playable.insert(name);
  }
  return playable;
}

TEST(ScenarioFiles, MostCanBePlayedOnOtherTargetsToo) {
  const std::string server = R"(
name: x
binary: x
command: [x]
ready: {tcp: "${ip}:1"}
leader: {tcp: "${ip}:1", send: "who leads?", matches: "me"}
client: adapter
adapter: [x]
endpoint: ${ip}:1
knobs: {elections: {usual: [], without-pre-vote: [x]}, snapshots: {usual: [], often: [x]}}
)";
  Target mute = parse_target(server, "x.yaml");
  mute.client.operations = {"read", "write"};
  mute.client.reads = {"linearizable"};
  EXPECT_THAT(playable_on(mute), SizeIs(::testing::Ge(25U)));
  EXPECT_THAT(playable_on(mute), Contains("leader-alone-has-it"));
  EXPECT_THAT(playable_on(mute), ::testing::Not(Contains("failed-hand-over-ends"))) << "nothing says how to hand over";
  EXPECT_THAT(playable_on(load_target("etcd", ORDEAL_CONFIGS)), SizeIs(::testing::Ge(30U)));
}

TEST(Scenario, ATargetThatLacksSomethingForTheStepsPlaysTheOthers) {
  const Scenario scenario = parse_scenario(
      "name: x\ndescription: nothing\nworkload: counter\nextra-args: {raftd: []}\n"
      "fallback: {knobs: {snapshots: often}, steps: [{await: {leader: L}}, {invoke: {at: L, write: 1}}]}\n"
      "steps: [{await: {leader: L}}, {invoke: {at: L, increment: 1, session: s, serial: 1}}]\n",
      "x.yaml");
  EXPECT_EQ(for_target(scenario, load_target("raftd", ORDEAL_CONFIGS)).workload, ScenarioWorkload::counter);
  const Scenario on_etcd = for_target(scenario, load_target("etcd", ORDEAL_CONFIGS));
  EXPECT_EQ(on_etcd.workload, ScenarioWorkload::register_);
  EXPECT_EQ(on_etcd.knobs.at("snapshots"), "often");
  EXPECT_THAT(why_not_playable(on_etcd, load_target("etcd", ORDEAL_CONFIGS)), IsEmpty());
}

TEST(Scenario, AReadIsMadeInTheFirstModeThatClientsKnow) {
  const Scenario scenario = scenario_with("  - invoke: {at: L, read: [lease, linearizable]}\n");
  const auto mode_on = [&](const std::string& target) {
    return std::get<Invoke>(for_target(scenario, load_target(target, ORDEAL_CONFIGS)).steps[1].what).call.read_mode;
  };
  EXPECT_EQ(mode_on("raftd"), "lease");
  EXPECT_EQ(mode_on("etcd"), "linearizable");
}

TEST(Scenario, ExpectsNoMoreOfAReadThanTheTargetsConsistencyModelGuarantees) {
  const Scenario scenario = scenario_with(
      "  - invoke: {at: L, read: linearizable, sees: 1}\n"
      "  - send: {as: R, at: L, read: lease}\n"
      "  - receive: {to: R, expect: [fail, info]}\n");
  const struct {
    PromisesByRead promises;
    bool compares_value, lease_may_succeed, lease_is_recorded;
  } table[] = {
      {{}, true, false, true},
      {{{"", {"linearizable-writes"}}}, false, true, true},
      {{{"lease", {"sequential"}}}, true, true, false},
      {{{"local", {"sequential"}}}, true, false, true},
  };
  for (const auto& row : table) {
    Target target = load_target("raftd", ORDEAL_CONFIGS);
    target.promises = row.promises;
    const std::vector<Step> steps = for_target(scenario, target).steps;
    EXPECT_EQ(!std::get<Invoke>(steps[1].what).expectation.sees.empty(), row.compares_value);
    EXPECT_EQ(std::get<Send>(steps[2].what).call.recorded, row.lease_is_recorded);
    EXPECT_EQ(std::ranges::count(std::get<Answer>(steps[3].what).expectation.types, checker::EventType::ok) > 0,
              row.lease_may_succeed);
  }
}

TEST(Scenario, UsesNoCounterOnATargetThatAllowsStaleReads) {
  Target target = load_target("raftd", ORDEAL_CONFIGS);
  target.promises = {{"", {"linearizable-writes"}}};
  EXPECT_EQ(for_target(shipped("answer-lost"), target).workload, ScenarioWorkload::register_);
}

TEST(Scenario, StepsKeepTheirLineAndText) {
  const Scenario scenario = scenario_with("  - kill: L   # at once\n");
  ASSERT_THAT(scenario.steps, SizeIs(2));
  EXPECT_EQ(scenario.steps[1].line, 5);
  EXPECT_EQ(scenario.steps[1].text, "kill: L");
  const auto& act = std::get<Act>(scenario.steps[1].what);
  EXPECT_EQ(act.action, ProcessAction::kill);
  EXPECT_THAT(act.nodes, ElementsAre("L"));
}

TEST(Scenario, RepetitionsAreWrittenOut) {
  const Scenario scenario = scenario_with("  - repeat: {times: 3, steps: [{pause: L}, {resume: L}]}\n");
  ASSERT_THAT(scenario.steps, SizeIs(7));
  EXPECT_THAT(scenario.steps[6].text, HasSubstr("(3 of 3)"));
}

TEST(Scenario, WhatCannotBePlayedIsRefusedWithItsPlace) {
  const struct {
    std::string steps, complaint;
  } table[] = {
      {"  - kill: K\n", "x.yaml:5:11: steps[1].kill: unknown node \"K\""},
      {"  - kill: clients\n", "unknown node"},
      {"  - explode: L\n", "unknown key"},
      {"  - {kill: L, pause: F}\n", "exactly one step"},
      {"  - assert: L.term > base\n", "unknown variable \"base\""},
      {"  - assert: L.term>3\n", "is not a comparison"},
      {"  - note: {Base: L.term}\n", "invalid variable name"},
      {"  - note: {now: L.term}\n", "reserved for the current time"},
      {"  - await: {leader: l}\n", "invalid node name"},
      {"  - heal: split\n", "no fault named \"split\" is active"},
      {"  - drop: {as: d, from: L, to: F}\n  - drop: {as: d, from: L, to: G}\n", "already active"},
      {"  - send: {as: W, at: L, write: 1}\n", "no step waits for the response to \"W\""},
      {"  - receive: {to: W}\n", "no request named \"W\" is in flight"},
      {"  - send: {as: W, by: a, at: L, write: 1}\n  - invoke: {by: a, at: L, write: 2}\n",
       "waiting for the response to W"},
      {"  - invoke: {at: L}\n", "exactly one operation"},
      {"  - invoke: {at: L, read: linearizable, write: 1}\n", "exactly one operation"},
      {"  - invoke: {at: L, read: dirty}\n", "dirty"},
      {"  - invoke: {at: L, write: many}\n", "many"},
      {"  - invoke: {at: L, increment: 1, session: s, serial: 1}\n", "register workload does not support increment"},
      {"  - invoke: {at: L, write: 1, expect: maybe}\n", "maybe"},
      {"  - invoke: {at: L, write: 1, expect: ok, needs: ok}\n", "cannot be combined with expect"},
      {"  - invoke: {at: L, read: [lease, dirty]}\n", "dirty"},
      {"  - send: {as: W, at: L, read: local}\n", "local reads are not recorded"},
      {"  - invoke: {at: L, read: lease, bytes: 1KiB}\n", "applies only to a write"},
      {"  - delay: {as: d, from: L, to: F}\n", "specify the packet delay"},
      {"  - delay: {as: d, from: L, to: K, by: 1s}\n", "unknown node \"K\""},
      {"  - clock: {as: c, nodes: L, by: 1s}\n", "specify jump, drift"},
      {"  - clock: {as: c, nodes: L, kind: hop}\n", "hop"},
      {"  - clock: {as: c, nodes: L, kind: jump}\n", "specify the size of the jump"},
      {"  - clock: {as: c, nodes: L, kind: jump, clock: monotonic, by: -1s}\n",
       "only the wall clock can jump backwards"},
      {"  - clock: {as: c, nodes: L, kind: strobe, clock: both, by: 1s, period: 1ms}\n",
       "strobe moves the clock backwards"},
      {"  - clock: {as: c, nodes: L, kind: drift, rate: fast}\n", "invalid clock rate"},
      {"  - corrupt-file: {as: c, nodes: L, kind: rot}\n", "rot"},
  };
  for (const auto& row : table) {
    EXPECT_THAT(refusal_by([&] { scenario_with(row.steps); }), HasSubstr(row.complaint)) << row.steps;
  }
}

TEST(Scenario, FaultsAreReadWithTheirAmountsAndSayWhatTheyNeed) {
  const Scenario scenario = scenario_with(
      "  - clock: {as: c, nodes: L, kind: jump, by: -60s}\n"
      "  - clock: {as: d, nodes: F, kind: drift, clock: both, rate: 2}\n"
      "  - delay: {as: e, from: [L], to: [F, clients], by: 300ms}\n"
      "  - invoke: {at: L, write: 1, bytes: 2KiB}\n");
  const auto jump = std::get<ClockChange>(std::get<Inject>(scenario.steps[1].what).fault);
  EXPECT_EQ(jump.by, std::chrono::seconds(-60));
  EXPECT_EQ(jump.clock, nemesis::AffectedClock::wall);
  const auto drift = std::get<ClockChange>(std::get<Inject>(scenario.steps[2].what).fault);
  EXPECT_EQ(drift.rate_ppm, 2'000'000);
  EXPECT_EQ(drift.clock, nemesis::AffectedClock::both);
  EXPECT_EQ(std::get<Delay>(scenario.steps[3].what).by, std::chrono::milliseconds(300));
  EXPECT_EQ(std::get<Invoke>(scenario.steps[4].what).call.bytes, 2048u);
  EXPECT_EQ(mechanisms_for(scenario), std::set{Mechanism::clocks});
  const Scenario damage = scenario_with("  - corrupt-file: {as: c, nodes: L}\n");
  EXPECT_EQ(mechanisms_for(damage), std::set{Mechanism::disks});
}

TEST(Scenario, NodesThatAreAddedMayHaveWordsOfTheirOwn) {
  const std::string steps = with_steps("  - invoke: {at: L, write: 1}\n");
  const Scenario scenario =
      parse_scenario("spares: 1\njoin-args: {raftd: [--cluster-name=another]}\n" + steps, "x.yaml");
  EXPECT_THAT(scenario.joining.at("raftd"), ElementsAre("--cluster-name=another"));
  EXPECT_THAT(scenario.arguments, IsEmpty());
  EXPECT_THAT(why_not_playable(scenario, load_target("raftd", ORDEAL_CONFIGS)), IsEmpty());
  EXPECT_THAT(why_not_playable(scenario, load_target("etcd", ORDEAL_CONFIGS)),
              Contains(HasSubstr("`extra-args` have no entry for etcd")));
  EXPECT_THROW(parse_scenario("join-args: {raftd: [--cluster-name=another]}\n" + steps, "x.yaml"), ConfigError);
}

TEST(Scenario, IsSkippedOnATargetThatCannotDoWhatItNeeds) {
  Target target = load_target("raftd", ORDEAL_CONFIGS);
  const Scenario waits = scenario_with("  - await: L.term > 1\n");
  const Scenario asserts = scenario_with("  - assert: L.term > 0\n");
  target.status_path.clear();
  EXPECT_THAT(why_not_playable(waits, target), ElementsAre(HasSubstr("no status, which line 5 needs")));
  EXPECT_THAT(why_not_playable(asserts, target), IsEmpty());
  EXPECT_THAT(why_skipped(asserts.steps[1], target), HasSubstr("no status"));
  const Scenario damages = scenario_with("  - corrupt-file: {as: c, nodes: L}\n");
  target.corruptible.clear();
  EXPECT_THAT(why_not_playable(damages, target), ElementsAre(HasSubstr("no disk.corruptible, which line 5 needs")));
  const Scenario writes = scenario_with("  - invoke: {at: L, write: 1, bytes: 9KiB}\n");
  EXPECT_THAT(why_not_playable(writes, target), IsEmpty());
  target.client.kind = ClientKind::adapter;
  EXPECT_THAT(why_not_playable(writes, target), ElementsAre(HasSubstr("cannot write large values")));
  target.leader.reset();
  EXPECT_THAT(why_not_playable(asserts, target), ElementsAre(HasSubstr("no leader")));
}

TEST(GrudgeOf, OneWayIsDroppedByTheReceiversAndBothWaysByAll) {
  EXPECT_EQ(grudge_of({"n1"}, {"n2", "n3"}, false), (Grudge{{"n2", {"n1"}}, {"n3", {"n1"}}}));
  EXPECT_EQ(grudge_of({"n1"}, {"n2"}, true), (Grudge{{"n1", {"n2"}}, {"n2", {"n1"}}}));
  EXPECT_EQ(grudge_of({"n1"}, {"n1"}, true), Grudge{});
}

TEST(Scenario, OldNamesOfKeysAndValuesAreStillAccepted) {
  const std::string yaml = R"(name: x
teaches: old names
explores: true
demands: yes
spares: 1
arguments: {raftd: [--a]}
joining: {raftd: [--b]}
workload: counter
otherwise:
  steps: [{repeat: {times: 2, steps: [{only: {but: etcd, steps: [{pause: {nodes: n1, lasting: 1s}}]}}]}}]
steps:
  - member: {remove: n2, ask: n1, expect: refused}
  - member: {remove: n2, ask: n1, expect: unanswered}
  - delay: {as: a, from: n1, to: n2, by: 1s, overtaken: yes}
  - send: {as: W, at: n1, increment: 1, session: s, serial: 1, retry_at: n2}
  - answer: {to: W}
  - await: {same_members: [n1, n2]}
  - power_failure: {as: b, nodes: n1}
  - io_error: {as: c, nodes: n1, call: write, error: enospc}
  - slow_disk: {as: d, nodes: n1, delay: 1s}
  - disk_full: {as: e, nodes: n1}
  - corrupt: {as: f, nodes: n1}
)";
  const Scenario scenario = parse_scenario(yaml, "x.yaml");
  EXPECT_EQ(scenario.teaches, "old names");
  EXPECT_TRUE(scenario.explores);
  EXPECT_THAT(scenario.arguments.at("raftd"), ElementsAre("--a"));
  EXPECT_THAT(scenario.joining.at("raftd"), ElementsAre("--b"));
  EXPECT_EQ(scenario.otherwise.at(1).but_on, "etcd");
  ASSERT_EQ(scenario.steps.size(), 11U);
  EXPECT_EQ(std::get<Member>(scenario.steps[0].what).expect, ChangeReply::refused);
  EXPECT_EQ(std::get<Member>(scenario.steps[1].what).expect, ChangeReply::unanswered);
  EXPECT_TRUE(std::get<Delay>(scenario.steps[2].what).overtaken);
}

}  // namespace
}  // namespace ordeal::harness
