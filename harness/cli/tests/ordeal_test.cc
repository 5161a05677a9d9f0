// `ordeal` as a user runs it: the real program on real raftd clusters, judged by its exit code, its output and the
// files that it leaves behind. Every run is short; the tests wait for what a run must show, and never rely on timing.

#include <fcntl.h>
#include <gtest/gtest.h>
#include <poll.h>
#include <sched.h>
#include <signal.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>
#include <string>
#include <thread>

#include "harness/cli/testing/ordeal_program.h"

namespace ordeal::harness {
namespace {

TEST_F(OrdealRunsOnClusters, FindACorrectClusterValidWhileFaultsHaveEffect) {
  const Finished run = ordeal({"run", "short.yaml", "--seed", "1", "--json"});
  ASSERT_EQ(run.exit_code, 0) << run.out << run.err;
  EXPECT_TRUE(contains(run.out, "\"verdict\": \"valid\"")) << run.out;
  for (const char* file : {"plan.yaml", "schedule.jsonl", "history.jsonl", "results.json", "junit.xml", "report.html",
                           "ordeal.log", "nodes/n1/stderr.log", "nodes/n3/data"}) {
    EXPECT_TRUE(fs::exists(folder_ / "store" / "latest" / file)) << file;
  }
  EXPECT_FALSE(fs::exists(folder_ / "store/latest/samples.csv")) << "only a failed run keeps them";
  const Finished again = ordeal({"check", "store/latest", "--json"});
  EXPECT_EQ(again.exit_code, 0);
  EXPECT_EQ(again.out, run.out) << "judging the folder again must say the same";
  // If the online check had seen a violation here, the two checks would disagree, and no verdict would count.
  std::ofstream(folder_ / "store/latest/history.jsonl", std::ios::app)
      << R"({"index":999999999,"time":9000000000,"process":"nemesis","type":"info","f":"stage",)"
      << R"("value":{"name":"violation","check":"linearizable","summary":"a lie","ended_load":true}})"
      << "\n";
  const Finished disagreeing = ordeal({"check", "store/latest"});
  EXPECT_EQ(disagreeing.exit_code, 255) << disagreeing.out << disagreeing.err;
  EXPECT_TRUE(contains(disagreeing.err, "bug in ordeal")) << disagreeing.err;
  EXPECT_TRUE(contains(disagreeing.err, "a lie")) << disagreeing.err;
}

TEST_F(OrdealRunsOnClusters, FindStaleReadsOfAnIsolatedLeader) {
  const Finished run =
      ordeal({"run", "short.yaml", "--seed", "2", "--set", "workload.read=local", "--set",
              "nemesis.faults=[{partition: {kinds: [isolate-leader]}}]", "--set", "duration=30s", "--pcap"});
  ASSERT_EQ(run.exit_code, 1) << run.out << run.err;
  EXPECT_TRUE(contains(read_all(folder_ / "store/latest/failure.pcap"), "HTTP/1.1 200"));
  EXPECT_TRUE(contains(read_all(folder_ / "store/latest/samples.csv"), "n1/stderr.log"));
  EXPECT_TRUE(contains(run.out, "invalid")) << run.out;
  EXPECT_TRUE(contains(run.out, "ordeal run short.yaml --seed 2")) << run.out;
  // At that moment every node was stopped and copied; afterwards it went on.
  EXPECT_TRUE(contains(run.out, "nodes/n3/frozen")) << run.out;
  EXPECT_TRUE(contains(read_all(folder_ / "store/latest/report.html"), "nodes/n3/frozen/status.json"));
  for (const char* node : {"n1", "n2", "n3"}) {
    SCOPED_TRACE(node);
    const fs::path frozen = folder_ / "store/latest/nodes" / node / "frozen";
    EXPECT_GT(fs::file_size(frozen / "data/wal-00000001.log"), 0U);
    EXPECT_GT(fs::file_size(frozen / "stderr.log"), 0U);
    EXPECT_TRUE(contains(read_all(frozen / "status.json"), "\"term\":")) << read_all(frozen / "status.json");
  }
  int serving = 0;
  for (const std::string node : {"n1", "n2", "n3"}) serving += contains(run.err, node + " recovered after") ? 1 : 0;
  EXPECT_GE(serving, 2) << "after a violation only a majority is waited for\n" << run.err;
  EXPECT_EQ(processes_below(folder_), std::set<std::string>());
}

TEST_F(OrdealRunsSimulated, GoOnAfterAViolationWhenAskedTo) {
  const Finished run = ordeal({"run", "short.yaml", "--seed", "2", "--set", "workload.read=local", "--keep-going"});
  EXPECT_EQ(run.exit_code, 1) << run.out << run.err;
  EXPECT_TRUE(contains(run.err, "healed")) << "the faults are played to their end\n" << run.err;
  EXPECT_TRUE(contains(run.out, "--keep-going")) << "the repeat command says so\n" << run.out;
  EXPECT_FALSE(fs::exists(folder_ / "store/latest/nodes/n1/frozen")) << "nobody stopped a node";
}

TEST_F(OrdealRunsOnClusters, LeaveNoNodeBehindThatIsBeingStoppedOrStarted) {
  for (const std::string faults :
       {"[{starve: {targets: [all], duration: 1m}}]", "[{crash-loop: {targets: [all], times: 100, duration: 1m}}]"}) {
    SCOPED_TRACE(faults);
    Ordeal run(folder_, {"run", "short.yaml", "--seed", "3", "--set", "duration=10m", "--set", "nemesis.interval=1s",
                         "--set", "nemesis.faults=" + faults});
    run.await_text("injected");
    ASSERT_TRUE(run.running()) << run.wait().err;
    ::kill(run.pid(), SIGKILL);
    EXPECT_EQ(run.wait().exit_code, 128 + SIGKILL);
    EXPECT_EQ(processes_left_below(folder_), std::set<std::string>());
  }
}

TEST_F(OrdealRunsOnClusters, LeaveNothingBehindWhenTheHarnessIsKilledAmidFaults) {
  const std::string mounts = read_all("/proc/self/mounts");
  Ordeal run(folder_, {"run", "short.yaml", "--seed", "3", "--set", "duration=10m"});
  run.await_text("injected");
  ASSERT_TRUE(run.running()) << run.wait().err;
  EXPECT_FALSE(processes_below(folder_).empty()) << "the nodes must be visible for this test to mean anything";
  ::kill(run.pid(), SIGKILL);
  EXPECT_EQ(run.wait().exit_code, 128 + SIGKILL);
  EXPECT_EQ(processes_left_below(folder_), std::set<std::string>());
  EXPECT_EQ(read_all("/proc/self/mounts"), mounts);
  const Finished check = ordeal({"check", "store/latest"});
  EXPECT_EQ(check.exit_code, 2) << check.out << check.err;
  EXPECT_TRUE(contains(check.out, "ended before recovery")) << check.out;
}

TEST_F(OrdealRunsOnClusters, FailWhenANodeCrashesDuringSetupButNotWhenItRejectsItsCommandLine) {
  write_all(folder_ / "crashes.yaml", "extends: raftd\ncommand: [sh, -c, 'ulimit -c 0; kill -SEGV $$']\n");
  write_all(folder_ / "rejects.yaml", "extends: raftd\nextra-args: [--no-such-flag]\n");
  for (const Words& command : {Words{"run", "short.yaml"}, Words{"scenario", "split-brain"}}) {
    const Finished crashed = ordeal(with(command, {"--target", "./crashes.yaml", "--run-dir", command[0]}));
    EXPECT_EQ(crashed.exit_code, 1) << crashed.out << crashed.err;
    const std::string results = read_all(folder_ / command[0] / "results.json");
    EXPECT_TRUE(has_parts(results, {R"("verdict": "unavailable")", R"("exits/sigsegv/no-fault")", "signal 11"}))
        << results;
    EXPECT_EQ(ordeal({"check", command[0]}).exit_code, 1);
    const Finished rejected = ordeal(with(command, {"--target", "./rejects.yaml"}));
    EXPECT_EQ(rejected.exit_code, 255) << rejected.out << rejected.err;
    EXPECT_TRUE(contains(rejected.err, "no-such-flag")) << rejected.err;
  }
}

TEST_F(OrdealRunsOnClusters, DoNotDisturbEachOther) {
  Ordeal first(folder_, {"run", "short.yaml", "--seed", "5"});
  Ordeal second(folder_, {"run", "short.yaml", "--seed", "5"});
  const Finished one = first.wait();
  const Finished two = second.wait();
  EXPECT_EQ(one.exit_code, 0) << one.out << one.err;
  EXPECT_EQ(two.exit_code, 0) << two.out << two.err;
}

TEST_F(OrdealRunsOnClusters, SayThatAFullDiskEndedThemAndKeepWhatWasRecorded) {
  // In namespaces of its own the child may mount a small tmpfs. One megabyte is less than a node writes ahead at its
  // start. Eight megabytes become full under load, because of the history or of what a node writes ahead later.
  for (const char* size : {"size=1m", "size=8m"}) {
    SCOPED_TRACE(size);
    const fs::path small = folder_ / size;
    fs::create_directory(small);
    const uid_t uid = ::getuid();
    const gid_t gid = ::getgid();
    const auto small_store = [&] {
      if (uid != 0) {
        if (::unshare(CLONE_NEWUSER) != 0) return false;
        write_all("/proc/self/setgroups", "deny");
        write_all("/proc/self/uid_map", "0 " + std::to_string(uid) + " 1\n");
        write_all("/proc/self/gid_map", "0 " + std::to_string(gid) + " 1\n");
      }
      return ::unshare(CLONE_NEWNS) == 0 && ::mount(nullptr, "/", nullptr, MS_REC | MS_PRIVATE, nullptr) == 0 &&
             ::mount("tmpfs", small.c_str(), "tmpfs", 0, size) == 0;
    };
    const Finished run = ordeal({"run", "short.yaml", "--seed", "6", "--store", small.string(), "--set",
                                 "nemesis.faults=[]", "--set", "duration=10m"},
                                small_store);
    EXPECT_EQ(run.exit_code, 255) << run.out << run.err;
    EXPECT_TRUE(contains(run.err, "No space left on device")) << run.err;
    EXPECT_TRUE(contains(run.err, "--store")) << run.err;
  }
}

struct BadInput {
  std::string about;
  Words words;
  int exit_code;
  Words said;  // parts of the text on standard error
};

TEST_F(OrdealRuns, RefuseBadInputWithPlaceAndCure) {
  write_all(folder_ / "unknown-key.yaml", "name: x\nnodez: 3\n");
  write_all(folder_ / "type.yaml", "name: x\nnodes: many\n");
  write_all(folder_ / "negative.yaml", "name: x\nduration: -5s\n");
  write_all(folder_ / "zero.yaml", "name: x\nnodes: 0\n");
  write_all(folder_ / "crowded.yaml",
            "name: x\nnodes: 3\nnemesis: {max-concurrent: 9, faults: [kill: {targets: [one]}]}\n");
  const std::string binary("\177ELF\0\x01\x02\xff", 8);
  write_all(folder_ / "binary.yaml", binary);
  write_all(folder_ / "missing.yaml", "name: x\ntarget: ./absent-target.yaml\n");
  write_all(folder_ / "absent-target.yaml",
            "name: absent\nbinary: no-such-daemon\ninstall: apt-get install no-such-daemon\ncommand: [\"${binary}\"]\n"
            "ready: {http: \"http://${ip}:1/\", status: 200}\nclient: raftd\nendpoint: \"${ip}:1\"\n");
  write_all(folder_ / "binary.jsonl", binary);
  write_all(folder_ / "broken.jsonl",
            "{\"index\":0,\"time\":1,\"process\":0,\"type\":\"invoke\",\"f\":\"read\",\"value\":null}\n{\"index\":1,"
            "oops\n{}\n");
  fs::create_directory(folder_ / "empty");
  const BadInput cases[] = {
      {"no subcommand", {}, 254, {"subcommand"}},
      {"an unknown flag", {"run", "short.yaml", "--frobnicate"}, 254, {"--frobnicate"}},
      {"a plan that is not there", {"run", "nowhere.yaml"}, 254, {"nowhere.yaml"}},
      {"an unknown key", {"run", "unknown-key.yaml"}, 254, {"unknown-key.yaml:2:1", "nodez", "nodes"}},
      {"a wrong type", {"run", "type.yaml"}, 254, {"type.yaml:2:8", "nodes"}},
      {"a negative duration", {"run", "negative.yaml"}, 254, {"negative.yaml:2:11", "duration"}},
      {"zero nodes", {"run", "zero.yaml"}, 254, {"zero.yaml:2:8", "nodes"}},
      {"more faults than nodes", {"run", "crowded.yaml"}, 254, {"crowded.yaml:3", "max-concurrent"}},
      {"a binary file as plan", {"run", "binary.yaml"}, 254, {"binary.yaml"}},
      {"an override that is wrong", {"run", "short.yaml", "--set", "nodes=0"}, 254, {"--set nodes=0"}},
      {"a binary that is missing", {"run", "missing.yaml"}, 254, {"no-such-daemon", "apt-get install no-such-daemon"}},
      {"a --binary that is missing",
       {"run", "short.yaml", "--binary", "no-such-raftd"},
       254,
       {"--binary no-such-raftd"}},
      {"a mutant that is not there", {"mutants", "--only", "quorum-hafl"}, 254, {"quorum-hafl", "quorum-half"}},
      {"a tier that is not there", {"mutants", "--tier", "T1,T9"}, 254, {"--tier", "`T9`", "T4"}},
      {"a budget that is no duration", {"mutants", "--budget", "soon"}, 254, {"--budget soon", "120s"}},
      {"a history that is not there", {"check", "nowhere.jsonl"}, 254, {"nowhere.jsonl"}},
      {"a binary file as history", {"check", "binary.jsonl"}, 254, {"binary.jsonl"}},
      {"a broken line in the middle", {"check", "broken.jsonl"}, 254, {"broken.jsonl:2:"}},
      {"a time limit that is no time",
       {"check", "--time-limit", "-3", "broken.jsonl"},
       254,
       {"-3", "positive number of seconds"}},
      {"a memory limit with a unit",
       {"check", "--memory-limit", "1MB", "broken.jsonl"},
       254,
       {"1MB", "positive number of MiB"}},
      {"a folder that is no run", {"check", "empty"}, 254, {"not a run directory"}},
      {"a report of no run", {"report", "empty"}, 254, {"ordeal check"}},
      {"a report around a moment that is none", {"report", "empty", "--at", "soon"}, 254, {"--at soon", "4.2s"}},
      {"a store that is a file", {"run", "short.yaml", "--store", "short.yaml"}, 255, {"short.yaml"}},
  };
  for (const BadInput& c : cases) {
    SCOPED_TRACE(c.about);
    const Finished finished = ordeal(c.words);
    EXPECT_EQ(finished.exit_code, c.exit_code) << finished.out << finished.err;
    EXPECT_TRUE(has_parts(finished.err, c.said)) << finished.err;
    EXPECT_FALSE(contains(finished.err, "terminate called")) << finished.err;
  }
}

// timeout(1) and impatient users send two interrupts at once. The history is a pipe, which never ends by itself.
TEST_F(OrdealRuns, SayWhatIsKnownOfAHistoryAlsoWhenTwoInterruptsComeAtOnce) {
  const fs::path pipe = folder_ / "history.jsonl";
  ASSERT_EQ(::mkfifo(pipe.c_str(), 0600), 0);
  ::signal(SIGPIPE, SIG_IGN);
  Ordeal check(folder_, {"check", "--model", "register", pipe.string()});
  const int file = ::open(pipe.c_str(), O_WRONLY | O_CLOEXEC);
  ASSERT_GE(file, 0);
  bool is_read = true;
  for (int i = 0; is_read; ++i) {
    const std::string rest = ",\"time\":1,\"process\":0,\"type\":\"" + std::string(i % 2 == 0 ? "invoke" : "ok") +
                             "\",\"f\":\"write\",\"key\":\"1\",\"value\":" + std::to_string(i / 2) + "}\n";
    const std::string line = "{\"index\":" + std::to_string(i) + rest;
    is_read = ::write(file, line.data(), line.size()) == static_cast<ssize_t>(line.size());
    if (i == 20000) {  // most of it has been read, and the program waits for more
      ::kill(check.pid(), SIGINT);
      const fs::path status = "/proc/" + std::to_string(check.pid()) + "/status";
      // Otherwise the two signals would become one.
      while (!contains(read_all(status), "ShdPnd:\t0000000000000000")) std::this_thread::yield();
      ::kill(check.pid(), SIGINT);
    }
  }
  ::close(file);
  const Finished finished = check.wait();
  EXPECT_EQ(finished.exit_code, 2) << finished.out << finished.err;
  EXPECT_TRUE(contains(finished.out, "interrupted")) << finished.out;
}

TEST_F(OrdealRuns, JudgeAHistoryThatWasCutInTheMiddleOfALine) {
  write_all(folder_ / "cut.jsonl",
            "{\"index\":0,\"time\":1,\"process\":0,\"type\":\"invoke\",\"f\":\"write\",\"key\":\"a\",\"value\":1}\n"
            "{\"index\":1,\"time\":2,\"process\":0,\"type\":\"ok\",\"f\":\"write\",\"key\":\"a\",\"value\":1}\n"
            "{\"index\":2,\"time\":3,\"process\":0,\"type\":\"invoke\",\"f\":\"write\",\"key\":\"a\",\"val");
  const Finished check = ordeal({"check", "cut.jsonl"});
  EXPECT_EQ(check.exit_code, 0) << check.out << check.err;
  EXPECT_TRUE(contains(check.err, "warning")) << check.err;
  EXPECT_TRUE(contains(check.err, "cut.jsonl:3")) << check.err;
}

// The history comes from standard input, which has to be read twice: first to recognise its format.
TEST_F(OrdealRuns, ConvertAHistoryThroughEveryFormAndCompressionAndLoseNothing) {
  std::string text;
  for (int i = 0; i < 3000; ++i) {
    const std::string head =
        R"(,"time":)" + std::to_string(1000 * i) + R"(,"process":)" + std::to_string(i % 7) + R"(,"type":")";
    const std::string tail = R"(","f":"write","key":"k)" + std::to_string(i % 13) + R"(","value":)" +
                             std::to_string(i) + R"(,"node":"n1"})" + "\n";
    text += R"({"index":)" + std::to_string(2 * i) + head + "invoke" + tail;
    text += R"({"index":)" + std::to_string(2 * i + 1) + head + "ok" + tail;
  }
  write_all(folder_ / "0.jsonl", text);
  const std::string steps[] = {"0.jsonl", "1.ordh.zst", "2.jsonl.gz", "3.ordh.gz", "4.ordh", "5.jsonl.zst", "6.jsonl"};
  for (std::size_t i = 0; i + 1 < std::size(steps); ++i) {
    SCOPED_TRACE(steps[i] + " to " + steps[i + 1]);
    const auto from_standard_input = [&] { return ::dup2(::open(steps[i].c_str(), O_RDONLY), STDIN_FILENO) >= 0; };
    const Finished check = ordeal({"check", "-"}, from_standard_input);
    EXPECT_EQ(check.exit_code, 0) << check.out << check.err;
    EXPECT_TRUE(contains(check.out, "3000 operations on 13 keys")) << check.out;
    const Finished convert = ordeal({"convert", "-", steps[i + 1]}, from_standard_input);
    EXPECT_EQ(convert.exit_code, 0) << convert.out << convert.err;
    EXPECT_TRUE(contains(convert.err, "6000 events")) << convert.err;
  }
  EXPECT_EQ(read_all(folder_ / "6.jsonl"), text);
  EXPECT_LT(fs::file_size(folder_ / "4.ordh") * 5, text.size());
  EXPECT_EQ(ordeal({"convert", "4.ordh", "4.ordh"}).exit_code, 254);
}

