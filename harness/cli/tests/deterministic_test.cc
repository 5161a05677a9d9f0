// Deterministic mode as a user runs it.

#include <fstream>
#include <set>

#include "harness/cli/testing/ordeal_program.h"
#include "harness/cluster/builds/find_binary.h"
#include "simulator/supervisor/simulate.h"

namespace ordeal::harness {
namespace {

class DeterministicMode : public OrdealRunsOnClusters {
 protected:
  void SetUp() override {
    OrdealRunsOnClusters::SetUp();
    ORDEAL_SKIP_UNLESS_POSSIBLE(simulator::why_unavailable());
  }

  // `before` is a shell command that runs at each start of raftd.
  void write_target(const std::string& before) {
    write_all(folder_ / "start.sh", before + "\nexec \"$@\"\n");
    write_all(folder_ / "mine.yaml", R"(extends: raftd
status: null
tls: {generate: true}
calibration: {startup: 50ms, failover: 400ms, rate: 2000}
command: [sh, "${here}/start.sh", "${binary}", "--id=${id}", "--cluster=${id}=${ip}:7100",
          "--client-address=${ip}:8100", "--data=${data}"]
)");
    // The node elects itself after 300 to 600 ms, and shrinking halves the first wait. Half of it suffices with every
    // seed and a quarter with almost none, so the result does not depend on which seeds a candidate gets.
    write_all(folder_ / "steps.yaml", R"(name: steps
description: x
nodes: 1
steps:
  - sleep: 1240ms
  - invoke: {at: n1, write: 41}
  - pause: {target: all, duration: 50ms}
  - sleep: 100ms
  - kill: {target: all, duration: 50ms}
  - sleep: 1s
  - invoke: {at: n1, read: linearizable}
)");
  }
  Finished run_steps(const std::string& before) {
    write_target(before);
    return ordeal({"scenario", "./steps.yaml", "--target=./mine.yaml", "--deterministic", "--run-dir=run"});
  }
  std::string stored(const std::string& file) const { return read_all(folder_ / "run" / file); }
};

TEST_F(DeterministicMode, RepeatsManyKindsOfFaultByteForByteFromAnotherShell) {
  const Finished run = ordeal({"run", "every-fault", "--deterministic", "--seed=1", "--rate=30", "--time-limit=20",
                               "--set=nemesis.interval=500ms", "--set=nemesis.duration=200ms..500ms", "--run-dir=run"});
  ASSERT_EQ(run.exit_code, 0) << run.out << run.err;
  EXPECT_TRUE(has_parts(run.out, {"  clock", "  io-error", "  membership", "  packets", "  power-failure", "  transfer",
                                  " --deterministic"}));
  const Finished replay = ordeal({"replay", "run", "--pcap", "--log-level=debug", "--firewall=iptables"},
                                 [] { return ::setenv("HOME", "/elsewhere", 1) == 0; });
  ASSERT_EQ(replay.exit_code, 0) << replay.out << replay.err;
  EXPECT_TRUE(contains(replay.out, "identical    1 of 1"));
  const fs::path again = fs::directory_iterator(folder_ / "store")->path() / "1";
  for (const char* file : {"history.jsonl", "nodes/n1/stderr.log"})
    EXPECT_TRUE(!stored(file).empty() && stored(file) == read_all(again / file)) << file;
}

TEST_F(DeterministicMode, GivesNodesAnEnvironmentOfOneSizeInEveryShell) {
  run_steps("env | wc -c");
  ordeal({"scenario", "./steps.yaml", "--target=./mine.yaml", "--deterministic", "--run-dir=other"},
         [] { return ::setenv("HOME", "/elsewhere", 1) == 0 && ::setenv("PATH", "/other:/usr/bin:/bin", 1) == 0; });
  EXPECT_NE(stored("nodes/n1/stdout.log"), "");
  EXPECT_EQ(stored("nodes/n1/stdout.log"), read_all(folder_ / "other/nodes/n1/stdout.log"));
}

TEST_F(DeterministicMode, RepeatsARunOrItsBundleWithACopyOfTheBinary) {
  write_target("rm -f data/*");
  write_all(folder_ / "long.yaml", read_all(folder_ / "steps.yaml") + "  - sleep: 10s\nexploratory: true\n");
  ASSERT_EQ(ordeal({"scenario", "./long.yaml", "--target=./mine.yaml", "--deterministic", "--run-dir=run"}).exit_code,
            1);
  ASSERT_TRUE(exists(folder_ / "run/nodes/n1/frozen"));
  fs::copy(fs::path(ORDEAL_PROGRAM).replace_filename("raftd"), folder_);
  ASSERT_EQ(ordeal({"report", "run", "--bundle", "--to=bundle.tar.gz"}).exit_code, 0);
  for (const char* source : {"run", "bundle.tar.gz"}) {
    const Finished replay = ordeal({"replay", source, "--binary=./raftd", "--trust"});
    EXPECT_TRUE(has_parts(replay.out, {"identical    1 of 1", "failed       1 of 1"})) << replay.err;
  }
}

TEST_F(DeterministicMode, NamesWhatItRefusedANodeThatThenExits) {
  EXPECT_TRUE(has_parts(run_steps("cat /proc/vmstat || exit").err, {"n1 failed", "refused /proc/vmstat"}));
  EXPECT_TRUE(contains(stored("nodes/n1/stderr.log"), "refused /proc/vmstat"));
}

TEST_F(DeterministicMode, GeneratesTheSameCertificatesInAReplay) {
  run_steps("cat tls/*");
  EXPECT_TRUE(contains(stored("nodes/n1/stdout.log"), "BEGIN CERTIFICATE"));
  EXPECT_TRUE(has_parts(ordeal({"replay", "run"}).out, {"identical    1 of 1"}));
}

TEST_F(DeterministicMode, NamesTheFirstDivergenceOfATargetThatKeepsStateOutside) {
  const std::string outside = (folder_ / "outside").string();
  for (const auto& [command, expected] :
       {std::pair("cat " + outside, "nodes/n1/stdout.log:2: the first run has \"0.1\"; the second has \"0.2\""),
        {"sleep $(cat " + outside + ")", "called clock_nanosleep"}}) {
    fs::remove_all(folder_ / "run");
    write_all(outside, "0.1\n");
    run_steps(command);
    write_all(outside, "0.2\n");
    const Finished replay = ordeal({"replay", "run"});
    EXPECT_EQ(replay.exit_code, 255);
    EXPECT_TRUE(has_parts(replay.out, {"identical    0 of 1", expected}));
  }
}

TEST_F(DeterministicMode, EndsWithoutAVerdictAtAnUnsupportedCallAndKeepsTheLogs) {
  const Finished run = run_steps("echo before; ipcmk --queue");
  EXPECT_EQ(run.exit_code, 255);
  EXPECT_TRUE(has_parts(run.err, {"thread \"ipcmk\" of n", "unsupported system call msgget"}));
  EXPECT_EQ(stored("results.json"), "");
  EXPECT_TRUE(contains(stored("nodes/n1/stdout.log"), "before"));
  EXPECT_TRUE(contains(ordeal({"replay", "run"}).err, "cannot be repeated exactly"));
}

TEST_F(DeterministicMode, FindsTheFaultThatCausedAFailureAndShrinksToIt) {
  ASSERT_EQ(run_steps("rm -f data/*").exit_code, 1);
  EXPECT_FALSE(contains(stored("report.html"), "is exactly repeatable"));
  const Finished explained = ordeal({"explain", "run", "--runs=4"});
  EXPECT_TRUE(has_parts(explained.out, {"is exactly repeatable", "In real time", "In between, fault #2 (kill"}));
  EXPECT_TRUE(contains(stored("report.html"), "Causality curve"));
  ASSERT_EQ(ordeal({"shrink", "run"}).exit_code, 0);
  EXPECT_TRUE(contains(stored("shrunk-scenario.yaml"), "kill"));
  EXPECT_FALSE(contains(stored("shrunk-scenario.yaml"), "pause"));
  EXPECT_EQ(ordeal({"scenario", "run/shrunk-scenario.yaml", "--target=./mine.yaml", "--deterministic"}).exit_code, 1);
}

TEST_F(DeterministicMode, ShrinksAnOutageToStepsThatACorrectBuildPasses) {
  const fs::path raftd = fs::path(ORDEAL_PROGRAM).replace_filename("raftd");
  const std::string broken = "--binary=" + raftd.string() + "-mutant-transfer-drop";
  ASSERT_EQ(ordeal({"scenario", "failed-hand-over-ends", broken, "--deterministic", "--run-dir=run"}).exit_code, 1);
  const Finished shrunk = ordeal({"shrink", "run", "--control", raftd});
  EXPECT_TRUE(has_parts(shrunk.out, {"(originally 9)", "passed on", "shrink run --regression --control="}))
      << shrunk.err;
  // Whether the outage needs the write after the transfer depends on the interleaving, which differs between builds.
  const std::string scenario = stored("shrunk-scenario.yaml");
  const std::string needed =
      "  - await: {leader: L, followers: [F, G]}\n  - kill: F\n  - transfer: {from: L, to: F, expect: failed}\n";
  EXPECT_TRUE(scenario.ends_with("steps:\n" + needed) ||
              scenario.ends_with("steps:\n" + needed + "  - invoke: {at: L, write: 2}\n"))
      << scenario;
  EXPECT_EQ(ordeal({"scenario", "run/shrunk-scenario.yaml", "--deterministic"}).exit_code, 0);
}

TEST_F(DeterministicMode, WritesARegressionTestThatFailsWithOtherSeedsUntilTheFix) {
  ASSERT_EQ(run_steps("rm -f data/*").exit_code, 1);
  const Finished shrunk = ordeal({"shrink", "run", "--regression"});
  EXPECT_TRUE(has_parts(shrunk.out, {"10 of 10", "3 seeds in a row"})) << shrunk.err;
  EXPECT_FALSE(contains(stored("regression.yaml"), "pause"));
  const auto repeat = [this] {
    return ordeal({"scenario", "run/regression.yaml", "--target=./mine.yaml", "--deterministic", "--seed=900",
                   "--test-count=3"})
        .out;
  };
  EXPECT_TRUE(contains(repeat(), "3 failed"));
  write_target("");
  EXPECT_TRUE(contains(repeat(), "3 passed"));
  EXPECT_TRUE(contains(ordeal({"report", "run", "--bundle"}).out, "regression.yaml"));
}

TEST_F(DeterministicMode, WritesARegressionTestThatAFixPassesEvenWithoutTimeToShrink) {
  write_target("rm -f data/*");
  // The node syncs nothing while its disk is slow.
  write_all(folder_ / "idle.yaml", R"(name: idle
description: x
exploratory: yes
nodes: 1
steps:
  - sleep: 1s
  - invoke: {at: n1, write: 41}
  - slow-disk: {nodes: n1, delay: 5ms, duration: 50ms}
  - kill: {target: all, duration: 50ms}
  - sleep: 1s
  - invoke: {at: n1, read: linearizable}
)");
  const Words scenario{"scenario", "--target=./mine.yaml", "--deterministic"};
  ASSERT_EQ(ordeal(with(scenario, {"./idle.yaml", "--run-dir=run"})).exit_code, 1);
  EXPECT_TRUE(contains(ordeal({"shrink", "run", "--regression", "--budget=1ms"}).err, "a larger --budget"));
  EXPECT_EQ(ordeal(with(scenario, {"run/regression.yaml", "--run-dir=unfixed"})).exit_code, 1);
  EXPECT_TRUE(contains(ordeal({"report", "unfixed"}).out, " report unfixed --bundle"));
  write_target("");
  EXPECT_EQ(ordeal(with(scenario, {"./idle.yaml"})).exit_code, 2);
  EXPECT_EQ(ordeal(with(scenario, {"run/regression.yaml"})).exit_code, 0);
}

TEST_F(DeterministicMode, IsGivenUpByACampaignIfTheServerCannotRunButNotIfItLosesData) {
  write_all(folder_ / "one.yaml", "extends: ./mine.yaml\nnodes: 1\n");
  write_all(folder_ / "night.yaml", "name: night\nplans: [{scenario: sweep, times: 1}]\n");
  for (const auto& [before, can_run] : {std::pair{"rm -f data/*", true}, {"ipcmk --queue", false}}) {
    write_target(before);
    const Finished night = ordeal({"campaign", "./night.yaml", "--target=./one.yaml"});
    EXPECT_EQ(night.exit_code == 1, can_run) << night.out << night.err;
    EXPECT_NE(night.err.find("only real time") != std::string::npos, can_run) << night.err;
    EXPECT_TRUE(contains(night.err, "store/campaigns/night/simulation-trial-1"));
    EXPECT_TRUE(fs::exists(folder_ / "store/campaigns/night/simulation-trial-1/nodes"));
  }
}

TEST_F(DeterministicMode, SweepsFindAnEarlyAcknowledgementAndPassItsCorrectTwin) {
  write_all(folder_ / "steps.yaml",
            "{name: steps, description: x, steps: [await: {leader: L}, invoke: {at: L, write: 1}]}");
  const fs::path mutant = fs::path(ORDEAL_PROGRAM).replace_filename("raftd-mutant-follower-ack-before-fsync");
  const Finished broken = ordeal({"scenario", "./steps.yaml", "--sweep", "--binary", mutant});
  ASSERT_EQ(broken.exit_code, 1) << broken.out << broken.err;
  ASSERT_TRUE(has_parts(broken.out, {" in real time", "ordeal replay store/sweeps/"}));
  const std::string rest = broken.out.substr(broken.out.find("store/sweeps/"));
  EXPECT_EQ(ordeal({"scenario", rest.substr(0, rest.find('\n')) + "/scenario.yaml", "--deterministic"}).exit_code, 0);
}

TEST_F(DeterministicMode, SweepsCompleteWhatAShardHasLeftEvenOnASingleNode) {
  write_all(folder_ / "steps.yaml", "{name: steps, description: x, nodes: 1, steps: [invoke: {at: n1, write: 1}]}");
  EXPECT_TRUE(contains(ordeal({"scenario", "./steps.yaml", "--sweep", "--shard=1/2"}).out,
                       "To try the rest, repeat this command with --resume and without --shard."));
  const Finished correct = ordeal({"scenario", "./steps.yaml", "--sweep", "--resume"});
  EXPECT_EQ(correct.exit_code, 0) << correct.err;
  EXPECT_TRUE(contains(correct.out, "raftd recovered from each"));
}

TEST_F(DeterministicMode, LetsACampaignContinueTheSweepOfTheNightBefore) {
  write_all(folder_ / "night.yaml", "name: night\ndeterministic: yes\nplans: [{scenario: sweep, times: 3}]\n");
  for (const char* seed : {"--seed=1", "--seed=2"}) {
    const Finished night = ordeal({"campaign", "./night.yaml", "--jobs=1", seed});
    EXPECT_EQ(night.exit_code, 0) << night.err;
    EXPECT_TRUE(has_parts(night.out, {"3 runs passed\n", "Sweep: ", "Some points are unknown"}));
  }
  const fs::path sweep = *fs::directory_iterator(folder_ / "store/sweeps");
  std::ifstream journal(sweep / "night-build-1-shard-1-of-1.jsonl");
  std::set<std::string> attempts;
  for (std::string line; std::getline(journal, line);) attempts.insert(line);
  EXPECT_EQ(attempts.size(), 6U);
  EXPECT_EQ(std::ranges::count_if(attempts, [](const std::string& line) { return contains(line, "listing each"); }), 1)
      << "the next survey waits until some of the listed points have been disturbed";
}

TEST_F(DeterministicMode, ExpectsServiceOfANodeOnlyIfItsUnansweredRemovalDidNotCommitLater) {
  const std::string begin = R"(name: late
description: x
steps:
  - await: {leader: L, followers: [F, G]}
  - invoke: {at: L, write: 1}
  - await: {caught-up: [F, G], with: L}
)";
  const std::pair<const char*, const char*> cases[] = {{R"(
  - member: {remove: G, at: L}
  - kill: F
  - member: {remove: L, at: L, expect: no-response, within: 1s}
  - start: F
)",
                                                        "through 1 node"},
                                                       {R"(
  - cut: {as: alone, between: L, and: [F, G]}
  - member: {remove: F, at: L, expect: no-response, within: 50ms}
  - await: {leader: M, not: L}
)",
                                                        "through each of 3 nodes"}};
  for (const auto& [steps, recovery] : cases) {
    write_all(folder_ / "late.yaml", begin + steps);
    const Finished run = ordeal({"scenario", "./late.yaml", "--deterministic", "--json"});
    EXPECT_EQ(run.exit_code, 0) << steps << run.err;
    EXPECT_TRUE(contains(run.out, recovery));
  }
}

