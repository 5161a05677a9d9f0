// Roles, groups and actions, on real clusters of raftd.

#include <gmock/gmock.h>

#include "harness/cli/testing/ordeal_program.h"

namespace ordeal::harness {
namespace {

class ClusterWithRoles : public OrdealRunsSimulated {
 protected:
  Finished run_steps(const std::string& target, const std::string& steps, const std::string& group = "") {
    write_all(folder_ / "t.yaml", target);
    write_all(folder_ / "s.yaml", "name: s\ndescription: d\nsteps:\n" + steps);
    return ordeal({"scenario", "./s.yaml", "--target", "./t.yaml" + group});
  }

  static std::string with_sidecar(const std::string& settings) {
    return "command: [raftd, '--id=${id}', '--cluster=${nodes@voter:{id}={ip}:7100}', '--client-address=${ip}:8100', "
           "'--data=${data}']\n"
           "extends: raftd\nmembers: ~\nroles:\n  voter: {count: 3}\n  sidecar: {votes: false, stores: false, serves: "
           "false, after: voter, " +
           settings + "}\n";
  }

  const std::string first_write_ = "- await: {leader: L, followers: [F, G]}\n- invoke: {at: L, write: 1}\n";
};

TEST_F(ClusterWithRoles, AGroupThatForgetsItsDataIsNamedAndItsCorrectTwinPasses) {
  const std::string steps =
      first_write_ +
      "- kill: [L, F, G]\n- start: [L, F, G]\n- await: {leader: M}\n- invoke: {at: M, read: linearizable}\n";
  const Finished correct = run_steps("extends: raftd-groups\n", steps, "@g2");
  EXPECT_EQ(correct.exit_code, 0) << correct.out << correct.err;
  const Finished broken = run_steps(
      "extends: raftd-groups\nroles: {shard2: {command: [sh, -c, 'rm -f ${data}/2/*; exec ${binary} --id=${id} "
      "--cluster=${nodes:{id}={ip}:7102} --client-address=${ip}:8102 --data=${data}/2']}}\n",
      steps, "@g2");
  EXPECT_EQ(broken.exit_code, 1) << broken.out << broken.err;
  EXPECT_TRUE(has_parts(read_all(folder_ / "store/latest/report.html"),
                        {"in group g2 (n1, n2, n3)", "Roles and groups", "slot 2 of 4"}));
}

TEST_F(ClusterWithRoles, AMemberOfOneGroupIsReplacedWhileTheOtherGroupsKeepTheirs) {
  const Finished ended = run_steps(
      "extends: raftd-groups\n",
      first_write_ +
          "- member: {remove: F, at: L}\n- invoke: {at: L, write: 2}\n- member: {add: F, at: L}\n"
          "- await: {caught-up: F, with: L}\n- member: {promote: F, at: L}\n- kill: L\n- await: {leader: M, not: L}\n"
          "- invoke: {at: M, read: linearizable, sees: 2}\n",
      "@g1");
  EXPECT_EQ(ended.exit_code, 0) << ended.out << ended.err;
  std::string logs;
  for (const char* node : {"n1", "n2", "n3"}) logs += read_all(folder_ / "store/latest/nodes" / node / "stdout.log");
  EXPECT_THAT(logs, ::testing::ContainsRegex("shard1 [^ ]+ --id=4 [^\n]*--join ORDEAL_ROLE=shard2 [^ ]+ --id=[123] "));
}

TEST_F(ClusterWithRoles, ARemovedMemberNeedNotServeOrCatchUp) {
  const std::string steps = first_write_ +
                            "- bulk: {at: L, writes: 20}\n- member: {remove: L, at: L}\n"
                            "- await: {leader: M, not: L}\n- invoke: {at: M, write: 2}\n";
  const std::string voting_role =
      "extends: raftd\nroles: {voter: {count: 3}, idle: {count: 1, votes: false, stores: false, serves: false, "
      "command: [sleep, '600'], ready: {command: ['true']}}}\n"
      "command: [raftd, '--id=${id}', '--cluster=${nodes@voter:{id}={ip}:7100}', '--client-address=${ip}:8100', "
      "'--data=${data}']\n";
  for (const std::string& target : {std::string("extends: raftd-groups\n"), voting_role}) {
    const Finished ended = run_steps(target, steps);
    EXPECT_EQ(ended.exit_code, 0) << ended.out << ended.err;
  }
}

TEST_F(ClusterWithRoles, ARoleMustNameAListedGroupAndADirectoryThatExists) {
  for (const auto& [role, error] :
       {std::pair("group: g9", "names the group g9"), std::pair("data: one", "no such directory")}) {
    const Finished ended = run_steps(
        std::string("extends: raftd-groups\nready: {tcp: '${ip}:8100', within: 3s}\nroles: {shard1: {") + role + "}}\n",
        first_write_);
    EXPECT_TRUE(contains(ended.out + ended.err, error)) << ended.out << ended.err;
  }
}

TEST_F(ClusterWithRoles, AGroupEndsByAMergeOnlyIfAnotherHoldsItsKeys) {
  const auto run_with = [this](const std::string& later_groups) {
    const std::string members = R"("members":["n1","n2","n3"],"leader":"n1","term":1)";
    return run_steps(
        "extends: raftd\nmembers: ~\nroles: {store: {count: 3, votes: false}}\ngroup: a\n"
        "files: {list: '[{\"name\":\"a\",\"from\":\"\",\"commit_index\":1," +
            members + "}]', later: '[{" + later_groups + "," + members +
            "}]'}\n"
            "groups: {list: {command: [cat, list]}, status: [commit_index]}\n"
            "actions: {merge: {do: [{command: [cp, later, list]}]}}\nelects-within: 5s\n",
        first_write_ + "- action: {name: merge, nodes: [L, F, G], duration: 2s}\n- invoke: {at: L, write: 2}\n");
  };
  const Finished merged = run_with(R"("name":"b","from":"","commit_index":1)");
  EXPECT_EQ(merged.exit_code, 0) << merged.out << merged.err;
  EXPECT_TRUE(contains(merged.out + merged.err, "it was merged into another")) << merged.out << merged.err;
  const Finished vanished = run_with(R"("name":"b","from":"x","commit_index":1)");
  EXPECT_FALSE(contains(vanished.out + vanished.err, "merged")) << vanished.out << vanished.err;
}

TEST_F(ClusterWithRoles, FaultsAndStepsFindTheNodesOfARole) {
  const Finished ended = run_steps(with_sidecar("count: 3, command: [sleep, '600'], ready: {command: ['true']}"),
                                   first_write_ +
                                       "- kill: {as: k, target: all@sidecar}\n- kill: L\n- await: {leader: M, not: "
                                       "[L]}\n- invoke: {at: M, write: 2}\n");
  EXPECT_EQ(ended.exit_code, 0) << ended.out << ended.err;
  EXPECT_TRUE(has_parts(read_all(folder_ / "store/latest/ordeal.log"),
                        {"6 raftd nodes", "is voter (n1, n2, n3)", "n5 exited: signal 9", "n6 is exempt"}));
}

TEST_F(ClusterWithRoles, ARoleThatExitsEndsItsNodeUnlessItIsDeclaredToRestart) {
  const std::string exits_once =
      "nodes: voter, ready: {command: [test, -e, data/second]}, command: [sh, -c, 'mkdir data/first && exit 7; mkdir "
      "data/second; exec sleep 600']";
  const Finished failed = run_steps(with_sidecar(exits_once), first_write_);
  EXPECT_TRUE(contains(failed.err, "the role sidecar ended: exit status 7")) << failed.out << failed.err;
  const Finished restarted = run_steps(with_sidecar(exits_once + ", on-exit: restart"),
                                       first_write_ + "- kill: {nodes: L, program: sidecar, duration: 100ms}\n");
  EXPECT_EQ(restarted.exit_code, 0) << restarted.out << restarted.err;
}

TEST_F(ClusterWithRoles, AnActionCountsOnlyIfItsEvidenceChangesAndIsThenUndone) {
  const auto run_action = [this](const std::string& evidence) {
    return run_steps(
        "extends: raftd\nactions:\n  mark:\n    do: [{command: [echo, seven], capture: {word: {matches: '(\\w+)'}}}, "
        "{command: [touch, '${word}']}]\n"
        "    undo: [{command: [mv, '${word}', undone]}]\n    evidence: {command: [ls, " +
            evidence + "], changes: '(?s)(.+)'}\n",
        first_write_ + "- action: {as: a, name: mark, nodes: n2}\n- heal: a\n");
  };
  const Finished changed = run_action(".");
  EXPECT_EQ(changed.exit_code, 0) << changed.out << changed.err;
  EXPECT_TRUE(exists(folder_ / "store/latest/nodes/n2/undone"));
  EXPECT_EQ(run_action("/dev/null").exit_code, 2);
}

}  // namespace
}  // namespace ordeal::harness
