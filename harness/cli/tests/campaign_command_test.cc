// Many runs as a user starts them: replays, and campaigns. Every run is short.

#include <gtest/gtest.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <signal.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/syscall.h>

#include <algorithm>
#include <filesystem>
#include <string>
#include <thread>

#include "harness/cli/testing/ordeal_program.h"

namespace ordeal::harness {
namespace {

// This plan allows stale reads, so a violation comes soon.
constexpr const char* stale =
    "set: [workload.read=local, 'nemesis.faults=[{partition: {kinds: [isolate-leader]}}]', duration=30s]";

fs::path only_folder_in(const fs::path& folder) {
  for (const fs::directory_entry& entry : fs::directory_iterator(folder)) {
    if (entry.is_directory()) return entry.path();
  }
  return {};
}

// Replays, shrinking and experiments work differently in real time. deterministic_test.cc tests their simulated forms.
TEST_F(OrdealRunsOnClusters, PlayARecordedRunAgainOnTheSameLinks) {
  const Finished run =
      ordeal({"run", "short.yaml", "--seed", "2", "--run-dir", "recorded", "--compact", "--keep-going", "--set",
              "workload.read=local", "--set", "nemesis.faults=[{partition: {kinds: [isolate-leader]}}]"});
  ASSERT_EQ(run.exit_code, 1) << run.out << run.err;
  EXPECT_TRUE(fs::exists(folder_ / "recorded/history.jsonl.zst"));
  EXPECT_TRUE(contains(read_all(folder_ / "recorded/results.json"), "\"fingerprint\": \"linearizable/stale-read/"));
  EXPECT_EQ(ordeal({"check", "recorded"}).exit_code, 1) << "also from a compressed history";

  const Finished replay = ordeal({"replay", "recorded", "--times", "2", "--jobs", "2"});
  EXPECT_TRUE(contains(replay.out, "of 2 (")) << replay.out << replay.err;
  EXPECT_TRUE(contains(replay.out, "95% confidence interval")) << replay.out;
  const std::string schedule = read_all(only_folder_in(folder_ / "store") / "schedule.jsonl");
  EXPECT_TRUE(contains(schedule, "\"strikes\":{\"grudge\":{\"n1\":")) << schedule;
}

TEST_F(OrdealRunsOnClusters, EndAScenarioAtItsTimeLimitAndReplayOnlyTheExecutedSteps) {
  write_all(folder_ / "long.yaml", R"(name: long
description: nothing
exploratory: yes
steps:
  - await: {leader: L, followers: [F, G]}
  - send: {as: w, at: L, write: 1}
  - kill: G
  - sleep: 2s
  - sleep: 1h
  - receive: {to: w}
)");
  const Finished run = ordeal({"scenario", "./long.yaml", "--time-limit", "2s", "--run-dir", "recorded", "--compact"});
  ASSERT_EQ(run.exit_code, 0) << run.out << run.err;
  const Finished replay = ordeal({"replay", "recorded", "--times", "1"});
  EXPECT_TRUE(contains(replay.err, "passed")) << replay.err;
  EXPECT_FALSE(contains(read_all(only_folder_in(folder_ / "store") / "scenario/long.yaml"), "1h"));
}

TEST_F(OrdealRunsSimulated, SortTheFailuresOfACampaignIntoNewAndKnownOnes) {
  write_all(
      folder_ / "night.yaml",
      std::string(
          "name: night\nseeds: [1, 2]\njobs: 1\nreplays: 1\nplans:\n  - {plan: ./short.yaml, set: [duration=3s]}\n"
          "  - {plan: ./short.yaml, name: stale, ") +
          stale + "}\n");
  const Finished night = ordeal({"campaign", "night.yaml", "--notify", "cat > told", "--scratch", "disk"});
  ASSERT_EQ(night.exit_code, 1) << night.out << night.err;
  // A follower lags without a partition, too, so the fingerprints may differ. They are one failure all the same.
  EXPECT_TRUE(contains(night.out, "`linearizable/stale-read`, 2 runs: ")) << night.out;
  EXPECT_TRUE(contains(night.out, "1 new failure; 2 of 4 runs failed, 2 passed")) << night.out;
  EXPECT_EQ(read_all(folder_ / "told"), night.out);
  const fs::path folder = only_folder_in(folder_ / "store/campaigns/night");
  for (const char* file :
       {"campaign.html", "campaign.json", "junit.xml", "00001/report.html", "00002/history.jsonl.zst"}) {
    EXPECT_TRUE(fs::exists(folder / file)) << file;
  }
  EXPECT_FALSE(fs::exists(folder / "00001/nodes")) << "it passed";
  EXPECT_FALSE(fs::exists(folder / "00001/coverage"));
  EXPECT_TRUE(contains(night.out, "- Distinct log messages: ") && contains(night.out, "- Combinations of a fault "))
      << night.out;
  EXPECT_TRUE(fs::is_empty(folder_ / "disk"));

  write_all(folder_ / "known.yaml", "- {failure: linearizable/stale-read/*, link: \"https://example.org/12\"}\n");
  const Finished merged = ordeal({"campaign", "merge", "store", "--store", "all", "--known", "known.yaml"});
  EXPECT_EQ(merged.exit_code, 0) << merged.out << merged.err;
  EXPECT_TRUE(contains(merged.out, "no new failure, 1 known")) << merged.out;
}

TEST_F(OrdealRunsSimulated, HuntUntilTheFirstNewFailureWithAProgramOfOnesOwn) {
  const std::string raftd = (fs::path(ORDEAL_PROGRAM).parent_path() / "raftd").string();
  write_all(folder_ / "hunt.yaml",
            std::string("name: hunt\nseeds: [1, 2, 3]\njobs: 1\nreplays: 1\nplans:\n  - {plan: ./short.yaml, ") +
                stale + "}\n");
  const Finished hunt = ordeal({"campaign", "hunt.yaml", "--binary", raftd, "--stop-on-failure"});
  EXPECT_EQ(hunt.exit_code, 1) << hunt.out << hunt.err;
  EXPECT_TRUE(contains(hunt.err, "FAILED        short on " + raftd)) << hunt.err;
  EXPECT_TRUE(contains(hunt.out, "1 new failure; 1 of 1 run failed, 0 passed")) << hunt.out;
  EXPECT_EQ(ordeal({"campaign", "hunt.yaml", "--binary", "nothing-there"}).exit_code, 255);
  EXPECT_TRUE(contains(ordeal({"campaign", "hunt.yaml", "--binary", "hunt.yaml"}).err, "skipping build hunt.yaml"));
}

// The failure needs no luck: this target calls it an alarm when a leader says that it hands over.
TEST_F(OrdealRunsOnClusters, ShrinkANewFailureOfACampaignToTheStepsThatItTakes) {
  write_all(folder_ / "touchy.yaml", "extends: raftd\nname: touchy\nlog-alarms: [handing the leadership over]\n");
  write_all(folder_ / "long.yaml", R"(name: long
description: nothing
steps:
  - await: {leader: L, followers: [F, G]}
  - transfer: {from: L, to: F}
  - kill: G
  - start: G
)");
  write_all(folder_ / "night.yaml", "{name: night, seeds: [1], jobs: 2, plans: [{scenario: ./long.yaml}]}");
  const Words command{"campaign", "night.yaml", "--target", "./touchy.yaml", "--shrink", "1h"};
  Ordeal begun(folder_, command);
  begun.await_text("shrinking run");
  ::kill(begun.pid(), SIGTERM);
  EXPECT_TRUE(contains(begun.wait().err, "continue this campaign with --resume"));
  const Finished night = ordeal(with(command, {"--resume"}));
  ASSERT_EQ(night.exit_code, 1) << night.out << night.err;
  EXPECT_TRUE(contains(night.out, "shrunk to 2 steps, failing ")) << night.out << night.err;
  const fs::path folder = only_folder_in(folder_ / "store/campaigns/night");
  EXPECT_TRUE(contains(read_all(folder / "campaign.html"), "href=\"00001/shrunk-scenario.yaml\""));
  EXPECT_TRUE(contains(read_all(folder / "00001/shrunk-scenario.yaml"), "transfer:"));
  EXPECT_TRUE(contains(ordeal({"campaign", "merge", "store", "--store", "all"}).out, "shrunk to 2 steps"));
}

TEST_F(OrdealRunsOnClusters, FindByExperimentWhichFaultANewFailureNeeds) {
  write_all(folder_ / "touchy.yaml", "extends: raftd\nname: touchy\nlog-alarms: [handing the leadership over]\n");
  write_all(folder_ / "two.yaml",
            "{name: two, description: Two faults, steps: [{await: {leader: L, followers: [F, G]}}, "
            "{transfer: {from: L, to: F}}, {pause: G}, {resume: G}]}");
  write_all(folder_ / "night.yaml", "{name: night, seeds: [1], jobs: 3, explain: 1h, plans: [{scenario: ./two.yaml}]}");
  const Finished night = ordeal({"campaign", "night.yaml", "--target", "./touchy.yaml"});
  ASSERT_EQ(night.exit_code, 1) << night.out << night.err;
  EXPECT_TRUE(contains(night.out, "needs, by experiment: a leadership transfer (")) << night.out << night.err;
  EXPECT_TRUE(contains(ordeal({"campaign", "merge", "store", "--store", "all"}).out, "guess: Leadership transfer."));
  const std::string run = only_folder_in(folder_ / "store/campaigns/night") / "00001";
  EXPECT_EQ(ordeal({"explain", run, "--budget", "1ms"}).exit_code, 2);
  EXPECT_TRUE(contains(ordeal({"check", run}).out, "Runs also failed without: a follower paused"));
}

// The failure comes after a minute, so only the end of the experiments can stop a replay in real time before it fails.
TEST_F(OrdealRunsSimulated, EndTheReplaysOfASimulatedFailureWithTheTimeForExperiments) {
  write_all(folder_ / "touchy.yaml", "extends: raftd\nname: touchy\nlog-alarms: [handing the leadership over]\n");
  write_all(folder_ / "late.yaml",
            "{name: late, description: A late fault, steps: [{sleep: 1m}, {await: {leader: L, followers: [F, G]}}, "
            "{transfer: {from: L, to: F}}]}");
  write_all(folder_ / "night.yaml", "{name: night, seeds: [1], explain: 2s, plans: [{scenario: ./late.yaml}]}");
  Ordeal campaign(folder_, simulated({"campaign", "night.yaml", "--target", "./touchy.yaml"}));
  campaign.await_text("replaying it exactly and in real time");  // follows experiments that completed no replay
  if (campaign.running()) ::kill(campaign.pid(), SIGTERM);
  const Finished night = campaign.wait();
  EXPECT_TRUE(contains(night.err, "explaining run 1: repeating it for about 2 s")) << night.err;
  const std::string causality = read_all(only_folder_in(folder_ / "store/campaigns/night") / "00001/causality.json");
  EXPECT_TRUE(contains(causality, R"("real_time":{"failed":0,"runs":0})")) << causality;
}

// Local reads are stale only at followers, as long as the leader stays.
TEST_F(OrdealRunsSimulated, SendRequestsOnlyToTheLeaderIfPinnedToIt) {
  const Finished run = ordeal({"run", "./short.yaml", "--run-dir", "run", "--set", "pin=leader", "workload.read=local",
                               "nemesis.faults=[]", "duration=2s"});
  EXPECT_EQ(run.exit_code, 0) << run.out << run.err;
  EXPECT_EQ(ordeal({"explain", "run"}).exit_code, 254);
}

TEST_F(OrdealRunsOnClusters, PlayNoScenarioByGuessingWhatAnAdapterCanDo) {
  write_all(folder_ / "mute.yaml", "extends: raftd\nname: mute\nclient: adapter\nadapter: [\"false\"]\n");
  const Finished refused = ordeal({"scenario", "answer-lost", "--target", "./mute.yaml"});
  EXPECT_EQ(refused.exit_code, 254);
  EXPECT_TRUE(contains(refused.err, "the adapter did not report its supported operations")) << refused.err;
}

TEST_F(OrdealRunsSimulated, CallNoMutantASurvivorWhoseRunWasSkippedOrBroke) {
  write_all(folder_ / "fixed.yaml", "extends: raftd\nname: fixed\nmembers: ~\n");
  const Finished matrix = ordeal({"scenario", "replace-a-server", "split-brain", "--matrix", "--mutants", "/bin/false",
                                  "--target", "./fixed.yaml"});
  EXPECT_EQ(matrix.exit_code, 255) << matrix.err;
  EXPECT_FALSE(contains(matrix.out, "SURVIVED")) << matrix.out;
  EXPECT_TRUE(contains(matrix.out, "0 killed, 0 survived, 1 skipped, 1 harness failure")) << matrix.out;
}

TEST_F(OrdealRunsOnClusters, ScoreAnyBuildAsAMutant) {
  const Finished score = ordeal(
      {"mutants", "--binary", "/bin/false", "--plan", "./short.yaml", "--seeds", "1", "--no-controls", "--json"});
  EXPECT_EQ(score.exit_code, 2) << score.err;
  EXPECT_TRUE(contains(score.out, R"("name":"false","tier":"-","status":"broken")")) << score.out;
}

TEST_F(OrdealRunsSimulated, ExecuteTheVersionCommandOncePerBatch) {
  write_all(folder_ / "counted.yaml", "extends: raftd\nname: counted\nversion: {command: [sh, -c, 'echo 1 | tee -a " +
                                          (folder_ / "calls").string() + "'], pattern: '(1)', at-least: 1}\n");
  write_all(folder_ / "night.yaml", "{name: night, seeds: [1, 2], plans: [{scenario: answer-lost}]}");
  const Finished night = ordeal({"campaign", "night.yaml", "--target", "./counted.yaml"});
  EXPECT_EQ(read_all(folder_ / "calls"), "1\n") << night.err;
}

TEST_F(OrdealRunsSimulated, CalibrateOncePerBuildAndRecordTheValuesInEachRun) {
  write_all(folder_ / "other.yaml", "extends: raftd\nextra-args: [--log-tail=10]\n");
  write_all(folder_ / "night.yaml", "{name: night, seeds: [1], plans: [{scenario: answer-lost}]}");
  const Finished first = ordeal({"campaign", "night.yaml", "--target", "./other.yaml"});
  EXPECT_TRUE(contains(first.err, "calibrating raftd")) << first.err;
  const std::string recorded = read_all(only_folder_in(folder_ / "store/campaigns/night") / "00001/target.yaml");
  EXPECT_TRUE(contains(recorded, "failover")) << first.err;
  const Finished second = ordeal({"campaign", "night.yaml", "--target", "./other.yaml"});
  EXPECT_TRUE(contains(second.err, "failover: ") && !contains(second.err, "calibrating")) << second.err;
}

TEST_F(OrdealRunsSimulated, FailABuildThatCrashesDuringItsCalibration) {
  write_all(folder_ / "crashes.yaml",
            "extends: raftd\nnodes: 3\nstorage: memory\ncommand: [sh, -c, 'ulimit -c 0; kill -SEGV $$']\n");
  const Finished run = ordeal({"run", "short.yaml", "--target", "./crashes.yaml", "--set", "workload={name: any}"});
  EXPECT_TRUE(contains(run.err, "the calibration is incomplete")) << run.err;
  EXPECT_EQ(run.exit_code, 1) << run.err;
}

TEST_F(OrdealRunsSimulated, LeaveOutScenariosThatTheTargetCannotPlay) {
  write_all(folder_ / "fixed.yaml", "extends: raftd\nname: fixed\nmembers: ~\n");
  write_all(folder_ / "night.yaml", "{name: night, seeds: [1], plans: [{scenario: replace-a-server}, ./short.yaml]}");
  const Finished night = ordeal({"campaign", "night.yaml", "--target", "./fixed.yaml"});
  EXPECT_TRUE(contains(night.err, "skipping 1 unsupported scenario")) << night.err;
  EXPECT_FALSE(contains(night.err, "replace-a-server")) << night.err;
  EXPECT_EQ(ordeal({"campaign", "night.yaml", "--target", "./fixed.yaml", "--without", "short"}).exit_code, 254);
}

TEST_F(OrdealRunsSimulated, LeaveOutScenariosThatNameTheNextLeaderIfTheTargetChoosesIt) {
  write_all(folder_ / "steps-down.yaml", "extends: raftd\ntransfer: {body: '{}'}\n");
  write_all(folder_ / "night.yaml",
            "{name: night, seeds: [1], plans: [{scenario: failed-hand-over-ends}, ./short.yaml]}");
  const Finished night = ordeal({"campaign", "night.yaml", "--target", "./steps-down.yaml"});
  EXPECT_TRUE(contains(night.err, "skipping 1 scenario in which a certain node must become leader")) << night.err;
  EXPECT_FALSE(contains(night.err, "failed-hand-over-ends")) << night.err;
}

// For example when a program is given as raftd that is not raftd.
TEST_F(OrdealRunsSimulated, AreNotBegunAgainAndAgainWhereNoneComesToAnything) {
  write_all(folder_ / "none.yaml", "name: none\nbudget: 10m\nplans: [{plan: ./short.yaml}, {scenario: split-brain}]\n");
  const Finished none = ordeal({"campaign", "none.yaml", "--binary", "/bin/false"});
  EXPECT_EQ(none.exit_code, 255) << none.out;
  EXPECT_TRUE(contains(none.err, "no run reached a verdict")) << none.err;
  EXPECT_TRUE(contains(none.err, "--target")) << none.err;
  const Finished unknown = ordeal({"campaign", "none.yaml", "--without", "split-brian"});
  EXPECT_EQ(unknown.exit_code, 254);
  EXPECT_TRUE(contains(unknown.err, "did you mean split-brain?")) << unknown.err;
}

TEST_F(OrdealRunsSimulated, GoOnWithACampaignThatWasInterrupted) {
  write_all(folder_ / "night.yaml",
            "name: night\nseeds: [1, 2, 3]\njobs: 1\nplans: [{plan: ./short.yaml, set: [duration=3s]}]\n");
  for (const int signal : {SIGTERM, SIGKILL}) {
    Ordeal campaign(folder_, simulated({"campaign", "night.yaml", signal == SIGTERM ? "--json" : "--resume"}));
    campaign.await_text("short on ");
    ASSERT_TRUE(campaign.running()) << campaign.wait().err;
    ::kill(campaign.pid(), signal);
    EXPECT_EQ(campaign.wait().exit_code, signal == SIGTERM ? 2 : 128 + SIGKILL) << campaign.err();
  }
  EXPECT_EQ(ordeal({"campaign", "merge", "store", "--store", "all"}).exit_code, 2) << "a part of it is missing";
  const Finished rest = ordeal({"campaign", "night.yaml", "--resume"});
  EXPECT_EQ(rest.exit_code, 0) << rest.out << rest.err;
  EXPECT_TRUE(contains(rest.out, "; 3 runs passed\n")) << rest.out;
  EXPECT_EQ(ordeal({"campaign", "night.yaml", "--resume"}).exit_code, 254) << "it was ended";
}

constexpr const char* one_short_run = "jobs: 1\nbudget: 1s\nplans: [{plan: ./short.yaml, set: [duration=2s]}]\n";

TEST_F(OrdealRunsSimulated, DeleteExpiredRunsEvenIfEveryRunPasses) {
  write_all(folder_ / "night.yaml", std::string("name: night\n") + one_short_run);
  const Finished first = ordeal({"campaign", "night.yaml"});
  const fs::path expired = only_folder_in(folder_ / "store/campaigns/night") / "00001";
  ASSERT_TRUE(fs::exists(expired)) << first.out << first.err;
  write_all(folder_ / "night.yaml", std::string("name: night\nkeep: {age: 1ms}\n") + one_short_run);
  const Finished second = ordeal({"campaign", "night.yaml"});
  EXPECT_FALSE(fs::exists(expired)) << second.out << second.err;
}

TEST_F(OrdealRunsOnClusters, ReportAHarnessFailureOfAReplayInTheExitCode) {
  ordeal({"run", "short.yaml", "--run-dir", "recorded", "--set", "duration=1s"});
  const Finished replay = ordeal({"replay", "recorded", "--times", "1", "--binary", "/bin/false"});
  EXPECT_TRUE(contains(replay.err, "HARNESS FAILURE")) << replay.err;
  EXPECT_EQ(replay.exit_code, 255);
}

TEST_F(OrdealRunsSimulated, ReportAFailedBuildInEveryOutputAndEscapeNames) {
  write_all(folder_ / "night.yaml", std::string(R"(name: "<b>\e[2J"
builds: [{name: "main\e[2J"}, {name: unbuildable, command: "false", binary: x}]
)") + one_short_run);
  const Finished night = ordeal({"campaign", "night.yaml", "--notify", "cat > told"});
  EXPECT_EQ(night.exit_code, 2) << night.out << night.err;
  EXPECT_TRUE(night.out.starts_with("**`<b>\\x1b[2J`**: INCOMPLETE (`build unbuildable: exit status 1")) << night.out;
  EXPECT_FALSE(contains(night.out + night.err, "\x1b"));
  EXPECT_EQ(read_all(folder_ / "told"), night.out);
  const fs::path folder = only_folder_in(only_folder_in(folder_ / "store/campaigns"));
  for (const char* file : {"campaign.html", "campaign.json", "junit.xml"}) {
    EXPECT_TRUE(contains(read_all(folder / file), "build unbuildable: exit status 1")) << file;
  }
  EXPECT_EQ(ordeal({"campaign", "merge", "store", "--store", "all"}).exit_code, 2);
}

// The process whose parent is `parent` and whose name begins with "ordeal"; 0: there is none.
pid_t ordeal_child_of(pid_t parent) {
  for (const auto& entry : fs::directory_iterator("/proc")) {
    const std::string status = read_all(entry.path() / "status");
    if (status.starts_with("Name:\tordeal") && contains(status, "\nPPid:\t" + std::to_string(parent) + "\n")) {
      return std::stoi(entry.path().filename());
    }
  }
  return 0;
}

TEST_F(OrdealRunsOnClusters, NameACrashOfOrdealInTheHeadlineOfTheCampaign) {
  write_all(folder_ / "night.yaml", "{name: night, seeds: [1], plans: [{plan: ./short.yaml, set: [duration=60s]}]}");
  Ordeal campaign(folder_, {"campaign", "night.yaml"}, [] {
    const rlimit no_core{0, 0};
    return ::setrlimit(RLIMIT_CORE, &no_core) == 0;
  });
  campaign.await_text("runs in");
  const fs::path history = only_folder_in(folder_ / "store/campaigns/night") / "00001/history.jsonl";
  while (campaign.running() && !contains(read_all(history), "\"ok\""))
    std::this_thread::sleep_for(std::chrono::milliseconds(20));
  pid_t harness = campaign.pid();
  for (int level = 0; level < 3 && harness > 0; ++level) harness = ordeal_child_of(harness);  // run, init, harness
  ASSERT_GT(harness, 0) << campaign.err();
  ::kill(harness, SIGABRT);
  const Finished night = campaign.wait();
  EXPECT_EQ(night.exit_code, 255) << night.out << night.err;
  const std::string headline = night.out.substr(0, night.out.find('\n'));
  EXPECT_TRUE(contains(headline, "HARNESS FAILURE") && contains(headline, "SIGABRT")) << night.out;
  EXPECT_EQ(ordeal({"campaign", "merge", "store", "--store", "all"}).exit_code, 255);
}

TEST_F(OrdealRunsSimulated, ResumeAShardOnlyIfItWasInterruptedWithTheSameSeed) {
  write_all(folder_ / "night.yaml", "{name: night, plans: [{scenario: answer-lost, times: 1}]}");
  // The second shard has no runs, and a build that fails leaves the campaign unfinished.
  const auto campaigns_after = [&](const char* seed, const Words& more) {
    const Finished shard = ordeal(with({"campaign", "night.yaml", "--shard", "2/2", "--resume", "--seed", seed}, more));
    EXPECT_EQ(shard.exit_code, more.empty() ? 2 : 255) << shard.err;
    return std::ranges::count_if(fs::directory_iterator(folder_ / "store/campaigns/night"),
                                 [](const fs::directory_entry& entry) { return entry.is_directory(); });
  };
  const Words unfinished{"--binary", "missing"};
  EXPECT_EQ(campaigns_after("1", unfinished), 1);
  EXPECT_EQ(campaigns_after("2", unfinished), 2) << "the next night has another seed";
  EXPECT_EQ(campaigns_after("2", {}), 2) << "a restart resumes";
  EXPECT_EQ(campaigns_after("2", {}), 3) << "the next night has the same seed";
}

TEST_F(OrdealRunsSimulated, ShareAScratchDirectoryBetweenCampaignsThatStartTogether) {
  write_all(folder_ / "night.yaml", std::string("name: night\nseed: 1\n") + one_short_run);
  Ordeal first(folder_, simulated({"campaign", "night.yaml", "--scratch", "disk", "--store", "a"}));
  const Finished second = ordeal({"campaign", "night.yaml", "--scratch", "disk", "--store", "b"});
  const std::string errors = first.wait().err + second.err;
  for (const char* store : {"a", "b"}) {
    EXPECT_TRUE(fs::exists(only_folder_in(folder_ / store / "campaigns/night") / "00001/results.json")) << errors;
  }
}

// Makes flock() fail as on a network file system without a lock manager.
bool break_flock() {
  sock_filter filter[] = {BPF_STMT(BPF_LD | BPF_W | BPF_ABS, 0), BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_flock, 0, 1),
                          BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ERRNO | ENOLCK),
                          BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW)};
  const sock_fprog program{.len = std::size(filter), .filter = filter};
  return ::prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) == 0 && ::prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &program) == 0;
}

