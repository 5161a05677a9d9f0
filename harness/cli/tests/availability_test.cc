// The availability of a real cluster: under faults that come too densely for one majority to last, and of its leader.

#include <gtest/gtest.h>

#include "harness/cli/testing/ordeal_program.h"

namespace ordeal::harness {
namespace {

class Availability : public OrdealRunsSimulated {
 protected:
  // Three nodes, one of which is paused at any time, each time another one. From its third second until `asleep_until`,
  // the whole cluster refuses every request.
  Finished run(const std::string& asleep_until) {
    write_all(folder_ / "sleepy.yaml",
              "name: sleepy\nbinary: python3\ncommand: [\"${binary}\", " TESTDATA
              "/sleepy_register.py, \"${ip}\", \"8100\", " +
                  (folder_ / "shared").string() + ", \"3\", \"" + asleep_until +
                  "\"]\n"
                  "ready: {http: \"http://${ip}:8100/ready\"}\nendpoint: ${ip}:8100\nclient: http\nhttp:\n"
                  "  responses: [{is: fail, status: 503, error: asleep}]\n"
                  "  read: {url: \"/${key}\", value: /value, responses: [{is: absent, status: 404}]}\n"
                  "  write: {method: PUT, url: \"/${key}\", body: \"${value}\"}\n");
    write_all(folder_ / "dense.yaml",
              "name: dense\ntarget: " + (folder_ / "sleepy.yaml").string() +
                  "\nnodes: 3\nduration: 24s\nclients: 6\nrate: 200\ntimeout: 500ms\n"
                  "workload: {mix: {read: 5, write: 5, cas: 0}}\n"
                  "nemesis: {interval: 2900ms, duration: 2500ms..2800ms, faults: [{pause: {targets: [one]}}]}\n"
                  "availability: {within: 4s}\n");
    return ordeal({"run", "dense.yaml", "--seed", "5"});
  }
};

TEST_F(Availability, OfAClusterThatSleepsForLongWhileFaultsComeAndGoIsMissing) {
  const Finished slept = run("21");
  EXPECT_EQ(slept.exit_code, 1) << slept.out << slept.err;
  EXPECT_TRUE(contains(slept.out, "unavailable  availability")) << slept.out;
}

TEST_F(Availability, OfOneThatNeverSleepsIsNot) {
  const Finished awake = run("3");
  EXPECT_EQ(awake.exit_code, 0) << awake.out << awake.err;
}

using NeedlessElections = OrdealRunsSimulated;

TEST_F(NeedlessElections, AreFoundInAClusterWithoutPreVote) {
  const Finished run = ordeal(
      {"run", "steady-leader", "--seed", "1", "--set", "duration=20s", "--set", "knobs.elections=without-either"});
  EXPECT_EQ(run.exit_code, 1) << run.out << run.err;
  EXPECT_TRUE(contains(run.out, "unavailable  steady-leader")) << run.out;
}

}  // namespace
}  // namespace ordeal::harness