// The columns of expected.tsv are the flags of `ordeal check`.
TEST_F(OrdealRuns, GiveRecordedHistoriesTheirPublishedVerdicts) {
  const char* named = ::getenv("ORDEAL_HISTORIES");
  const fs::path histories = named != nullptr ? fs::path(named) : fs::path(ORDEAL_CONFIGS) / "../../shared/histories";
  std::ifstream table(histories / "expected.tsv");
  if (!table) GTEST_SKIP() << "no recorded histories in " << histories << "; set ORDEAL_HISTORIES";
  std::string line;
  std::getline(table, line);  // the header
  int judged = 0;
  while (std::getline(table, line)) {
    SCOPED_TRACE(line);
    std::stringstream columns(line);
    std::string file, model, initial, failed_cas, verdict, culprit;
    columns >> file >> model >> initial >> failed_cas >> verdict >> culprit;
    Words words{"check", (histories / file).string(), "--json", "--model", model, "--initial", initial};
    if (failed_cas != "-") words = with(words, {"--failed-cas", failed_cas});
    // Knossos calls a history valid in which no operation was answered; here such a history proves nothing.
    if (file.ends_with(".edn") && !contains(read_all(histories / file), ":ok")) verdict = "not-exercised";
    const Finished check = ordeal(words);
    EXPECT_EQ(check.exit_code, verdict == "valid" ? 0 : verdict == "not-exercised" ? 2 : 1) << check.err;
    EXPECT_TRUE(contains(check.out, "\"verdict\":\"" + verdict + "\"")) << check.out;
    const std::string named_culprit = culprit == "-" ? "" : "\"culprit\":" + culprit + ",";
    EXPECT_TRUE(contains(check.out, named_culprit)) << check.out;
    ++judged;
  }
  EXPECT_GT(judged, 0);
}

