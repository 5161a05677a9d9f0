#include <gmock/gmock.h>

#include "harness/spec/script/names.h"
#include "harness/spec/script/testing/examples.h"
#include "harness/spec/testing/refusal.h"

namespace ordeal::harness::script {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::SizeIs;

TEST(Scenario, StepsKeepTheirLineAndText) {
  const Scenario scenario = scenario_with("  - kill: L   # at once\n");
  ASSERT_THAT(scenario.script.steps, SizeIs(2));
  EXPECT_EQ(scenario.script.steps[1].line, 5);
  EXPECT_EQ(scenario.script.steps[1].text, "kill: L");
  EXPECT_TRUE(scenario.script.steps[1].action == Action(Inject{.fault = nemesis::Kill(), .nodes = {"L"}}));
}

TEST(Scenario, RepetitionsAreWrittenOut) {
  const Scenario scenario = scenario_with("  - repeat: {times: 3, steps: [{pause: L}, {resume: L}]}\n");
  ASSERT_THAT(scenario.script.steps, SizeIs(7));
  EXPECT_THAT(scenario.script.steps[6].text, HasSubstr("(3 of 3)"));
}

TEST(Scenario, AnOnlyBlockMayLeaveItsRequestInFlight) {
  const Scenario scenario = scenario_with("  - only: {on: raftd, steps: [send: {as: W, at: L, write: 1}]}\n");
  EXPECT_THAT(scenario.script.steps, SizeIs(2));
}

TEST(Scenario, InvalidInputIsRejectedWithItsLocation) {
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
       "the monotonic clock cannot go backward"},
      {"  - clock: {as: c, nodes: L, kind: strobe, clock: both, by: 1s, period: 1ms}\n",
       "the monotonic clock cannot go backward"},
      {"  - clock: {as: c, nodes: L, kind: drift, rate: fast}\n", "invalid clock rate"},
      {"  - corrupt-file: {as: c, nodes: L, kind: rot}\n", "rot"},
      {"  - cut: {as: d, between: L, and: [F, K]}\n", "x.yaml:5:39: steps[1].cut.and: unknown node \"K\""},
      {"  - disk-full: {nodes: L}\n", "name the fault"},
      {"  - disk-full: {as: d}\n", "specify the nodes"},
      {"  - io-error: {as: d, nodes: L}\n", "call: missing required key"},
      {"  - slow-disk: {as: d, nodes: L, delay: 0s}\n", "must be at least"},
      {"  - kill: {nodes: L, target: leader}\n", "targets twice"},
      {"  - kill: {target: event}\n", "requires a trigger"},
      {"  - kill: {recorded: {nodes: [n4]}}\n", "the nodes are n1 to n3"},
      {"  - kill: {nodes: L, when: {fsync: 1, at: K}}\n", "unknown node \"K\""},
      {"  - kill: {nodes: L, when: {that: Leader.term > t}}\n", "unknown variable \"t\""},
      {"  - membership: {as: m, kind: add}\n", "needs a spare node"},
      {"  - await: Leader.term > 1\n", "unknown node \"Leader\""},
      {"  - await: {logged: W, on: F}\n", "no request named \"W\""},
      {"  - await: {caught-up: F}\n", "with: missing required key"},
      {"  - await: {injected: p}\n", "no fault named \"p\""},
      {"  - transfer: {as: t, nodes: [F, G]}\n", "one new leader"},
      {"  - partition: {as: p, recorded: {nodes: [n1]}}\n", "the only choice is grudge"},
      {"  - membership: {as: m, nodes: F}\n", "nodes: unknown key"},
      {"  - send: {as: W, at: L, write: 1}\n  - only: {on: raftd, steps: [receive: {to: W}]}\n", "both be inside"},
      {"  - bulk: {at: L}\n", "specifies no operations"},
      {"  - bulk: {at: K, writes: 1}\n", "unknown node"},
      {"  - bulk: {at: L, writes: 1, reads: 1}\n", "cannot be combined with writes"},
      {"  - bulk: {at: L, writes: 1, keys: 0}\n", "out of range"},
      {"  - bulk: {at: L, writes: 1, bytes: 100GiB}\n", "use at most 64MiB"},
      {"  - invoke: {at: L, write: 1, bytes: 100GiB}\n", "use at most 64MiB"},
      {"  - bulk: {at: L, deletes: 1, bytes: 1KiB}\n", "applies only to writes"},
      {"  - await: {when: {sent: 1, count: 2}}\n", "applies only to the line event"},
      {"  - load: pause\n", "no background load"},
      {"  - only: {on: etcd, steps: [{kill: K}]}\n", "unknown node"},
      {"  - only: {on: raftd, steps: [{note: {t: now}}]}\n  - await: now > t\n", "unknown variable"},
      {"  - clock: {as: c, nodes: L, kind: freeze, clock: both}\nload: {workload: {read: lease}}", "lease reads rely"},
      {"load: {workload: {name: any}}\n", "name one workload"},
      {"load: {}\nworkload: counter\n", "cannot be combined with load"},
      {"nodes: 3..5\n", "specify one number"},
      {"nodes: 3\nhosts: [a, b]\n", "need one host each"},
      {"join-args: {raftd: [--a]}\n", "has no spares"},
  };
  for (const auto& row : table) {
    EXPECT_THAT(refusal_by([&] { scenario_with(row.steps); }), HasSubstr(row.complaint)) << row.steps;
  }
}

