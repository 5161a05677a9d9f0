#include <gmock/gmock.h>

#include <algorithm>
#include "harness/spec/script/inference.h"
#include "harness/spec/script/testing/examples.h"

namespace ordeal::harness::script {
namespace {

using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;

// Stands for a target with few of the optional keys.
Target shallow_etcd() {
  Target target = load_target("etcd", ORDEAL_CONFIGS);
  target.status_path.clear();
  target.status_reading.reset();
  target.corruptible.clear();
  return target;
}

Compiled compiled_for(const std::string& target, const std::string& steps) {
  return compile(scenario_with(steps, target), target == "etcd" ? shallow_etcd() : load_target(target, ORDEAL_CONFIGS));
}

TEST(Compile, ChoosesTheFallbackIfTheTargetLacksSomething) {
  const std::string steps =
      "  - invoke: {at: L, increment: 1, session: s, serial: 1}\nworkload: counter\nextra-args: {raftd: []}\n"
      "fallback: {knobs: {snapshots: often}, steps: [{invoke: {at: n1, write: 1}}]}\n";
  EXPECT_THAT(compiled_for("raftd", steps).script.settings.checks, Contains("counter"));
  const Compiled on_etcd = compiled_for("etcd", steps);
  EXPECT_EQ(workloads::name_of(on_etcd.script.settings.workload), "register");
  EXPECT_EQ(on_etcd.script.settings.knobs.at("snapshots"), "often");
  EXPECT_THAT(on_etcd.unsupported, IsEmpty());
}

TEST(Compile, SkipsAWaitForAnEntryThatOnlyEncryptedPacketsCouldShow) {
  const Scenario scenario =
      scenario_with("  - send: {as: W, at: L, write: 1}\n  - await: {logged: W, on: F}\n  - receive: {to: W}");
  Target target = load_target("raftd", ORDEAL_CONFIGS);
  target.peers_encrypted = true;
  EXPECT_THAT(compile(scenario, target).unsupported, IsEmpty());
  target.status_path.clear();
  EXPECT_THAT(compile(scenario, target).unsupported, ElementsAre(HasSubstr("status.last_log_index")));
  target.peers_encrypted = false;
  EXPECT_THAT(compile(scenario, target).unsupported, IsEmpty());
  target.client.templates.keys = KeyFormat::integer;
  EXPECT_THAT(compile(scenario, target).unsupported, ElementsAre(HasSubstr("status.last_log_index")));
}

TEST(Compile, RaisesABulkStepToTheCalibratedVolumeOnlyOnRequest) {
  Target target = load_target("raftd", ORDEAL_CONFIGS);
  target.calibration.value().volumes = {{{5000}, {}, {70, 4096}}};
  for (const auto& [keys, count] : {std::pair("writes: 9", 9U),
                                    {"writes: 9, force: snapshot-install", 5000U},
                                    {"writes: 9, force: snapshot-save", 9U},
                                    {"writes: 900, force: log-rollover", 70U},
                                    {"writes: 9000, force: snapshot-install", 9000U}}) {
    const Script script = compile(scenario_with(std::string("  - bulk: {at: L, ") + keys + "}"), target).script;
    EXPECT_EQ(std::get<Bulk>(script.steps.back().action).count, count) << keys;
  }
}

TEST(Compile, AdaptsStepsAndKnobsToTheTarget) {
  const struct {
    std::string steps, on_raftd, on_etcd;
  } table[] = {
      {"  - invoke: {at: L, read: [lease, linearizable]}", "read: [lease,", "read: linearizable"},
      {"  - sleep: {election-timeouts: 2}", "sleep: 600ms", "sleep: 2s"},
      {"  - sleep: {election-timeouts: 2}\nknobs: {timing: fast}", "sleep: 120ms", "sleep: 400ms"},
      {"  - sleep: {election-timeouts: 2}\nextra-args: {raftd: [--election-timeout=3s]}\nelection-timeout: 3s\n"
       "fallback: {steps: [{sleep: {election-timeouts: 2}}]}",
       "sleep: 6s", "sleep: 2s"},
      {"knobs: {elections: [without-either, without-pre-vote, usual]}", "without-either", "without-pre-vote"},
      {"knobs: {elections: [without-either, default]}", "without-either", "nodes: 3\nsteps:"},
      {"  - assume: [L.term > 1, L != F]", "[L.term > 1, L != F]", "assume: L != F\n  - assume: L.term > 1"},
      {"  - invoke: {at: L, write: 1}\n  - await: {caught-up: F, with: L}", "{at: L, write: 1}",
       "key: scenario-register.x"},
      {"  - send: {as: W, at: L, increment: 1, session: s, serial: 1, retry-at: F}\n  - receive: {to: W}\nworkload: "
       "[counter, register]",
       "increment: 1",
       "write: 1}\n  - receive: {to: W, expect: [ok, fail, info]}\n  - invoke: {by: W, at: F, read: linearizable}\n"
       "  - invoke: {by: W, at: F, write: 1}\n"},
  };
  for (const auto& row : table) {
    EXPECT_THAT(to_yaml(compiled_for("raftd", row.steps).script), HasSubstr(row.on_raftd));
    EXPECT_THAT(to_yaml(compiled_for("etcd", row.steps).script), HasSubstr(row.on_etcd));
    EXPECT_THAT(compiled_for("etcd", row.steps).unsupported, IsEmpty());
  }
}

TEST(Compile, RelaxesAScriptThatIsNotStrict) {
  const std::string steps =
      "  - assert: L.term > 1\n  - invoke: {at: L, read: lease, sees: 1}\n  - sleep: 5s\nstrict: no";
  EXPECT_THAT(to_yaml(compiled_for("raftd", steps).script),
              HasSubstr("within: 3s}\n  - invoke: {at: L, read: lease, expect: [ok, fail, info]}\n  - sleep: 5s\n"));
}

TEST(Compile, LeavesTimeForAnElectionInAScriptThatIsNotStrict) {
  const struct {
    std::string settings;
    int target_timeout, for_leader, for_state;  // seconds
  } table[] = {{"", 1, 3, 1}, {"", 4, 12, 1}, {"election-timeout: 3s", 1, 9, 9}, {"election-timeout: 50ms", 4, 3, 1}};
  for (const auto& row : table) {
    Target target = load_target("raftd", ORDEAL_CONFIGS);
    target.calibration.reset();  // it would stretch every wait
    target.election_timeouts = {{"", std::chrono::seconds(row.target_timeout)}};
    const Script script = compile(scenario_with("  - await: L.term > 1\nstrict: no\n" + row.settings), target).script;
    SCOPED_TRACE(to_yaml(script));
    EXPECT_EQ(std::get<Await>(script.steps.front().action).within, std::chrono::seconds(row.for_leader));
    EXPECT_EQ(std::get<Await>(script.steps.back().action).within, std::chrono::seconds(row.for_state));
    EXPECT_EQ(parse_scenario(to_yaml(script), "stored.yaml", "raftd").script.election_timeout, script.election_timeout);
  }
}

TEST(Compile, RecordsCallsBesideAnyLoadUnderThePrefixOfTheirModel) {
  const std::string steps = R"(  - invoke: {at: L, write: 1}
  - invoke: {at: L, key: scenario-register.x, read: lease}
  - invoke: {at: L, key: c, read: lease}
  - invoke: {at: L, key: c, increment: 1, session: s, serial: 1}
  - invoke: {at: L, key: both, write: 1}
  - invoke: {at: L, key: both, increment: 1, session: s, serial: 2}
load: {workload: {name: )";
  for (const std::string workload : {"register", "counter", "bank", "mixed", "watch"}) {
    const Script script = compiled_for("raftd", steps + workload + "}}").script;
    Names recorded;
    for (const Step& step : script.steps) {
      if (const Call* call = call_in(step); call != nullptr && call->recorded) recorded.push_back(call->key);
    }
    EXPECT_THAT(recorded,
                ElementsAre("scenario-register.x", "scenario-register.x", "scenario-counter.c", "scenario-counter.c"))
        << workload;
  }
}

TEST(Compile, KeepsTheOraclesAsTheyAreWritten) {
  const std::string steps = "  - save-state: [L, F]\n  - await: {clients: continue, within: 30s}\n  - same-state: L\n";
  EXPECT_THAT(to_yaml(compiled_for("etcd", steps).script), HasSubstr(steps));
}

TEST(Compile, SaysWhatTheTargetLacks) {
  const struct {
    std::string steps, reason, supporting = "raftd", lacking = "etcd";
  } table[] = {
      {"  - await: L.term > 1", "no status, which line 5 needs"},
      {"  - corrupt-file: {as: c, nodes: L, kind: wipe}", "no disk.corruptible, which line 5 needs"},
      {"  - kill: {nodes: L, when: {behind: 5}}", "the event behind cannot be detected without status"},
      {"  - await: {when: {that: Leader.term > 5}}", "Leader.term > 5 cannot be detected without status"},
      {"load: {workload: {name: counter}}", "cannot increment"},
      {"knobs: {elections: without-either}", "no knobs.elections.without-either"},
      {"spares: 1\njoin-args: {raftd: [--cluster-name=another]}", "`extra-args` have no entry for etcd"},
      {"  - upgrade: {as: u, nodes: L}", "line 5: the fault \"upgrade\" needs upgrade", "etcd", "raft-server"},
      {"  - backup: L", "no backup, which line 5 needs", "etcd", "raft-server"},
      {"  - recover: L", "no recover, which line 5 needs", "etcd", "raft-server"},
      {"  - move: {member: L, to: n3}", "no move, which line 5 needs", "etcd", "raft-server"},
  };
  for (const auto& [steps, reason, supporting, lacking] : table) {
    EXPECT_THAT(compiled_for(supporting, steps).unsupported, IsEmpty());
    EXPECT_THAT(compiled_for(lacking, steps).unsupported, ElementsAre(HasSubstr(reason)));
  }
  Target target = load_target("raftd", ORDEAL_CONFIGS);
  target.leader.reset();
  EXPECT_THAT(compile(scenario_with(""), target).unsupported, IsEmpty());
}

TEST(Compile, KnowsWhichScriptsRelyOnAnInferredLeader) {
  const Target probed = shallow_etcd();
  Target bare = probed;
  bare.leader.reset();
  const std::pair<std::string, bool> table[] = {
      {"await: {leader: L}", true},
      {"assert: n1.role == n2.role", true},
      {"kill: {target: leader}", true},
      {"kill: {nodes: n1, when: {elected: 1}}", true},
      {"kill: {target: one}", false},
      {"kill: n1", false},
      {"invoke: {at: n1, write: 1, assert: [fail, info]}", false},
  };
  for (const auto& [step, relies] : table) {
    const Script script = parse_scenario("name: x\ndescription: x\nsteps:\n  - " + step, "x.yaml", "etcd").script;
    EXPECT_EQ(relies_on_inferred_leader(script, bare), relies) << step;
    EXPECT_FALSE(relies_on_inferred_leader(script, probed)) << step;
  }
}

TEST(Compile, SkipsOnlyWhatCanBeNeitherReadNorInferred) {
  const Target etcd = shallow_etcd();
  for (const std::string step : {"assert: L.term > 0", "note: {t: L.term}", "report: {i: L.commit_index}"}) {
    EXPECT_THAT(why_skipped(scenario_with("  - " + step).script.steps[1], etcd), HasSubstr("no status"));
  }
  EXPECT_EQ(why_skipped(scenario_with("  - note: {i: L.commit_index}").script.steps[1], etcd), "");
}

TEST(Compile, PacketsStandInForIndexesThatTheTargetDoesNotReport) {
  using enum PacketPattern::Kind;
  Target target = shallow_etcd();
  const auto pattern = [&](const char* text) {
    return packet_pattern(std::get<Condition>(parse_condition(text)), target);
  };
  EXPECT_EQ(pattern("F.last_log_index > base"), (PacketPattern{received, {"F"}, "base"}));
  EXPECT_EQ(pattern("F.commit_index == L.commit_index"), (PacketPattern{in_sync, {"F", "L"}}));
  EXPECT_EQ(pattern("F.applied_index > base"), (PacketPattern{in_sync, {"F"}}));
  EXPECT_EQ(pattern("L.keys == 2"), (PacketPattern{in_sync, {"L"}}));
  EXPECT_EQ(pattern("M.commit_index > L.last_log_index"), (PacketPattern{quiet, {"L", "M"}}));
  for (const char* text : {"F.term > 3", "F.metrics.elections > 3", "L.role == \"follower\"", "now > begun + 300"}) {
    EXPECT_EQ(pattern(text), std::nullopt) << text;
  }
  target.status_path = "/status";
  target.status_reading = StatusReading{.fields = {{"commit_index", {"committed"}}}};
  EXPECT_EQ(pattern("F.commit_index == L.commit_index"), std::nullopt);
  EXPECT_NE(pattern("F.last_log_index > base"), std::nullopt);
  EXPECT_EQ(index_field(Progress::Kind::caught_up, target), "commit_index");
  EXPECT_EQ(index_field(Progress::Kind::committed, target), "");
}

TEST(Compile, ExpectsNoMoreOfAReadThanTheTargetsConsistencyModelGuarantees) {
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
    const std::vector<Step> steps = compile(scenario, target).script.steps;
    EXPECT_EQ(!std::get<Invoke>(steps[1].action).expectation.sees.empty(), row.compares_value);
    EXPECT_EQ(std::get<Send>(steps[2].action).call.recorded, row.lease_is_recorded);
    EXPECT_EQ(std::ranges::count(std::get<Receive>(steps[3].action).expectation.types, checker::EventType::ok) > 0,
              row.lease_may_succeed);
  }
}

TEST(Compile, LetsFewerThanAMajorityCommitOnlyWithFlexibleQuorums) {
  const struct {
    const char* size;
    bool is_flexible, may_succeed;
  } table[] = {
      {"nodes: 4", true, true}, {"spares: 1", true, true}, {"nodes: 3", true, false}, {"nodes: 4", false, false}};
  for (const auto& row : table) {
    Target target = load_target("raftd", ORDEAL_CONFIGS);
    target.has_flexible_quorums = row.is_flexible;
    const Scenario scenario = scenario_with(std::string("  - invoke: {at: L, write: 1, assert: fail}\n") + row.size);
    const Invoke write = std::get<Invoke>(compile(scenario, target).script.steps.back().action);
    EXPECT_EQ(std::ranges::count(write.expectation.types, checker::EventType::ok) > 0, row.may_succeed) << row.size;
  }
}

TEST(Compile, UsesNoCounterOnATargetThatAllowsStaleReads) {
  Target target = load_target("raftd", ORDEAL_CONFIGS);
  target.promises = {{"", {"linearizable-writes"}}};
  EXPECT_EQ(workloads::name_of(compile(shipped("answer-lost"), target).script.settings.workload), "register");
}

}  // namespace
}  // namespace ordeal::harness::script