TEST_F(OrdealRunsOnClusters, BlameAnOccupiedPortOnTheEnvironmentAndSayWhichNode) {
  // A node uses the same address for its peers and its clients, so its second bind must fail.
  const std::string raftd = read_all(fs::path(ORDEAL_CONFIGS) / "targets" / "raftd.yaml");
  write_all(folder_ / "twice.yaml", replaced(raftd, "--client-address=${ip}:8100", "--client-address=${ip}:7100"));
  const Finished run = ordeal({"run", "short.yaml", "--set", "target=./twice.yaml"});
  EXPECT_EQ(run.exit_code, 255) << run.out << run.err;
  EXPECT_TRUE(contains(run.err, ": exited before all nodes were ready")) << run.err;  // for whichever node was first
  EXPECT_TRUE(contains(run.err, ":7100")) << run.err;
}

TEST_F(OrdealRuns, ListTheTargetOfTheWorkingFolderThatHidesAShippedOne) {
  fs::create_directories(folder_ / "configs/targets");
  fs::copy_file(fs::path(ORDEAL_CONFIGS) / "targets/raftd.yaml", folder_ / "configs/targets/raftd.yaml");
  const Finished list = ordeal({"list", "targets"});
  EXPECT_TRUE(contains(list.out, "(configs/targets/raftd.yaml)")) << list.out;
}