TEST_F(DeterministicMode, DoesNotBlameARemovedLeaderThatExitsBeforeItsFollowerLearnsOfTheCommit) {
  if (!find_binary("etcd", {})) GTEST_SKIP() << "etcd is not on PATH; ./test.sh unpacks it";
  write_all(folder_ / "steps.yaml", R"(name: two
description: x
nodes: 2
exploratory: yes
knobs: {timing: usual}
steps:
  - await: {leader: L, followers: [F]}
  - invoke: {at: L, write: 1}
  - sleep: 6s  # until etcd accepts changes
  - drop: {as: commit, from: L, to: F, when: {file-operation: "sync member/wal/#-#.wal", at: F}}
  - member: {remove: L, at: L, expect: any, within: 1s}
  - sleep: 3s
  - kill: F
  - heal: all
)");
  const Finished run = ordeal({"scenario", "./steps.yaml", "--target=etcd", "--deterministic", "--steps"});
  EXPECT_EQ(run.exit_code, 0) << run.out << run.err;
  EXPECT_TRUE(contains(run.out + run.err, "whose removal is undecided"));
}

TEST_F(DeterministicMode, HoldsOnlyWhatHasReachedAPoint) {
  write_all(folder_ / "steps.yaml", R"(name: steps
description: x
nodes: 2
knobs: {timing: slow}
steps:
  - await: {leader: L, followers: [F]}
  - invoke: {at: L, write: 1}
  - stall: {as: sync, nodes: F, when: {file-operation: "sync wal-#.log", at: F}}
  - invoke: {at: L, write: 2, timeout: 100ms, expect: info}
  - assume: F.role == "follower"
  - heal: sync
  - invoke: {at: L, write: 3, timeout: 100ms}
  - stall: {as: thread, nodes: F, when: {thread: 1 after futex, at: F}}
  - invoke: {at: L, write: 4, timeout: 100ms, expect: info}
  - assume: F.role == "follower"
  - heal: thread
  - stall: {as: connection, nodes: F, when: {message: "", from: L, at: F}}
  - invoke: {at: L, write: 5, timeout: 100ms, expect: info}
  - heal: connection
  - invoke: {at: L, write: 6}
  - send: {as: W, at: L, write: 8, when: {file-operation: "", at: F}}
  - sleep: 100ms
  - invoke: {at: L, cas: [6, 7]}
  - receive: {to: W}
  - invoke: {at: L, cas: [8, 9]}
  - stall: {as: line, nodes: L, when: {thread: prints info handing the leadership over to server, at: L}}
  - transfer: {from: L, to: F, expect: any, within: 200ms}
  - assume: F.role == "follower"
  - heal: line
  - await: {leader: M, not: L}
)");
  const Finished run = ordeal({"scenario", "./steps.yaml", "--deterministic", "--steps"});
  EXPECT_EQ(run.exit_code, 0) << run.out << run.err;
  EXPECT_TRUE(contains(ordeal({"scenario", "./steps.yaml"}).err, "cannot be seen in real time"));
}

