// The shipped targets and adapters on the real systems. A test is skipped if its system is missing.

#include <gmock/gmock.h>

#include <algorithm>
#include <ostream>

#include "harness/cli/testing/ordeal_program.h"
#include "harness/cluster/builds/find_binary.h"
#include "harness/record/results/results_json.h"

namespace ordeal::harness {
namespace {

struct Shipped {
  const char* plan;
  std::vector<const char*> programs;  // the programs that the packages install
  std::vector<const char*> settings = {"nemesis.interval=2s"};
  const char* broken_version = nullptr;  // the plan must find its bug; every other version must be valid
  bool needs_real_time = false;

  friend void PrintTo(const Shipped& shipped, std::ostream* out) { *out << shipped.plan; }
};

class ShippedTargets : public OrdealRunsOnClusters, public testing::WithParamInterface<Shipped> {};

TEST_P(ShippedTargets, GetTheExpectedVerdict) {
  const Shipped& shipped = GetParam();
  for (const char* program : shipped.programs) {
    const bool installed =
        std::string(program).starts_with('/') ? fs::exists(program) : find_binary(program, "/usr/sbin").has_value();
    if (!installed) GTEST_SKIP() << program << " is not installed: " << shipped.plan << " was NOT tried";
  }
  const std::string plan = ORDEAL_CONFIGS + std::string("/") + shipped.plan + ".yaml";
  std::vector<std::string> words{"run", plan, "--seed", "1", "--keep-going"};
  words.insert(words.end(), {"--set", "duration=8s"});
  for (const char* setting : shipped.settings) words.insert(words.end(), {"--set", setting});
  const Finished run = ordeal(shipped.needs_real_time ? words : simulated(with(words, {"--rate=100"})));
  const std::string output = run.out + run.err;
  ASSERT_THAT(output, testing::HasSubstr("operations succeeded"));
  const fs::path file = folder_ / "store/latest/results.json";
  const Results results = results_from_json(read_all(file), file);
  std::uint64_t succeeded = 0;
  for (const auto& [f, counts] : results.operations) succeeded += counts.ok;
  EXPECT_GT(succeeded, 100U) << output;
  const bool is_broken = shipped.broken_version != nullptr && output.find(shipped.broken_version) != std::string::npos;
  EXPECT_EQ(to_string(results.verdict), is_broken ? "invalid" : "valid") << output;
  EXPECT_EQ(run.exit_code, is_broken ? 1 : 0);
}

// These avoid known anomalies, which would leave the verdict to chance: a paused or isolated leader serves stale reads,
// and asynchronous replication loses writes in a failover.
const std::vector<const char*> one_crash_at_a_time{
    "nemesis={interval: 2s, duration: 1s, faults: [kill: {targets: [one]}]}"};
const std::vector<const char*> no_failover{
    "nemesis={interval: 2s, duration: 1s, faults: [kill: {targets: [followers]}]}"};

const Shipped shipped_plans[] = {
    {"redis-sentinel", {"redis-server", "redis-sentinel"}, no_failover},
    {"zookeeper", {"java", "/usr/share/java/zookeeper.jar"}},
    {"zookeeper-sync", {"java", "/usr/share/java/zookeeper.jar"}, one_crash_at_a_time},
    {"nats", {"nats-server"}, one_crash_at_a_time},
    {"nats-cas", {"nats-server"}, {}, "2.9.10", /*needs_real_time=*/true},  // the race needs an unlimited rate
    {"nats-queue", {"nats-server"}, one_crash_at_a_time},
    {"consul", {"consul"}},
    {"nomad", {"nomad"}, {"nemesis.interval=2s", "nemesis.duration=1s..2s"}, nullptr, /*needs_real_time=*/true},
    {"vault", {"vault"}, {"nemesis.interval=2s", "nemesis.duration=1s..2s"}, nullptr, /*needs_real_time=*/true},
    // An election could fill a shorter run. A thread of MongoDB spins, which the simulator does not support.
    {"mongodb",
     {"mongod", "/usr/lib/python3/dist-packages/bson/__init__.py"},
     {"duration=20s", "nemesis.duration=1s..2s"},
     nullptr,
     /*needs_real_time=*/true},
    // A fault of this plan would fill all of a shorter run, and a replica takes over only at its end.
    {"postgresql",
     {"patroni", "/usr/lib/postgresql/15/bin/postgres"},
     {"duration=14s", "nemesis.duration=2s..4s", "nemesis.faults=[{kill: {targets: [one]}}]"}},
};

INSTANTIATE_TEST_SUITE_P(Plans, ShippedTargets, testing::ValuesIn(shipped_plans), [](const auto& one) {
  std::string name = one.param.plan;
  std::replace(name.begin(), name.end(), '-', '_');
  return name;
});

TEST_F(OrdealRunsOnClusters, TikvPassesItsCheckAndItsTwinWithALongLeaseServesAStaleRead) {
  if (!find_binary("tikv-server", "/usr/sbin")) GTEST_SKIP() << "tikv-server is not on PATH";
  const Finished check = ordeal({"targets", "check", "tikv"});
  EXPECT_EQ(check.exit_code, 0) << check.out << check.err;
  const std::string scenario = ORDEAL_CONFIGS + std::string("/targets/tikv/lease-minority-leader-minority.yaml");
  for (const auto& [target, exit_code] : {std::pair("tikv", 0), std::pair("tikv-long-lease", 1)}) {
    const Finished run = ordeal({"run", scenario, "--target", target});
    EXPECT_EQ(run.exit_code, exit_code) << run.out << run.err;
  }
}

TEST_F(OrdealRunsOnClusters, CheckATargetThatIsStartedAndProbedByCommands) {
  if (!find_binary("ovsdb-server", "/usr/sbin")) GTEST_SKIP() << "ovsdb-server is not installed";
  const Finished check = ordeal({"targets", "check", "ovsdb", "--nodes", "3"});
  EXPECT_EQ(check.exit_code, 0) << check.out << check.err;
  EXPECT_TRUE(has_parts(check.out + check.err,
                        {"operations: read, write, cas", "is the leader", "ok     register     cas [1, 2]: ok",
                         "-      counter", "The target passed the tests that ran. Skipped "}))
      << check.out;
}

}  // namespace
}  // namespace ordeal::harness