TEST(Scenario, FaultsAreReadWithTheirAmounts) {
  const Scenario scenario = scenario_with(
      "  - clock: {as: c, nodes: L, kind: jump, by: -60s}\n"
      "  - clock: {as: d, nodes: F, kind: drift, clock: both, rate: 2}\n"
      "  - delay: {as: e, from: [L], to: [F, clients], by: 300ms}\n"
      "  - invoke: {at: L, write: 1, bytes: 2KiB}\n");
  const auto jump = std::get<nemesis::ClockChange>(std::get<Inject>(scenario.script.steps[1].action).fault);
  EXPECT_EQ(jump.by, std::chrono::seconds(-60));
  EXPECT_EQ(jump.clock, nemesis::AffectedClock::wall);
  const auto drift = std::get<nemesis::ClockChange>(std::get<Inject>(scenario.script.steps[2].action).fault);
  EXPECT_EQ(drift.rate_ppm, 2'000'000);
  EXPECT_EQ(drift.clock, nemesis::AffectedClock::both);
  EXPECT_EQ(std::get<nemesis::Packets>(std::get<Inject>(scenario.script.steps[3].action).fault).settings.delay,
            std::chrono::milliseconds(300));
  EXPECT_EQ(std::get<Invoke>(scenario.script.steps[4].action).call.bytes, 2048u);
}

