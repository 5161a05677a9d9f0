// What users type by mistake, and the answers. No command line here starts anything.

#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "harness/cli/testing/ordeal_program.h"

namespace ordeal::harness {
namespace {

TEST_F(OrdealRuns, NameWhatWasMeantByAWordThatThereIsNot) {
  // The words, and a part of what standard error says.
  const std::pair<Words, std::string> cases[] = {
      {{"rnu", "short.yaml"}, "rnu: ordeal has no such command; did you mean run?"},
      {{"wibble"}, "wibble: ordeal has no such command; known are run, check, "},
      {{"run", "short.yaml", "--sede", "7"}, "--sede: ordeal run has no such flag; did you mean --seed?"},
      {{"run", "short.yaml", "--keep_going"}, "did you mean --keep-going?"},
      {{"run", "short.yaml", "-seed", "7"}, "-seed: ordeal run has no such flag; write --seed"},
      {{"run", "short.yaml", "--frobnicate"}, "--frobnicate: ordeal run has no such flag; `ordeal run --help` says"},
      {{"run", "short.yaml", "--duration", "20s"}, "write --set duration=..."},
      {{"--seed", "7", "run", "short.yaml"}, "--seed: ordeal has no such flag; write it behind `run`"},
      {{"run", "short.yaml", "other.yaml"}, "other.yaml: one word too many"},
      {{"targets", "chekc", "raftd"}, "chekc: ordeal targets has no such command; did you mean check?"},
      {{"run", "quickstrat"}, "plan quickstrat: no such plan, looked for configs/quickstrat.yaml and "},
      {{"run", "quickstrat"}, "did you mean quickstart?"},
      {{"scenario", "split-brian"}, "did you mean split-brain?"},
      {{"help", "rnu"}, "did you mean run?"},
      {{"list", "plns"}, "WHAT: `plns` is unknown; did you mean plans?"},
      // Files and run folders.
      {{"check", "nowhere.jsonl"}, "nowhere.jsonl: no such file or folder; looked for /"},
      {{"campaign", "nowhere.yaml"}, "give the path of a campaign, such as configs/campaigns/night.yaml"},
      {{"convert", "shrot.yaml", "short.edn"}, "shrot.yaml: no such file or folder; did you mean short.yaml?"},
      {{"report", "short"}, "short: no such file or folder; did you mean store/short?"},
      {{"replay", "short"}, "did you mean store/short?"},
      {{"shrink", "short"}, "did you mean store/short?"},
      // Command lines as users of Jepsen type them.
      {{"test", "--time-limit", "60"}, "write `ordeal run PLAN`"},
      {{"run", "short.yaml", "--test-count", "5"}, "makes a run for each seed"},
      {{"run", "short.yaml", "--nodes", "db1,db2,db3"}, "as --nodes 3, or for nodes on those --nodes 3 --set 'hosts=["},
      {{"run", "short.yaml", "--username", "admin"}, "write that into ~/.ssh/config"},
      {{"run", "short.yaml", "--concurrency", "2x"}, "clients=2x"},
      // Invalid numbers.
      {{"run", "short.yaml", "--seed", "-1"}, "`-1` is no seed; write a whole number from 0"},
      {{"scenario", "drawn", "--seed", "-1"}, "`-1` is no seed; write a whole number from 0"},
      {{"mutants", "--tier", "T1", "--only", "quorum-half"}, "--only quorum-half: is of tier T2; leave --tier out"},
      {{"adapter", "check", "python3 adapter.py"}, "leave out the quotes around all of them"},
      {{"compare", "short.yaml", "--targets", "raftd", "--concurrency", "2x"}, "clients=2x"},
      {{"campaign", "general", "--engine", "slurm"}, "on how many nodes? Add --shards 16"},
      {{"campaign", "general", "--shards", "16"}, "go with --engine slurm"},
      {{"compare", "short.yaml", "--targets", "raftd", "--seeds", "1,x"}, "`x` is no seed"},
  };
  fs::create_directories(folder_ / "store/short");
  for (const auto& [words, said] : cases) {
    const Finished finished = ordeal(words);
    EXPECT_EQ(finished.exit_code, 254) << said;
    EXPECT_TRUE(contains(finished.err, said)) << said << "\n" << finished.err;
    EXPECT_EQ(finished.out, "");
  }
}

TEST_F(OrdealRuns, SayThatJobsAreSubmittedWhereSlurmIs) {
  const Finished none = ordeal({"campaign", "general", "--engine", "slurm", "--shards", "2"},
                               [] { return ::setenv("PATH", "/nowhere", 1) == 0; });
  EXPECT_EQ(none.exit_code, 254);
  EXPECT_TRUE(contains(none.err, "sbatch is not on PATH")) << none.err;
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

TEST_F(OrdealRuns, BeginWithATargetAndAPlanThatAreInOrder) {
  for (const std::string client : {"http", "adapter"}) {
    const Finished init = ordeal({"init", "mine-" + client, "--client", client, "--nodes", "3"});
    ASSERT_EQ(init.exit_code, 0) << init.err;
    EXPECT_EQ(ordeal({"targets", "check", "--explain", "./mine-" + client + ".yaml"}).exit_code, 0);
    const Finished again = ordeal({"init", "mine-" + client});
    EXPECT_EQ(again.exit_code, 254);
    EXPECT_TRUE(contains(again.err, "is there already")) << again.err;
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