TEST_F(OrdealRuns, NotifyOnceOfEveryErrorThatEndsACampaign) {
  write_all(folder_ / "night.yaml", std::string("name: night\n") + one_short_run);
  write_all(folder_ / "greedy.yaml", std::string("name: greedy\nkeep: {free: 1000000GiB}\n") + one_short_run);
  const struct {
    Words arguments;
    std::function<bool()> before_exec;
    int exit_code;
    const char* message;
  } table[] = {{{"missing.yaml"}, {}, 254, "missing.yaml: no such file"},
               {{"merge", "nowhere"}, {}, 254, "nowhere: contains no campaign"},
               {{"night.yaml", "--store", "night.yaml/store"}, {}, 255, "Not a directory"},
               {{"night.yaml", "--binary", "missing"}, {}, 255, "no build is usable"},
               {{"night.yaml"}, break_flock, 255, "No locks available"},
               {{"greedy.yaml"}, {}, 2, "of free space"}};
  for (const auto& [arguments, before_exec, exit_code, message] : table) {
    fs::remove(folder_ / "told");
    const Finished night = ordeal(with({"campaign", "--notify", "head -n 1 >> told"}, arguments), before_exec);
    const std::string told = read_all(folder_ / "told");
    EXPECT_EQ(night.exit_code, exit_code) << night.err;
    EXPECT_TRUE(contains(told, message)) << told;
    EXPECT_EQ(std::ranges::count(told, '\n'), 1) << told;
  }
}