TEST(Scenario, StepsArePrintedAsTheyAreWritten) {
  const std::string before =
      "  - send: {as: W, at: L, write: 1}\n  - receive: {to: W}\n  - kill: {as: q, nodes: G}\n  - ";
  for (const char* step : {
           "kill: [L, F]",
           "stop: L",
           "start: L",
           "resume: [L, F]",
           "heal: all",
           "pause: {nodes: L, duration: 200ms}",
           "cut: {as: d, between: L, and: [F, clients]}",
           "drop: {from: L, to: F, duration: 1s, at: 0s}",
           "delay: {as: d, from: L, to: F, by: 300ms, reorder: yes}",
           "packets: {as: d, between: L, and: F, kind: loss, jitter: 0s, percent: 5}",
           "power-failure: {as: d, nodes: L}",
           "clock: {as: d, nodes: L, kind: drift, rate: 0.5}",
           "transfer: {duration: 1s, seed: 7}",
           "transfer: {from: L, to: F, expect: failed, within: 50ms}",
           "member: {remove: F, at: L, expect: rejected}",
           "pause: {as: p, target: event, when: [{fsync: 2, at: L, file: snap}], hold: 5ms, within: 9s}",
           R"(partition: {as: d, recorded: {"grudge":{"clients":["n2"],"n2":["clients","n1"]}}})",
           "await: {when: [{that: Leader.term > F.term}], within: 5s}",
           "await: {elected: M, not: L}",
           "await: {needs: [L.term > 1, F != L], within: 1s}",
           "await: {caught-up: [F, G], with: L, may-not-happen: yes}",
           "await: {committed: W, on: F}",
           "await: {injected: q}",
           R"(await: {line: "a: #b", in: L})",
           "sleep: 200ms",
           "bulk: {at: L, deletes: 9}",
           "bulk: {at: L, reads: 9, keys: 1, first-key: 5, timeout: 1s, within: 3s, wait: no}",
           "bulk: {at: L, writes: 9, bytes: 1MiB, concurrency: 4, sessions: yes}",
           R"(kill: {nodes: F, when: [{line: "", count: 3, at: F}, {sent: 2}], within: 5s, during: recovery})",
           "await: {when: [{received: 1, at: leader}, {received-bytes: 300000000, at: F}], within: 5s}",
           "sleep: {election-timeouts: 4}",
           "load: pause",
           R"(invoke: {by: a, at: L, key: "null", cas: [nil, -2], timeout: 1s, needs: ok})",
           "report: {new terms: L.term - 1 + now}",
       }) {
    EXPECT_EQ(to_yaml(scenario_with(before + step + "\nload: {}").script.steps.back()), step);
  }
}

TEST(Scenario, EveryKindOfFaultSurvivesPrinting) {
  Script script = scenario_with("nodes: 5\nspares: 1\n").script;
  nemesis::FaultKinds::for_each([&]<typename Spec>(std::type_identity<Spec>) {
    const nemesis::Schedule schedule = nemesis::draw_schedule({.faults = {{Spec()}}}, std::chrono::minutes(2), 1);
    EXPECT_FALSE(schedule.empty()) << Spec::Fault::name;
    script.steps.clear();
    for (const nemesis::ScheduledFault& one : schedule) {
      script.steps.push_back({Inject{.fault = one.fault, .seed = one.draw, .at = one.at, .duration = one.lasting}});
    }
    EXPECT_TRUE(printed_and_parsed(script) == script) << to_yaml(script);
  });
}

TEST(Scenario, HostsAndEveryWorkloadSurvivePrinting) {
  workloads::Workloads::for_each([&]<typename Spec>(std::type_identity<Spec>) {
    const Script script =
        scenario_with("hosts: [me@a, b, c, d]\nseed: 4\nload: {clients: 2n, value-bytes: 900, workload: {name: " +
                      std::string(Spec::name) + "}}")
            .script;
    EXPECT_EQ(script.settings.clients, 8);
    EXPECT_EQ(script.settings.checks, workloads::checks_of(Spec()));
    EXPECT_TRUE(printed_and_parsed(script) == script) << to_yaml(script);
  });
}

TEST(Scenario, ANameThatDiffersFromTheFileMustBeADirectoryName) {
  EXPECT_THAT(refusal_by([] { parse_scenario("name: ../x", "scenario.yaml", "raftd"); }),
              HasSubstr("not a valid directory name"));
}

TEST(Scenario, IsIllFormedWithoutAStepThatAnotherNeeds) {
  const Script whole =
      scenario_with(
          "  - send: {as: W, at: L, write: 1}\n  - receive: {to: W}\n  - disk-full: {as: d, nodes: F}\n  - heal: d\n")
          .script;
  for (int removed = 0; removed < 5; ++removed) {
    Script script = whole;
    script.steps.erase(script.steps.begin() + removed);
    EXPECT_EQ(is_well_formed(script), removed == 4) << removed;
  }
}

TEST(Scenario, TheNodesOfAStepCanBeReplaced) {
  Step step = scenario_with("  - drop: {as: d, from: L, to: [F, clients]}\n").script.steps.back();
  for (std::string* node : node_references(step)) *node += "2";
  EXPECT_EQ(to_yaml(step), "drop: {as: d, from: L2, to: [F2, clients]}");
}

}  // namespace
}  // namespace ordeal::harness::script