TEST_F(OrdealRuns, ListEveryMutantWithWhatIsKnownOfIt) {
  const Finished list = ordeal({"list", "mutants"});
  EXPECT_EQ(list.exit_code, 0) << list.err;
  const fs::path folder = fs::path(ORDEAL_CONFIGS) / "../target-raftd/mutants";
  for (const auto& entry : fs::directory_iterator(folder)) {
    if (entry.path().extension() != ".patch") continue;
    EXPECT_TRUE(contains(list.out, entry.path().stem().string() + " ")) << entry.path();
  }
  EXPECT_TRUE(contains(list.out, "Raft §")) << list.out;
}

// The control is raftd as it was built. A mutant differs from it only by its program.
TEST_F(OrdealRunsOnClusters, ScoreRaftdItselfAsAValidControl) {
  const Finished score = ordeal({"mutants", "--only", "clean", "--plan", "./short.yaml", "--seeds", "2", "--jobs", "2",
                                 "--budget", "6s", "--json"});
  EXPECT_EQ(score.exit_code, 0) << score.out << score.err;
  EXPECT_EQ(score.out.substr(0, 62), "{\"mutants\":[],\n\"controls\":[\n  {\"name\":\"clean\",\"status\":\"valid\"")
      << score.out;
}

TEST_F(OrdealRuns, HaveHelpWithAnExampleForEverySubcommand) {
  for (const char* command : {"run", "check", "convert", "report", "doctor", "list", "mutants", "targets", "compare"}) {
    SCOPED_TRACE(command);
    const Finished help = ordeal({command, "--help"});
    EXPECT_EQ(help.exit_code, 0);
    EXPECT_TRUE(contains(help.out, "Example: ordeal " + std::string(command))) << help.out;
  }
}

}  // namespace
}  // namespace ordeal::harness
