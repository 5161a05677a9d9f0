// `--maelstrom` as a user runs it, with testdata/maelstrom_node.py.

#include <gmock/gmock.h>

#include "harness/cli/testing/ordeal_program.h"

namespace ordeal::harness {
namespace {

class MaelstromNodes : public OrdealRunsSimulated {
 protected:
  static constexpr const char* node = TESTDATA "/maelstrom_node.py";

  Finished short_run(const Words& arguments, const std::string& faults = "") {
    return ordeal(
        with(with({"run"}, arguments), {"--seed=1", "--nodes=3", "--time-limit=2", "--rate=150", "--set=timeout=200ms",
                                        "--set=nemesis={interval: 500ms, duration: 200ms, faults: [" + faults + "]}"}));
  }

  Words variant(const std::string& workload, const std::string& keys) {
    write_all(folder_ / "mine.yaml",
              "extends: maelstrom-" + workload + "\ncalibration: off\nbinary: " + node + "\n" + keys);
    return {"maelstrom-" + workload, "--target=./mine.yaml"};
  }
};

TEST_F(MaelstromNodes, ThatAreCorrectPassBothWorkloadsWhilePartitionsDropTheirMessages) {
  for (const char* workload : {"lin-kv", "txn-list-append"}) {
    const Finished run = short_run({"--maelstrom", node, "-w", workload}, "{partition: {kinds: [halves]}}");
    EXPECT_EQ(run.exit_code, 0) << run.out << run.err;
  }
}

TEST_F(MaelstromNodes, ThatDoNotReplicateFailBothWorkloads) {
  for (const char* workload : {"lin-kv", "txn-list-append"}) {
    const Finished run = short_run(variant(workload, "environment: {BEHAVIOR: alone}"));
    EXPECT_EQ(run.exit_code, 1) << run.out << run.err;
    EXPECT_TRUE(has_parts(read_all(folder_ / "store/latest/exchanges.jsonl"), {"msg_id", "in_reply_to"}));
  }
}

TEST_F(MaelstromNodes, MayRejectRequestsInsteadOfForwardingThemIfOneNodeServes) {
  const Finished followers = short_run(variant("lin-kv", "environment: {BEHAVIOR: rejects}"));
  EXPECT_EQ(followers.exit_code, 0) << followers.out << followers.err;
  const Finished all =
      short_run(with(variant("lin-kv", "environment: {BEHAVIOR: leaderless}"), {"--set=recovery.within=1s"}));
  EXPECT_EQ(all.exit_code, 1) << all.out << all.err;
}

TEST_F(MaelstromNodes, ThatLogToStandardOutputFailWithAHint) {
  const Finished run = short_run(variant("lin-kv", "environment: {BEHAVIOR: chatty}"));
  EXPECT_EQ(run.exit_code, 1);
  EXPECT_THAT(run.out, ::testing::HasSubstr("invalid Maelstrom message"));
}

TEST_F(MaelstromNodes, CanBeRestartedIfTheirStateSurvives) {
  const Finished run = short_run(variant("lin-kv", "environment: {BEHAVIOR: service}\nstorage: disk"),
                                 "{kill: {targets: [one]}}, {stop: {targets: [one]}}");
  EXPECT_EQ(run.exit_code, 0) << run.out << run.err;
}

TEST_F(MaelstromNodes, AreRejectedWithConflictingOrMissingArguments) {
  const std::vector<std::pair<Words, std::string>> table{
      {{"run"}, "TEST"},
      {{"targets", "check"}, "TARGET"},
      {{"run", "quickstart", "-w", "lin-kv"}, "--maelstrom"},
      {{"run", "--maelstrom", node, "-w", "broadcast"}, "txn-list-append"},
      {{"run", "--maelstrom", "missing"}, "no such file"},
      {{"campaign", "general", "--maelstrom", node, "--target", "etcd"}, "--target"}};
  for (const auto& [arguments, message] : table) {
    const Finished run = ordeal(arguments);
    EXPECT_EQ(run.exit_code, 254) << message;
    EXPECT_THAT(run.err, ::testing::HasSubstr(message));
  }
}

}  // namespace
}  // namespace ordeal::harness