TEST_F(DeterministicMode, LetsACampaignReportAFailureInBothModes) {
  write_target("rm -f data/*");
  write_all(folder_ / "night.yaml", "name: night\nplans: [{scenario: ./steps.yaml}]\nseeds: [1]\nreplays: 2\n");
  const Finished night = ordeal({"campaign", "./night.yaml", "--target=./mine.yaml", "--deterministic", "--json"});
  EXPECT_EQ(night.exit_code, 1) << night.err;
  EXPECT_TRUE(has_parts(night.out, {"The failure is exactly repeatable", "In real time, 2 of 2 replays failed"}));
}

TEST_F(DeterministicMode, LetsGdbWatchAVariableInAThreadThatStartsLater) {
  write_all(folder_ / "count.c", R"(#include <pthread.h>
#include <unistd.h>
long ticks;
void* tick(void* unused) { ticks += 7; return unused; }
int main(void) { sleep(1); pthread_t thread; pthread_create(&thread, 0, tick, 0); sleep(1); return 3; }
)");
  ASSERT_EQ(std::system(("cd " + folder_.string() + " && gcc -g -o count count.c").c_str()), 0);
  run_steps("exec " + (folder_ / "count").string());
  const Finished gdb = ordeal({"replay", "run", "--until=500ms", "--debug=n1", "--ex=watch ticks", "--ex=continue",
                               "--ex=monitor time", "--ex=continue", "--ex=quit"});
  EXPECT_TRUE(has_parts(gdb.out + gdb.err, {"New value = 7", "count.c:4", "virtual time: 1.0", "exited with code 03"}))
      << gdb.out << gdb.err;
}