TEST_F(OrdealRuns, NotifyWhenACampaignIsKilled) {
  // The parent of the build's shell is the campaign.
  write_all(folder_ / "night.yaml",
            std::string("name: night\nbuilds: [{name: a, command: kill -9 $PPID, binary: x}]\n") + one_short_run);
  EXPECT_EQ(ordeal({"campaign", "night.yaml", "--notify", "cat > part && mv part told"}).exit_code, 128 + SIGKILL);
  while (!fs::exists(folder_ / "told")) std::this_thread::sleep_for(std::chrono::milliseconds(20));
  EXPECT_TRUE(contains(read_all(folder_ / "told"), "HARNESS FAILURE (`ordeal was killed or crashed"));
}

TEST_F(OrdealRuns, FindFilesBesideThePlanOrCampaignThatNamesThem) {
  fs::create_directory(folder_ / "project");
  write_all(folder_ / "project/mine.yaml", "{extends: raftd, name: mine}");
  write_all(folder_ / "project/plan.yaml", "{name: beside, target: ./mine.yaml}");
  write_all(folder_ / "project/known.yaml", "[{failure: exits/*}]");
  write_all(folder_ / "project/night.yaml",
            "{name: night, plans: [./plan.yaml], targets: [./mine.yaml], known: known.yaml, keep: {free: 1000000GiB}}");
  EXPECT_TRUE(contains(ordeal({"campaign", "project/night.yaml"}).out, "of free space")) << "all files were read";
  EXPECT_TRUE(contains(ordeal({"plan", "check", "project/plan.yaml"}).out, "project/mine.yaml"));
  EXPECT_EQ(ordeal({"plan", "check", "project/plan.yaml", "--set", "target=./mine.yaml"}).exit_code, 254);
  write_all(folder_ / "mine.yaml", "not a target");
  EXPECT_EQ(ordeal({"plan", "check", "project/plan.yaml"}).exit_code, 254) << "the working directory comes first";
}

TEST_F(OrdealRunsOnClusters, LimitTheLogOfANodeAndStillFindItsAlarm) {
  write_all(folder_ / "noisy.yaml", R"(extends: raftd
name: noisy
log-alarms: [needle]
command: [sh, -c, 'flood() { yes "$0$0$0$0" | head -c 50000000; echo; }; flood; echo needle; flood; exec "$@"', haystack,
  "${binary}", "--id=${id}", "--cluster=${nodes:{id}={ip}:7100}", "--client-address=${ip}:8100", "--data=${data}"]
)");
  write_all(folder_ / "plan.yaml", "{name: noisy, target: ./noisy.yaml, nodes: 1, duration: 1s, rate: 50}");
  const Finished run = ordeal({"run", "plan.yaml", "--run-dir", "run"});
  EXPECT_TRUE(contains(run.out, "n1 logged \"needle\"")) << run.out << run.err;
  EXPECT_LT(fs::file_size(folder_ / "run/nodes/n1/stdout.log"), std::uintmax_t{66} << 20);
}

}  // namespace
}  // namespace ordeal::harness
