// What users type by mistake, and the answers. No command line here starts anything.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <sstream>
#include <string>
#include <vector>

#include "harness/cli/testing/ordeal_program.h"

namespace ordeal::harness {
namespace {

TEST_F(OrdealRuns, NameWhatWasMeantByAWordThatThereIsNot) {
  // The words, and a part of what standard error says.
  const std::pair<Words, std::string> cases[] = {
      {{"targets", "check", "short"}, "did you mean ./short.yaml?"},
      {{"rnu", "short.yaml"}, "rnu: ordeal has no such command; did you mean run?"},
      {{"wibble"}, "wibble: ordeal has no such command; choose from init, targets, campaign, run, "},
      {{"run", "short.yaml", "--sede", "7"}, "--sede: ordeal run has no such flag; did you mean --seed?"},
      {{"run", "short.yaml", "--keep_going"}, "did you mean --keep-going?"},
      {{"run", "short.yaml", "-seed", "7"}, "-seed: ordeal run has no such flag; use --seed"},
      {{"run", "short.yaml", "--frobnicate"},
       "--frobnicate: ordeal run has no such flag; `ordeal run --help` lists all flags"},
      {{"run", "short.yaml", "--duration", "20s"}, "use --set duration=..."},
      {{"--seed", "7", "run", "short.yaml"}, "--seed: ordeal has no such flag; put it after `run`"},
      {{"run", "short.yaml", "other.yaml"}, "other.yaml: unexpected argument"},
      {{"targets", "chekc", "raftd"}, "chekc: ordeal targets has no such command; did you mean check?"},
      {{"run", "quickstrat"}, "plan quickstrat: no such plan, looked for configs/quickstrat.yaml and "},
      {{"run", "quickstrat"}, "did you mean quickstart?"},
      {{"scenario", "split-brian"}, "did you mean split-brain?"},
      {{"run", "split-brian"}, "did you mean split-brain?"},
      {{"help", "rnu"}, "did you mean run?"},
      {{"list", "plns"}, "WHAT: `plns` is unknown; did you mean plans?"},
      // Files and run folders.
      {{"check", "nowhere.jsonl"}, "nowhere.jsonl: no such file or directory; looked for /"},
      {{"campaign", "nowhere.yaml"}, "specify the path of a campaign, such as configs/campaigns/night.yaml"},
      {{"convert", "shrot.yaml", "short.edn"}, "shrot.yaml: no such file or directory; did you mean short.yaml?"},
      {{"report", "short"}, "short: no such file or directory; did you mean store/short?"},
      {{"replay", "short"}, "did you mean store/short?"},
      {{"shrink", "short"}, "did you mean store/short?"},
      // Command lines as users of Jepsen type them.
      {{"test", "--time-limit", "60"}, "use `ordeal run PLAN`"},
      {{"run", "short.yaml", "--test-count", "0"}, "--test-count"},
      {{"run", "short.yaml", "--nodes", "db1,db2,db3"},
       "use --nodes 3 for a local cluster, or --nodes 3 --set 'hosts=["},
      {{"run", "short.yaml", "--username", "admin"}, "set the user and key in ~/.ssh/config"},
      {{"run", "short.yaml", "--concurrency", "2x"}, "clients=2x"},
      {{"run", "-w", "lin-kv", "--bin", "node.py"}, "use --maelstrom FILE"},
      {{"run", "short.yaml", "--node-count", "0"}, "nodes=0"},
      {{"campaign", "general", "--test-count", "5"}, "use --budget"},
      {{"campaign", "general", "--concurrency", "2n"}, "use this flag with `ordeal run`"},
      // Invalid numbers.
      {{"run", "short.yaml", "--seed", "-1"}, "`-1` is not a valid seed; expected a non-negative integer"},
      {{"scenario", "random", "--seed", "-1"}, "`-1` is not a valid seed; expected a non-negative integer"},
      {{"mutants", "--tier", "T1", "--only", "quorum-half"},
       "--only quorum-half: the mutant is in tier T2, which --tier excludes; omit --tier"},
      {{"adapter", "check", "python3 adapter.py", "--isolation=optional"}, "without quotes around the whole command"},
      {{"compare", "short.yaml", "--targets", "raftd", "--concurrency", "2x"}, "clients=2x"},
      {{"campaign", "general", "--engine", "slurm"}, "requires the number of shards, such as --shards 16"},
      {{"campaign", "general", "--shards", "16"}, "require --engine slurm"},
      {{"compare", "short.yaml", "--targets", "raftd", "--seeds", "1,x"}, "`x` is not a valid seed"},
  };
  fs::create_directories(folder_ / "store/short");
  for (const auto& [words, said] : cases) {
    const Finished finished = ordeal(words);
    EXPECT_EQ(finished.exit_code, 254) << said;
    EXPECT_TRUE(contains(finished.err, said)) << said << "\n" << finished.err;
    EXPECT_EQ(finished.out, "");
  }
}

TEST_F(OrdealRuns, AcceptFlagsWithListsBeforeAndAfterThePlan) {
  for (const Words& arguments : {Words{"--set", "nodes=7", "short.yaml", "--target", "raftd"},
                                 Words{"short.yaml", "--set", "rate=5", "nodes=7"}}) {
    EXPECT_TRUE(contains(ordeal(with({"plan", "check"}, arguments)).out, "nodes: 7")) << arguments.front();
  }
  EXPECT_TRUE(contains(ordeal({"compare", "--seeds", "1,2", "short.yaml", "--targets", "rafd"}).err, "mean raftd?"));
}

TEST_F(OrdealRuns, WarnIfTheWorkingDirectoryHidesTheTargetBesideAPlan) {
  fs::create_directory(folder_ / "project");
  write_all(folder_ / "project/plan.yaml", "{name: beside, target: ./mine.yaml}");
  write_all(folder_ / "project/mine.yaml", "{extends: raftd, name: mine}");
  EXPECT_FALSE(contains(ordeal({"plan", "check", "project/plan.yaml"}).err, "warning"));
  write_all(folder_ / "mine.yaml", "{extends: raftd, name: other}");
  EXPECT_TRUE(contains(ordeal({"plan", "check", "project/plan.yaml"}).err, "not project/mine.yaml"));
}

TEST_F(OrdealRuns, WarnAboutAFlagWithoutEffect) {
  const std::pair<Words, std::string> cases[] = {{{"run", "short.yaml", "--without=nonsense"}, "--without"},
                                                 {{"run", "short.yaml", "--mutants=nonsense"}, "--mutants"},
                                                 {{"scenario", "split-brain", "--jobs=2"}, "--jobs"},
                                                 {{"run", "all", "--without=split-brain", "--jobs=2"}, ""},
                                                 {{"run", "short.yaml", "--test-count=2", "--jobs=2"}, ""}};
  for (const auto& [words, flag] : cases) {
    const std::string error = ordeal(with(words, {"--target=unknown"})).err;  // so that nothing runs
    EXPECT_EQ(contains(error, flag + " has no effect"), !flag.empty()) << error;
  }
}

TEST_F(OrdealRuns, SayThatJobsAreSubmittedWhereSlurmIs) {
  const Finished none = ordeal({"campaign", "general", "--engine", "slurm", "--shards", "2"},
                               [] { return ::setenv("PATH", "/nowhere", 1) == 0; });
  EXPECT_EQ(none.exit_code, 254);
  EXPECT_TRUE(contains(none.err, "sbatch is not on PATH")) << none.err;
}

TEST_F(OrdealRuns, PrintTheVersionAndTheCommit) {
  EXPECT_THAT(ordeal({"--version"}).out,
              ::testing::MatchesRegex("ordeal [0-9.]+ \\(commit ([0-9a-f]{7,}|unknown)\\)\n"));
}

TEST_F(OrdealRuns, WrapTheHelpOfFlagsAndShowTheirDefaults) {
  const std::string help = ordeal({"replay", "--help"}).out;
  EXPECT_THAT(help, ::testing::ContainsRegex("--times N +Number of replays \\(default: 10\\)"));
  EXPECT_TRUE(contains(help, "ORDEAL_STORE")) << help;
  std::istringstream lines(help + ordeal({"check", "--help"}).out);
  for (std::string line; std::getline(lines, line);) EXPECT_LE(line.size(), 100U) << line;
}

TEST_F(OrdealRuns, BeginEachHelpWithFewEntries) {
  // The first words of the entries below a heading.
  const auto entries = [&](const Words& command, const std::string& heading) {
    const std::string help = ordeal(with(command, {"--help"})).out;
    std::istringstream lines(help.substr(help.find("\n  ", help.find(heading)) + 1));
    Words names;
    for (std::string line; std::getline(lines, line) && !line.empty();) {
      if (line.at(2) != ' ') names.push_back(line.substr(2, line.find(' ', 2) - 2));
    }
    return names;
  };
  EXPECT_THAT(entries({}, "Main commands"),
              ::testing::ElementsAre("init", "targets", "campaign", "run", "shrink", "replay"));
  for (const char* command : {"init", "run", "scenario", "campaign", "shrink", "replay", "check", "bisect", "mutants"})
    EXPECT_LE(entries({command}, "--help").size(), 8U) << command;
}

TEST_F(OrdealRuns, RejectOldNamesLikeAnyUnknownName) {
  write_all(folder_ / "key.yaml", "{name: x, at-once: 1, plans: [quickstart]}");
  const std::pair<Words, std::string> cases[] = {
      {{"run", "quickstart", "--folder", "here"}, "--folder"},
      {{"campaign", "key.yaml"}, "at-once: unknown key"},
      {{"campaign", "general", "--without", "varied"}, "no plan or scenario with this name"},
      {{"scenario", "drawn"}, "no such scenario"},
  };
  for (const auto& [words, error] : cases) EXPECT_THAT(ordeal(words).err, ::testing::HasSubstr(error));
}

TEST_F(OrdealRuns, KeepTheReleasedJsonValueForASupportedScenario) {
  EXPECT_THAT(ordeal({"list", "scenarios", "--target", "raftd"}).out,
              ::testing::ContainsRegex("split-brain +supported"));
  EXPECT_THAT(ordeal({"list", "scenarios", "--target", "raftd", "--json"}).out,
              ::testing::HasSubstr(R"("name":"split-brain","description":"plays")"));
}

TEST_F(OrdealRuns, HelpBothWays) {
  EXPECT_EQ(ordeal({"help"}).out, ordeal({"--help"}).out);
  EXPECT_EQ(ordeal({"help", "run"}).out, ordeal({"run", "--help"}).out);
  EXPECT_EQ(ordeal({"help", "targets", "check"}).out, ordeal({"targets", "check", "--help"}).out);
}

TEST_F(OrdealRunsOnClusters, SpellAPlanOutWithoutARun) {
  const Finished jepsen = ordeal({"plan", "check", "short.yaml", "--seed", "010"});
  ASSERT_EQ(jepsen.exit_code, 0) << jepsen.err;
  EXPECT_TRUE(contains(jepsen.out, "\nseed: 10\n")) << jepsen.out;
  EXPECT_TRUE(contains(jepsen.out, "\nrecovery: {within: 20s}\n")) << jepsen.out;
  EXPECT_FALSE(fs::exists(folder_ / "store"));
  write_all(folder_ / "full.yaml", jepsen.out);
  EXPECT_EQ(ordeal({"plan", "check", "full.yaml"}).out, jepsen.out);
}

TEST_F(OrdealRunsOnClusters, ShowTheBoundsOfASlowTimingWithoutASeed) {
  write_all(folder_ / "slow.yaml", "{name: slow, knobs: {timing: slow}}");
  const Finished checked = ordeal({"plan", "check", "slow.yaml"});
  EXPECT_TRUE(contains(checked.out, "\navailability: {within: 15s}\n")) << checked.out << checked.err;
}

TEST_F(OrdealRunsOnClusters, CheckAScenarioWithoutARun) {
  write_all(folder_ / "mine.yaml", "{name: mine, description: An election, steps: [{await: {leader: L}}]}");
  write_all(folder_ / "wrong.yaml", "{name: wrong, description: A typo, steps: [{awiat: {leader: L}}]}");
  write_all(folder_ / "no-transfer.yaml", "{extends: raftd, transfer: ~}");
  struct Case {
    Words arguments;
    int exit_code;
    const char* says;
  };
  for (const auto& [arguments, exit_code, says] :
       {Case{{"mine.yaml", "--set", "nodes=5"}, 0, "nodes: 5"}, Case{{"split-brain"}, 0, "steps:"},
        Case{{"storm", "--seed", "1", "--target", "raftd"}, 0, "run storm --target=raftd --seed=1"},
        Case{{"wrong.yaml"}, 254, "awiat"},
        Case{{"failed-hand-over-ends", "--target", "./no-transfer.yaml"}, 254, "defines no transfer"}}) {
    const Finished checked = ordeal(with({"plan", "check"}, arguments));
    EXPECT_EQ(checked.exit_code, exit_code) << checked.err;
    EXPECT_TRUE(contains(checked.out + checked.err, says)) << checked.out << checked.err;
  }
  EXPECT_FALSE(fs::exists(folder_ / "store"));
}

TEST_F(OrdealRunsSimulated, RunAScenarioByItsFileItsNameOrItsGenerator) {
  write_all(folder_ / "mine",
            "{name: mine, description: A write, steps: [{await: {leader: L}}, {invoke: {at: L, write: 1}}]}");
  for (const std::string name : {"mine", "split-brain", "theme"}) {
    const Finished run = ordeal({"run", name, "--seed", "1"});
    EXPECT_EQ(run.exit_code, 0) << run.out << run.err;
    EXPECT_TRUE(fs::exists(folder_ / "store" / name / "latest/results.json")) << name;
  }
}

TEST_F(OrdealRuns, PreferAPlanToAScenarioOfTheSameName) {
  write_all(folder_ / "split-brain", "{name: mine, nemesis: {faults: [nonsense]}}");
  EXPECT_THAT(ordeal({"run", "split-brain"}).err, ::testing::HasSubstr("nonsense"));
}

TEST_F(OrdealRuns, BeginWithATargetAndAPlanThatAreInOrder) {
  for (const std::string client : {"http", "resp", "lines", "grpc", "cli", "adapter", "maelstrom"}) {
    const Finished init = ordeal({"init", "mine-" + client, "--client", client, "--nodes", "3"});
    ASSERT_EQ(init.exit_code, 0) << init.err;
    EXPECT_EQ(ordeal({"targets", "check", "--explain", "./mine-" + client + ".yaml"}).exit_code, 0);
    const Finished again = ordeal({"init", "mine-" + client});
    EXPECT_EQ(again.exit_code, 254);
    EXPECT_TRUE(contains(again.err, "already exists")) << again.err;
  }
  const Finished bad = ordeal({"init", "none", "--nodes", "many"});
  EXPECT_EQ(bad.exit_code, 254);
  EXPECT_FALSE(fs::exists(folder_ / "none.yaml")) << "an answer that does not fit writes nothing";
}

// What a shell asks for when the user presses Tab.
TEST_F(OrdealRuns, SayWhatAWordMayBecome) {
  fs::create_directories(folder_ / "store/short/20261218T055709Z-4711");
  const std::pair<Words, std::string> cases[] = {
      {{""}, "run\t"},
      {{"sc"}, "scenario\t"},
      {{"run", "quick"}, "quickstart\t"},
      {{"run", "split-b"}, "split-brain\t"},
      {{"run", "x"}, ":files"},
      {{"run", "quickstart", "--se"}, "--seed\t"},
      {{"run", "quickstart", "--seed", ""}, "4711\tshort, 20261218T055709Z"},
      {{"run", "quickstart", "--seed=4"}, "--seed=4711\t"},
      {{"run", "quickstart", "--set", "dur"}, "duration=\t"},
      {{"compare", "quickstart", "--targets", "etcd,raftd-sn"}, "etcd,raftd-snapshots\t"},
      {{"targets", "check", "ovs"}, "ovsdb\t"},
      {{"scenario", "split-b"}, "split-brain\t"},
      {{"check", "--keyed", "t"}, "tuples\t"},
      {{"list", "mut"}, "mutants\t"},
  };
  for (const auto& [words, expected] : cases) {
    const Finished finished = ordeal(with({"complete", "--"}, words));
    EXPECT_EQ(finished.exit_code, 0) << finished.err;
    EXPECT_TRUE(finished.out.starts_with(expected) || contains(finished.out, "\n" + expected)) << expected << "\n"
                                                                                               << finished.out;
  }
}

}  // namespace
}  // namespace ordeal::harness
