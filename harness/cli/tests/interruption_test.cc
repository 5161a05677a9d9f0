// Each command that runs for long gets one signal, SIGTERM or SIGINT. It must end as a whole, report what was done so
// far, leave nothing running, and never call the result valid.

#include <gtest/gtest.h>
#include <signal.h>

#include "harness/cli/testing/ordeal_program.h"

namespace ordeal::harness {
namespace {

class AnInterruption : public OrdealRunsOnClusters {
 protected:
  // Waits until the program has printed `text` on standard output or error, sends it one signal, and waits for its end.
  Finished interrupted(const Words& words, const std::string& text, int signal) {
    Ordeal program(folder_, words);
    program.await_text(text);
    EXPECT_TRUE(program.running()) << program.wait().out << program.wait().err;
    ::kill(program.pid(), signal);
    const Finished finished = program.wait();
    EXPECT_EQ(processes_left_below(folder_), std::set<std::string>());
    return finished;
  }
};

TEST_F(AnInterruption, MakesARunUnknownInEveryReport) {
  for (const int signal : {SIGTERM, SIGINT}) {
    const Finished run = interrupted({"run", "short.yaml", "--seed", "4", "--set", "duration=10m"}, "injected", signal);
    EXPECT_EQ(run.exit_code, 2) << run.out << run.err;
    EXPECT_TRUE(contains(run.out, "UNKNOWN")) << run.out;
    EXPECT_TRUE(contains(run.out, "the run was interrupted by a signal after")) << run.out;
    const fs::path folder = folder_ / "store/latest";
    for (const char* again : {"report", "check"}) {
      EXPECT_TRUE(contains(read_all(folder / "results.json"), "\"verdict\": \"unknown\"")) << again;
      EXPECT_TRUE(contains(read_all(folder / "junit.xml"), "type=\"unknown\"")) << again;
      EXPECT_TRUE(contains(read_all(folder / "report.html"), "interrupted by a signal")) << again;
      const Finished reported = ordeal({again, "store/latest"});
      EXPECT_EQ(reported.exit_code, 2) << reported.out;
      EXPECT_TRUE(contains(reported.out, "UNKNOWN")) << reported.out;
    }
  }
}

TEST_F(AnInterruption, LeavesAViolationThatWasFound) {
  const Finished run =
      interrupted({"run", "short.yaml", "--seed", "2", "--set", "workload.read=local", "--set",
                   "nemesis.faults=[{partition: {kinds: [isolate-leader]}}]", "--set", "duration=10m", "--keep-going"},
                  "violation: ", SIGTERM);
  EXPECT_EQ(run.exit_code, 1) << run.out << run.err;
  EXPECT_TRUE(contains(run.out, "INVALID")) << run.out;
}

TEST_F(AnInterruption, EndsAllScenarios) {
  const Finished all = interrupted({"scenario", "all"}, "passed", SIGTERM);
  EXPECT_EQ(all.exit_code, 2) << all.out << all.err;
  EXPECT_TRUE(contains(all.out, "were not run")) << all.out;
  EXPECT_TRUE(contains(all.out, " passed, ")) << all.out;
}

TEST_F(AnInterruption, EndsAComparisonWithTheTableOfWhatWasDone) {
  const Finished compared = interrupted({"compare", "short.yaml", "--targets", "raftd,raftd-snapshots", "--seeds",
                                         "1,2,3,4", "--set", "duration=3s", "--jobs", "1"},
                                        "seed 1: ", SIGTERM);
  EXPECT_EQ(compared.exit_code, 2) << compared.out << compared.err;
  EXPECT_TRUE(contains(compared.err, "of 8 runs are not in the table")) << compared.err;
  EXPECT_TRUE(contains(compared.out, "raftd ")) << compared.out;
}

TEST_F(AnInterruption, EndsTheScoringOfMutants) {
  const Finished scored = interrupted({"mutants", "--only", "clean", "--plan", (folder_ / "short.yaml").string(),
                                       "--seeds", "4", "--budget", "6s", "--jobs", "1"},
                                      "seed 1: ", SIGTERM);
  EXPECT_EQ(scored.exit_code, 2) << scored.out << scored.err;
  EXPECT_TRUE(contains(scored.err, "interrupted; the table omits these unfinished")) << scored.err;
}

}  // namespace
}  // namespace ordeal::harness