TEST_F(DeterministicMode, RejectsWhatItCannotDoBeforeAnythingRuns) {
  run_steps("");
  const std::pair<Words, const char*> cases[] = {
      {{"scenario", "growth", "--deterministic"}, "run it in real time"},
      {{"run", "short.yaml", "--deterministic", "--set=hosts=[a.invalid, b.invalid, c.invalid]"}, "remove `hosts`"},
      {{"replay", "run", "--debug=n9"}, "the last node of the run is n1"},
      {{"replay", "run", "--debug=n1", "--until=1h"}, "the run ended at"},
      {{"replay", "run", "--debug=n1", "--until=soon"}, "invalid duration"},
      {{"replay", "run", "--until=1s"}, "--until requires --debug"}};
  for (const auto& [arguments, message] : cases) {
    const Finished rejected = ordeal(arguments);
    EXPECT_EQ(rejected.exit_code, 254) << message;
    EXPECT_TRUE(has_parts(rejected.err, {message}));
  }
  EXPECT_FALSE(exists(folder_ / "store"));
  write_all(folder_ / "run/simulation.json", "{");
  EXPECT_TRUE(contains(ordeal({"replay", "run"}).err, "simulation.json: unexpected end of JSON input"));
}

TEST_F(DeterministicMode, ANodeThatReopensItsOutputErasesNothing) {
  run_steps("echo first >&2; ln -sf /dev/stderr link; echo second >/dev/stderr; echo third >link");
  EXPECT_TRUE(contains(stored("nodes/n1/stderr.log"), "first\nsecond\nthird\n"));
}

}  // namespace
}  // namespace ordeal::harness
