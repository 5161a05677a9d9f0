// `ordeal` on clusters of Debian's etcd, in virtual time. Skipped with a message if it is not installed.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "harness/cli/testing/cluster_needs.h"
#include "harness/cli/testing/simulated.h"
#include "harness/cluster/builds/find_binary.h"
#include "harness/record/testing/ended_program.h"
#include "harness/record/testing/temporary_directory.h"

namespace ordeal::harness {
namespace {

using testing::HasSubstr;
using Words = std::vector<std::string>;

class EtcdTest : public ::testing::Test {
 protected:
  void SetUp() override {
    if (!find_binary("etcd", {})) GTEST_SKIP() << "etcd is not on PATH; ./test.sh unpacks it";
    ORDEAL_SKIP_UNLESS_POSSIBLE(why_no_clusters());
  }

  // `ordeal run PLAN WORDS`, on three nodes and with short faults.
  EndedProgram run(const std::string& plan, const Words& more) {
    Words words = simulated({"run", ORDEAL_CONFIGS "/" + plan, "--rate=100", "--store", folder_.path() / "store"});
    words.insert(words.begin(), ORDEAL_PROGRAM);
    words.insert(words.end(), {"--set", "nodes=3", "--set", "recovery.within=60s", "--seed", "3"});
    words.insert(words.end(), more.begin(), more.end());
    return run_to_its_end(words, folder_.path() / "output");
  }

  const Words short_faults{"--set", "duration=8s",
                           "--set", "nemesis.interval=1s",
                           "--set", "nemesis.duration=300ms..1500ms",
                           "--set", "nemesis.faults=[partition,kill,pause]"};
  TemporaryDirectory folder_;
};

TEST_F(EtcdTest, KeepsItsPromisesUnderFaults) {
  const EndedProgram ended = run("etcd.yaml", short_faults);
  EXPECT_EQ(ended.exit_code, 0) << ended.output;
}

TEST_F(EtcdTest, KeepsThemBehindItsOldApiAndTemplatesOfRequests) {
  Words words = short_faults;
  words.insert(words.end(), {"--set", "target=etcd-v2"});
  const EndedProgram ended = run("etcd.yaml", words);
  EXPECT_EQ(ended.exit_code, 0) << ended.output;
}

TEST_F(EtcdTest, IsFoundInvalidWhereItsReadsMayBeOld) {
  const EndedProgram ended = run("etcd-serializable.yaml", {});
  EXPECT_EQ(ended.exit_code, 1) << ended.output;
  EXPECT_THAT(ended.output, HasSubstr("not linearizable"));
}

TEST_F(EtcdTest, IsSeenToStartANewLogSegment) {
  const std::string scenario = folder_.write("rollover.yaml", R"(name: rollover
description: Fills a segment of 64 MB
nodes: 1
steps:
  - await: {leader: L}
  - invoke: {at: L, write: 1}
  - bulk: {at: L, writes: 70, keys: 1, bytes: 1MiB, timeout: 30s, within: 2m}  # all of them, also on a busy machine
  - await: {activity: log-rollover, in: L}
)");
  const EndedProgram ended = run_to_its_end(
      {ORDEAL_PROGRAM, "run", scenario, "--target=etcd", "--calibration=off", "--store", folder_.path() / "store"},
      folder_.path() / "output");
  EXPECT_EQ(ended.exit_code, 0) << ended.output;
}

TEST_F(EtcdTest, IsNotAskedForWhatItsClientCannotDo) {
  const EndedProgram ended = run("counter.yaml", {"--set", "target=etcd"});
  EXPECT_EQ(ended.exit_code, 254) << ended.output;
  EXPECT_THAT(ended.output, HasSubstr("cannot increment"));
}

}  // namespace
}  // namespace ordeal::harness
