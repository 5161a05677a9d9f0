#include "harness/spec/plan/plan.h"

#include <fmt/format.h>
#include <gmock/gmock.h>

#include <filesystem>

#include "harness/spec/testing/refusal.h"

namespace ordeal::harness {
namespace {

namespace fs = std::filesystem;

using nemesis::EventKind;
using nemesis::NodeChoice;
using nemesis::PartitionKind;
using std::chrono::milliseconds;
using std::chrono::seconds;
using testing::IsEmpty;

const fs::path testdata = TESTDATA;

Plan named(const std::string& name) {
  Plan plan;
  plan.name = name;
  return plan;
}

TEST(Plan, NeedsNothingButAName) {
  EXPECT_EQ(load_plan(testdata / "plan_minimal.good.yaml", {}), named("minimal"));
}

TEST(Plan, ChecksAllThatJudgeItsWorkloadUnlessItSaysWhich) {
  const Plan plan = load_plan(testdata / "plan_counter.good.yaml", {});
  EXPECT_EQ(plan.workload, workloads::WorkloadSpec(workloads::CounterSpec{
                               .keys = 2, .operations_per_session = 7, .read_share = 0, .again_percent = 0}));
  EXPECT_EQ(plan.checks, (std::vector<std::string>{"counter", "liveness", "availability", "log-alarms", "status"}));
}

TEST(Plan, SaysEverythingThatItsFileSays) {
  Plan expected = named("full-1.0_x");
  expected.target = "./targets/my raft.yaml";
  expected.nodes = 7;
  expected.duration = seconds(90);
  expected.seed = 18446744073709551615U;
  expected.clients = 3;
  expected.rate = 1500.5;
  expected.timeout = {milliseconds(1500), milliseconds(1500)};
  expected.spares = 2;
  expected.pin = "n7";
  expected.workload = workloads::RegisterSpec{2, 0, 50, "local", 1, 0, 3, 2};
  expected.nemesis = {
      .interval = seconds(10),
      .lasting = {seconds(2), seconds(2)},
      .at_once = 7,
      .faults = {
          {nemesis::KillSpec{{{NodeChoice::one},
                              {NodeChoice::minority},
                              {NodeChoice::majority},
                              {NodeChoice::minority_third},
                              {NodeChoice::leader},
                              {NodeChoice::followers},
                              {NodeChoice::all},
                              {NodeChoice::named, {"n1", "n7"}}}},
           nemesis::DurationRange{seconds(1), seconds(2)}},
          {nemesis::StopSpec{{{NodeChoice::named, {"n2"}}}}},
          {nemesis::PauseSpec{}, nemesis::DurationRange{milliseconds(200), seconds(5)}},
          {nemesis::PartitionSpec{{PartitionKind::isolate_one, PartitionKind::isolate_leader, PartitionKind::halves,
                                   PartitionKind::minority_third, PartitionKind::majorities_ring, PartitionKind::bridge,
                                   PartitionKind::one_way, PartitionKind::random_graph},
                                  nemesis::Scope::clients}},
          {nemesis::PartitionSpec{
              {PartitionKind::partial, PartitionKind::leader_bridge, PartitionKind::leader_edge, PartitionKind::graph},
              nemesis::Scope::nodes,
              {1, 4398046511103}}},
          {nemesis::KillSpec{}},
          {nemesis::KillSpec{{{NodeChoice::one}},
                             {"server", "sentinel"},
                             {10, {milliseconds(1), milliseconds(20)}, {milliseconds(1), milliseconds(80)}}}},
          {nemesis::KillSpec{{{NodeChoice::event}, {NodeChoice::leader}}},
           {},
           nemesis::Trigger{
               .events = {{.kind = EventKind::fsync, .count = 3, .at = nemesis::Place::leader, .text = "wal/0"}},
               .hold = milliseconds(20),
               .within = seconds(2)}},
          {nemesis::TransferSpec{}, nemesis::DurationRange{seconds(1), seconds(1)},
           nemesis::Trigger{.events = {{.kind = EventKind::elected},
                                       {.kind = EventKind::acknowledged, .count = 40},
                                       {.kind = EventKind::append, .count = 2}}}},
          {nemesis::PartitionSpec{},
           {},
           nemesis::Trigger{.events = {{.kind = EventKind::line,
                                        .at = nemesis::Place::follower,
                                        .text = "took \"a\" \\ snapshot"}}}},
          {nemesis::StopSpec{{{NodeChoice::event}}},
           {},
           nemesis::Trigger{
               .events = {{.kind = EventKind::behind, .count = 100, .at = nemesis::Place::named, .node = "n2"}}}},
          {nemesis::DiskFullSpec{{{NodeChoice::event}}}, {}, nemesis::Trigger{.events = {{.kind = EventKind::synced}}}},
          {nemesis::PauseSpec{{{NodeChoice::leader}},
                              {"any"},
                              {90, {milliseconds(10), milliseconds(20)}, {milliseconds(1), milliseconds(2)}}}},
          {nemesis::PartitionSpec{}},
          {nemesis::TransferSpec{}, nemesis::DurationRange{seconds(1), seconds(1)}},
          {nemesis::MembershipSpec{{nemesis::MembershipKind::add, nemesis::MembershipKind::remove_follower,
                                    nemesis::MembershipKind::remove_leader, nemesis::MembershipKind::remove_two,
                                    nemesis::MembershipKind::replace, nemesis::MembershipKind::promote},
                                   5}},
          {nemesis::MembershipSpec{}},
          {nemesis::PowerFailureSpec{{{NodeChoice::all}, {NodeChoice::named, {"n1"}}}, nemesis::Torn::yes},
           nemesis::DurationRange{milliseconds(300), milliseconds(300)}},
          {nemesis::PowerFailureSpec{}},
          {nemesis::IoErrorSpec{{{NodeChoice::leader}},
                                {nemesis::DiskCall::fsync, nemesis::DiskCall::rename},
                                {nemesis::DiskError::enospc}}},
          {nemesis::SlowDiskSpec{{{NodeChoice::minority}}, {milliseconds(5), milliseconds(900)}}},
          {nemesis::DiskFullSpec{{{NodeChoice::followers}}}},
          {nemesis::PacketsSpec{
               {nemesis::PacketKind::delay, nemesis::PacketKind::loss, nemesis::PacketKind::duplicate,
                nemesis::PacketKind::reorder, nemesis::PacketKind::corrupt, nemesis::PacketKind::corrupt_payload,
                nemesis::PacketKind::rate, nemesis::PacketKind::reset, nemesis::PacketKind::late},
               {nemesis::LinkChoice::all, nemesis::LinkChoice::one_link, nemesis::LinkChoice::one_node,
                nemesis::LinkChoice::leader, nemesis::LinkChoice::from_leader, nemesis::LinkChoice::to_leader,
                nemesis::LinkChoice::random},
               nemesis::Scope::peers,
               {milliseconds(75), milliseconds(50), nemesis::Distribution::pareto, 0, 50, 10, 500, milliseconds(250)}},
           nemesis::DurationRange{seconds(1), seconds(3)}},
          {nemesis::PacketsSpec{}},
          {nemesis::ClockSpec{{nemesis::ClockKind::strobe, nemesis::ClockKind::drift},
                              {nemesis::AffectedClock::both, nemesis::AffectedClock::wall},
                              {{NodeChoice::leader}},
                              {milliseconds(4), seconds(262)},
                              {milliseconds(2), milliseconds(2)},
                              {{10'000}, {1'250'000}}},
           nemesis::DurationRange{seconds(3), seconds(3)}},
          {nemesis::ClockSpec{}},
          {nemesis::UpgradeSpec{{{NodeChoice::all}, {NodeChoice::named, {"n2"}}}, true},
           nemesis::DurationRange{seconds(1), seconds(1)}},
          {nemesis::UpgradeSpec{}},
          {nemesis::CorruptFileSpec{{{NodeChoice::minority}}, {nemesis::CorruptKind::truncate}, true}},
          {nemesis::CrashLoopSpec{
              {{NodeChoice::one}}, {3, 3}, {milliseconds(1), milliseconds(80)}, {milliseconds(5), milliseconds(5)}}},
          {nemesis::CrashLoopSpec{}},
          {nemesis::StarveSpec{{{NodeChoice::minority}}, 40, {milliseconds(10), seconds(2)}}},
          {nemesis::StarveSpec{}},
          {nemesis::CorruptFileSpec{{{NodeChoice::one}, {NodeChoice::leader}}, {nemesis::CorruptKind::wipe}}}}};
  expected.knobs = {{"timing", "fast"}, {"snapshots", "often"}};
  expected.checks = {"liveness", "linearizable"};
  expected.recovery_within = seconds(5);
  expected.check_time_limit = std::chrono::hours(1);
  expected.check_memory_limit = std::size_t{512} << 20;
  EXPECT_EQ(load_plan(testdata / "plan_full.good.yaml", {}), expected);
}

TEST(Plan, WithoutFaultsInjectsNothing) {
  for (const std::string file : {"plan_without_nemesis.good.yaml", "plan_without_faults.good.yaml"}) {
    const Plan plan = load_plan(testdata / file, {});
    EXPECT_THAT(plan.nemesis.faults, IsEmpty()) << file;
    EXPECT_THAT(plan.pin, IsEmpty()) << file;
  }
}

TEST(Plan, TakesValuesAsPeopleWriteThem) {
  const Plan plain = parse_plan(
      "{name: x, nodes: 3, duration: 90s, clients: 6, rate: 50, check: {memory-limit: 4GiB}, nemesis: {faults: "
      "[{upgrade: {keep: true}}]}}",
      "plan.yaml", {});
  const Plan habitual = parse_plan(
      "{name: x, nodes: \"3\", duration: 1 min 30 s, clients: 2n, rate: '50', check: {memory-limit: 4G}, nemesis: "
      "{faults: [{upgrade: {keep: yes}}]}}",
      "plan.yaml", {});
  EXPECT_EQ(habitual, plain);
}

TEST(Plan, IsChangedByOverrides) {
  const auto read = [](const std::vector<std::string>& overrides) {
    return parse_plan(
        "name: x\nnodes: 5\nworkload: {mix: {read: 5}}\nnemesis:\n  faults:\n    - kill: {targets: [one]}\n",
        "plan.yaml", overrides);
  };
  EXPECT_EQ(read({"nodes=3"}).nodes, 3);
  EXPECT_EQ(read({"nodes=3", "nodes=4"}).nodes, 4);
  EXPECT_EQ(read({"name=y"}).name, "y");
  EXPECT_EQ(read({"seed=9"}).seed, 9U);
  EXPECT_EQ(read({"pin=n5"}).pin, "n5");
  EXPECT_EQ(read({"pin="}).pin, "");
  EXPECT_EQ(std::get<workloads::RegisterSpec>(read({"workload.mix.read=9"}).workload).read_share, 9);
  EXPECT_EQ(std::get<workloads::RegisterSpec>(read({"workload.mix.read=9"}).workload).write_share, 4);
  EXPECT_EQ(workloads::read_mode_of(read({"workload.read=local"}).workload), "local");
  EXPECT_EQ(read({"nemesis.max-concurrent=2"}).nemesis.at_once, 2);
  EXPECT_EQ(read({"nemesis.duration=1s..2s"}).nemesis.lasting.most, seconds(2));
  EXPECT_EQ(read({"check.time-limit=1s"}).check_time_limit, seconds(1));
  EXPECT_EQ(read({"checks=[liveness]"}).checks, std::vector<std::string>{"liveness"});
  EXPECT_THAT(read({"nemesis.faults=[]"}).nemesis.faults, IsEmpty());
  EXPECT_THAT(read({"nemesis="}).nemesis.faults, IsEmpty());
  const std::vector<nemesis::FaultSpec> kill_leader{{nemesis::KillSpec{{{NodeChoice::leader}}}}};
  EXPECT_EQ(read({"nemesis.faults=[{kill: {targets: [leader]}}]"}).nemesis.faults, kill_leader);
  EXPECT_EQ(read({"nemesis.faults.0.kill.targets=[leader]"}).nemesis.faults, kill_leader);
  EXPECT_EQ(read({"nemesis.faults.0.kill.targets.0=leader"}).nemesis.faults, kill_leader);
}

TEST(Plan, NamesTheOverrideThatIsWrong) {
  const std::string yaml = "name: x\nnodes: 5\nnemesis:\n  faults:\n    - kill: {targets: [one]}\n";
  const std::vector<std::pair<std::string, std::string>> cases{
      {"nodes", "--set nodes: missing \"=\"; use --set path=value, such as nodes=3"},
      {"=3", "--set =3: the path has an empty component; use --set path=value, such as nodes=3"},
      {"workload..keys=3",
       "--set workload..keys=3: the path has an empty component; use --set path=value, such as nodes=3"},
      {"workload.=3", "--set workload.=3: the path has an empty component; use --set path=value, such as nodes=3"},
      {"nodes=0", "--set nodes=0: nodes: 0 is out of range; use a value from 1 to 250"},
      {"nodes=", "--set nodes=: nodes: expected an integer, got no value; use a value from 1 to 250"},
      {"nodse=3", "--set nodse=3: nodse: unknown key; did you mean nodes?"},
      {"workload.mx.read=9", "--set workload.mx.read=9: workload.mx: unknown key; did you mean mix?"},
      {"nemesis.max_concurrent=1",
       "--set nemesis.max_concurrent=1: nemesis.max_concurrent: unknown key; did you mean max-concurrent?"},
      {"nodes.n1=3", "--set nodes.n1=3: nodes: the value \"5\" is not a map or a list; set the whole value instead"},
      {"nemesis.faults.1.kill=",
       "--set nemesis.faults.1.kill=: nemesis.faults: the list has no index \"1\"; use an index from 0 to 0"},
      {"nemesis.faults.x=kill",
       "--set nemesis.faults.x=kill: nemesis.faults: the list has no index \"x\"; use an index from 0 to 0"},
      {"nemesis.faults.-1=kill",
       "--set nemesis.faults.-1=kill: nemesis.faults: the list has no index \"-1\"; use an index from 0 to 0"},
      {"checks=[liveness",
       "--set checks=[liveness: invalid YAML: end of sequence flow not found; check quotes, brackets and indentation"},
      {"nemesis.faults=[{kill: {targets: [leadr]}}]",
       "--set nemesis.faults=[{kill: {targets: [leadr]}}]: nemesis.faults[0].kill.targets[0]: unknown target "
       "\"leadr\"; did you mean leader?"},
      {"duration=-5s", "--set duration=-5s: duration: \"-5s\" is negative; use a duration such as 200ms, 60s or 1m30s"},
      {"name=\xff", "--set name=\\xff: byte 0xff is not UTF-8; save the file as UTF-8 text"},
      {"a.a.a.a.a.a.a.a.a.a.a.a.a.a.a.a.a.a.a.a.a=1",
       "--set a.a.a.a.a.a.a.a.a.a.a.a.a.a.a.a.a.a.a.a.a=1: the path is too deep; use a path such as workload.mix.read"},
  };
  for (const auto& [override, expected] : cases) {
    EXPECT_EQ(refusal_by([&, &set = override] { parse_plan(yaml, "plan.yaml", {set}); }), expected);
  }
}

TEST(Plan, ThatCannotBeReadSaysWhatWasLookedFor) {
  const fs::path folder = testdata;
  const auto message = [](const fs::path& file) { return refusal_by([&] { load_plan(file, {}); }); };
  EXPECT_EQ(message(""), "the plan path is empty; specify the path of a plan");
  EXPECT_EQ(message(folder), folder.string() + ": is a directory; specify a plan file");
  EXPECT_EQ(message(folder / "plan_minimal.god.yaml"),
            fmt::format("{0}/plan_minimal.god.yaml: no such file; did you mean {0}/plan_minimal.good.yaml?",
                        folder.string()));
  EXPECT_EQ(message("/nowhere/at/all.yaml"),
            "/nowhere/at/all.yaml: no such file; looked for /nowhere/at/all.yaml; specify the path of a plan, such as "
            "configs/quickstart.yaml");
  const std::string far = "/nowhere/" + std::string(200, 'x') + "/plan.yaml";
  EXPECT_TRUE(message(far).starts_with(far + ": no such file; ")) << "a path that was cut names nothing";
  EXPECT_EQ(message("/dev/zero"), "/dev/zero: the file exceeds the 1 MiB limit for a plan; check the path");
  EXPECT_EQ(message(folder / "plan_full.good.yaml" / "x"),
            fmt::format("{0}/plan_full.good.yaml/x: no such file; looked for {0}/plan_full.good.yaml/x; specify the "
                        "path of a plan, such as configs/quickstart.yaml",
                        folder.string()));
}

TEST(Plan, WrittenAsYamlSpellsOutEveryDefault) {
  EXPECT_EQ(to_yaml(named("x")), R"(name: x
target: raftd
hosts: []
nodes: 5
spares: 0
duration: 1m
clients: 10
rate: 0
bursts: none
value-bytes: 0
client-behaviors: auto
timeout: 2s
pin: ""
workload:
  name: register
  keys: 5
  hot-percent: 0
  operations-per-key: 300
  read: linearizable
  mix: {read: 5, write: 4, cas: 1}
  readers: 0
nemesis:
  interval: 5s
  duration: 1s..8s
  max-concurrent: 1
  episodes: none
  faults: []
knobs: {}
checks: [linearizable, liveness, availability, log-alarms, status]
consistency: []
availability: {within: 10s}
recovery: {within: 20s}
check: {time-limit: 5m, memory-limit: 4GiB}
)");
}

TEST(Plan, MayShapeTheLoad) {
  const Plan plan = parse_plan(
      "{name: x, clients: 3000, bursts: {duration: 1s, gap: 100ms..5s}, value-bytes: 9000, workload: {hot-percent: "
      "80}}",
      "plan.yaml", {});
  EXPECT_EQ(plan.bursts, (Bursts{.lasting = {seconds(1), seconds(1)}, .apart = {milliseconds(100), seconds(5)}}));
  EXPECT_EQ(plan.value_bytes, 9000U);
  EXPECT_EQ(std::get<workloads::RegisterSpec>(plan.workload).hot_percent, 80);
  EXPECT_EQ(parse_plan(to_yaml(plan), "plan.yaml", {}), plan);
  EXPECT_EQ(parse_plan("{name: x, bursts: {}}", "plan.yaml", {}).bursts, Bursts());
  EXPECT_EQ(parse_plan("{name: x, bursts: none}", "plan.yaml", {}).bursts, std::nullopt);
}

TEST(Plan, MayDemandThatAHealthyLeaderIsLeftAlone) {
  const auto checks = [](const std::string& more) {
    return parse_plan("{name: x" + more + "}", "plan.yaml", {}).checks;
  };
  EXPECT_THAT(checks(""), testing::Not(testing::Contains("steady-leader")));
  EXPECT_THAT(checks(", checks: [linearizable, steady-leader]"), testing::ElementsAre("linearizable", "steady-leader"));
}

TEST(Plan, OfTheQuickstartInjectsEveryKindOfFaultThatNeedsNothingOfTheTarget) {
  const Plan plan = load_plan(fs::path(ORDEAL_CONFIGS) / "quickstart.yaml", {});
  EXPECT_EQ(plan.nodes, 5);
  EXPECT_EQ(plan.duration, seconds(30));
  EXPECT_EQ(plan.nemesis.faults.size(), 4U)
      << "transfer and membership are the target's to know, packets need more of the kernel";
}

}  // namespace
}  // namespace ordeal::harness
