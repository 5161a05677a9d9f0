// `ordeal scenario` as a user runs it, on raftd clusters in virtual time.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <filesystem>

#include "harness/cli/testing/cluster_needs.h"
#include "harness/cli/testing/simulated.h"
#include "harness/record/directory/run_directory.h"
#include "harness/record/results/results.h"
#include "harness/record/testing/ended_program.h"
#include "harness/record/testing/temporary_directory.h"
#include "harness/report/testing/text_parts.h"

namespace ordeal::harness {
namespace {

namespace fs = std::filesystem;
using ::testing::AllOf;
using ::testing::HasSubstr;
using ::testing::Not;

constexpr const char* two_writes = R"(name: two-writes
description: what a read after two writes shows
steps:
  - await: {leader: L, followers: [F, G]}
  - invoke: {at: L, write: 1}
  - cut: {as: alone, between: L, and: [F, G]}
  - await: {leader: M, not: L}
  - invoke: {at: M, write: 2}
  - heal: alone
  - assert: M.term > 0
  - invoke: {at: M, read: linearizable, sees: SEEN}
)";

class ScenarioCommand : public ::testing::Test {
 protected:
  void SetUp() override { ORDEAL_SKIP_UNLESS_POSSIBLE(why_no_clusters()); }

  // `ordeal WORDS --store STORE`
  EndedProgram ordeal(std::vector<std::string> words, bool with_store = true) {
    words = simulated(words);
    words.insert(words.begin(), ORDEAL_PROGRAM);
    if (with_store) words.insert(words.end(), {"--store", (folder_.path() / "store").string()});
    return run_to_its_end(words, folder_.path() / "output");
  }

  std::string two_writes_that_show(const std::string& seen) {
    return folder_.write("two-writes.yaml", replaced(two_writes, "SEEN", seen));
  }

  // The file of a target that is raftd with `part` of its file replaced.
  std::string raftd_with(const std::string& part, const std::string& instead) {
    const std::string raftd = text_of(fs::path(ORDEAL_CONFIGS) / "targets/raftd.yaml");
    return folder_.write("changed.yaml", replaced(raftd, part, instead));
  }
  std::string raftd_without_status() { return raftd_with("status: /status\n", ""); }
  // raftd, started by a shell script that ends with `exec "$@"`.
  std::string raftd_behind(const std::string& script) {
    const std::string file = folder_.write("start.sh", script + R"(; exec "$@")");
    return raftd_with("  - ${binary}\n", "  - sh\n  - " + file + "\n  - ${binary}\n");
  }

  // The file of a scenario with these steps.
  std::string scenario(const std::string& name, const std::string& steps) {
    return folder_.write(name + ".yaml", "name: " + name + "\ndescription: nothing\nsteps:\n" + steps);
  }

  TemporaryDirectory folder_;
};

TEST_F(ScenarioCommand, PausesTheLeaderAtTheSyncOfASnapshotBesideTheBankWorkload) {
  const EndedProgram ended = ordeal({"scenario", "paused-at-snapshot-fsync", "--steps"});
  EXPECT_EQ(ended.exit_code, 0) << ended.output;
  EXPECT_THAT(ended.output, HasSubstr("injected  #1 pause"));
}

TEST_F(ScenarioCommand, StepsWriteBesideWatchersWithoutAnAlarm) {
  const EndedProgram ended = ordeal({"scenario", scenario("watched", R"(  - await: {leader: L}
  - invoke: {at: L, write: 1}
  - await: L.commit_index > 50
  - invoke: {at: L, write: 1}
  - invoke: {at: L, key: large, write: 1, bytes: 700KiB}
  - save-state: [n1, n2, n3]
  - await: {clients: continue}
  - same-state: [n1, n2, n3]
  - invoke: {at: L, read: linearizable, sees: 1}
load: {workload: {name: watch}}
)")});
  EXPECT_EQ(ended.exit_code, 0) << ended.output;
  EXPECT_THAT(ended.output, HasSubstr("1 passed"));
}

TEST_F(ScenarioCommand, BulkStepsShareTheirKeysWithOtherStepsAndBackOffAtADeadNode) {
  const EndedProgram ended = ordeal({"scenario", "--steps", scenario("bulk", R"(  - await: {leader: L, followers: F}
  - invoke: {at: L, write: 1}
  - bulk: {at: L, writes: 100, keys: 20, bytes: 1KiB, concurrency: 8, sessions: yes}
  - bulk: {at: L, deletes: 5, first-key: 10}
  - invoke: {at: L, key: bulk-14, read: linearizable, sees: nil}
  - invoke: {at: L, key: bulk-15, cas: [nil, 1], expect: fail}
  - invoke: {at: L, key: bulk-15, write: nil}
  - invoke: {at: L, key: bulk-15, read: linearizable, sees: nil}
  - kill: F
  - bulk: {at: F, reads: 100000, within: 200ms}
  - bulk: {at: L, writes: 10000000, within: 1h, wait: no}
)")});
  EXPECT_EQ(ended.exit_code, 0) << ended.output;
  EXPECT_THAT(ended.output, AllOf(HasSubstr("100 ok, 0 fail"), ::testing::ContainsRegex("-> 0 ok, [0-3] fail")));
}

TEST_F(ScenarioCommand, TriggersFireInANodeThatWasDownWhenTheyWereArmed) {
  const EndedProgram ended = ordeal({"scenario", scenario("restarts", R"(  - await: {leader: L, followers: F}
  - kill: {as: a, nodes: F}
  - bulk: {at: L, writes: 20, bytes: 10KiB}
  - kill: {as: b, nodes: F, when: {received-bytes: 5KiB, at: F}}
  - heal: a
  - await: {injected: b}
  - power-failure: {as: a, nodes: F, when: {fsync: 1, at: F}}
  - heal: b
  - await: {injected: a}
  - stop: {as: b, nodes: F, when: {line: "", count: 2, at: F}}
  - heal: a
  - await: {injected: b}
  - pause: {as: a, nodes: F, when: {sent: 2, at: F}}
  - heal: b
  - await: {injected: a}
  - kill: {as: b, nodes: F}
  - heal: [b, a]
  - await: {caught-up: F, with: L}
)")});
  EXPECT_EQ(ended.exit_code, 0) << ended.output;
}

TEST_F(ScenarioCommand, ChecksTheStatusAndConvergenceOfAnAddedMember) {
  const EndedProgram ended = ordeal({"scenario", scenario("added", R"(  - await: {leader: L}
  - invoke: {at: L, write: 1}
  - member: {add: n4, at: L}
  - member: {promote: n4, at: L}
spares: 1
)")});
  EXPECT_EQ(ended.exit_code, 0) << ended.output;
  EXPECT_THAT(text_of(folder_.path() / "store/latest/results.json"),
              AllOf(HasSubstr("from 4 nodes"), HasSubstr("4 members converged")));
}

TEST_F(ScenarioCommand, DrainsQueuesOfPaddedValuesAndCountsOnlyThoseWithAnAcknowledgedWrite) {
  const EndedProgram ended = ordeal({"scenario", scenario("padded", R"(  - await: {leader: L}
  - await: L.commit_index > 20
load:
  value-bytes: 100
  rate: 100
  workload: {name: queue, enqueues-per-key: 1, mix: {enqueue: 1, dequeue: 0, drain: 0}}
)")});
  EXPECT_EQ(ended.exit_code, 0) << ended.output;
  EXPECT_THAT(ended.output, Not(HasSubstr("warning")));
}

TEST_F(ScenarioCommand, IsInconclusiveIfItsLoadNeverSucceedsDuringTheSteps) {
  const EndedProgram ended = ordeal({"scenario", scenario("idle", R"(  - kill: {target: all, duration: 100ms}
load: {clients: 1}
knobs: {timing: slow}
exploratory: yes
)")});
  EXPECT_EQ(ended.exit_code, 2) << ended.output;
  EXPECT_THAT(ended.output, HasSubstr("no operation succeeded during the steps"));
}

TEST_F(ScenarioCommand, PassesOnlyWithProofOfAnAwaitedActivityOrSaysThatItCannotKnow) {
  const std::string lag = "  - kill: F\n  - bulk: {at: L, writes: 300}\n  - start: F\n";
  const std::string wait = "  - await: {activity: snapshot-install, in: F, within: 3s}\n";
  const std::string forced = "  - bulk: {at: L, writes: 1, force: snapshot-install}\n", search = "exploratory: yes\n";
  const std::string exact = "{snapshot-install: \"installed the leader's snapshot\"}";
  const struct {
    std::string activities, steps;
    int exit_code;
    const char* output;
  } table[] = {
      {exact, lag + wait, 0, "1 passed"},
      {exact, wait, 2, "has logged no snapshot-install"},
      {exact, forced + wait, 2, "`force` added no writes"},
      {exact, wait + search, 2, "has logged no snapshot-install"},
      {exact, wait + lag + wait + search, 0, "has logged no snapshot-install"},
      {"{snapshot-install: snapshot}", "  - kill: F\n  - start: F\n" + wait, 2, "a more specific text"},
      {exact, "  - await: {activity: snapshot-instal, in: F}\n", 0, "(it defines snapshot-install)"},
  };
  for (const auto& row : table) {
    const std::string target = folder_.write("logs.yaml", "extends: raftd\nactivities: " + row.activities);
    const std::string name =
        scenario("activity", "  - await: {leader: L, followers: [F]}\n  - invoke: {at: L, write: 1}\n" + row.steps +
                                 "knobs: {snapshots: often}\n");
    const EndedProgram ended = ordeal({"scenario", name, "--target", target});
    EXPECT_EQ(ended.exit_code, row.exit_code) << row.steps << ended.output;
    EXPECT_THAT(ended.output, HasSubstr(row.output)) << row.steps;
  }
}

TEST_F(ScenarioCommand, ThoseOfTheLeadersDeathPassOnRaftd) {
  const EndedProgram ended =
      ordeal({"scenario", "leader-alone-has-it", "answer-lost", "minority-has-it-others-win", "--steps"});
  EXPECT_EQ(ended.exit_code, 0) << ended.output;
  EXPECT_THAT(ended.output, HasSubstr("3 passed, 0 failed, 0 skipped"));
}

TEST_F(ScenarioCommand, AnUnexpectedValueInAValidHistoryIsInconclusiveAndCheckSaysTheSame) {
  const EndedProgram ended = ordeal({"scenario", two_writes_that_show("1")});
  EXPECT_EQ(ended.exit_code, 2) << ended.output;
  EXPECT_THAT(ended.output, AllOf(HasSubstr("line 11]"), HasSubstr("to return 1, but it returned 2")));
  const EndedProgram checked = ordeal({"check", (folder_.path() / "store/latest").string()}, /*with_store=*/false);
  EXPECT_EQ(checked.exit_code, 2) << checked.output;
  EXPECT_THAT(checked.output, AllOf(HasSubstr("NOT EXERCISED"), HasSubstr("but it returned 2")));
}

TEST_F(ScenarioCommand, AFalseAssertionIsInvalidUnlessAnEarlierStepMissedItsState) {
  const std::string leader = "  - await: {leader: L}\n", assertion = "  - assert: L.term == 0\n";
  const EndedProgram violated = ordeal({"scenario", scenario("one", leader + assertion)});
  EXPECT_EQ(violated.exit_code, 1) << violated.output;
  EXPECT_THAT(violated.output,
              AllOf(HasSubstr("line 5]"), testing::ContainsRegex("expected n..term to be 0, but n..term was ")));
  const EndedProgram missed = ordeal({"scenario", scenario("one", leader + "  - assume: L.term > 999\n" + assertion)});
  EXPECT_EQ(missed.exit_code, 2) << missed.output;
  EXPECT_THAT(missed.output, testing::ContainsRegex("to be greater than 999, but n..term was .*line 5"));
}

// Every node is a cluster of its own, so a write is acknowledged at once, and no other node ever sees it.
TEST_F(ScenarioCommand, AfterAnUnexpectedResponseTheStepsGoOnAndTheDeclaredModelDecides) {
  const std::string name = scenario("lost", R"(  - invoke: {at: n1, write: 1}
  - invoke: {at: n2, read: linearizable, sees: 1}
  - invoke: {at: n1, read: linearizable, sees: 1}
)");
  const std::string apart = "  - \"--cluster=${id}=${ip}:7100\"\n  - --client-address=${ip}:8100\n  - --data=${data}\n";
  const std::string target =
      "extends: raftd\nname: apart\nstatus: null\nleader: null\ncommand:\n  - ${binary}\n  - --id=${id}\n" + apart;
  const EndedProgram strict = ordeal({"scenario", name, "--steps", "--target", folder_.write("apart.yaml", target)});
  EXPECT_EQ(strict.exit_code, 1) << strict.output;
  EXPECT_THAT(strict.output, AllOf(HasSubstr("MISSED: it returned nil"), HasSubstr("-> ok, 1"),
                                   HasSubstr("stale read: n2 returned nil")));
  const std::string weak = folder_.write("apart.yaml", target + "consistency: linearizable-writes\n");
  const EndedProgram allowed = ordeal({"scenario", name, "--target", weak});
  // The model allows the stale read, but not that the members stay apart.
  EXPECT_EQ(allowed.exit_code, 1) << allowed.output;
  EXPECT_THAT(allowed.output, AllOf(HasSubstr(" invalid "), HasSubstr("audit: n"), Not(HasSubstr("stale"))));
}

TEST_F(ScenarioCommand, AWaitThatTimesOutIsUnavailableOnlyIfAConnectedMajorityGivesNoService) {
  const struct {
    const char *script, *before, *said;
    int exit_code;
  } cases[] = {
      {"true", "invoke: {at: n1, write: 1}", "the cluster still accepts writes", 2},
      {"true", "kill: [n2, n3]", "not required to serve", 2},
      {R"(set -- "$@" --cluster-name=c$$)", "note: {began: now}", "no probe write succeeded for 10", 1},
      {R"(case "$*" in *--id=3*) set -- "$@" --cluster-name=other;; esac)", "invoke: {at: n1, write: 1}",
       "n3 never caught up: it stayed at index 0", 1},
  };
  for (const auto& [script, before, said, exit_code] : cases) {
    const std::string steps =
        std::string("  - ") + before + "\n  - await: {that: now < 0, within: 1ms}\nexploratory: true\n";
    const EndedProgram ended = ordeal({"scenario", scenario("waits", steps), "--target", raftd_behind(script)});
    EXPECT_EQ(ended.exit_code, exit_code) << ended.output;
    EXPECT_THAT(ended.output, HasSubstr(said));
    EXPECT_THAT(text_of(folder_.path() / "store/latest/results.json"),
                HasSubstr("expected now to be less than 0, but after 1 ms"));
  }
}

TEST_F(ScenarioCommand, AnOperationIsRetriedBeyondItsTimeoutForAsLongAsTheTargetMayTakeToElect) {
  const std::string name = scenario("patient", R"(  - await: {leader: L, followers: [F, G]}
  - kill: L
  - invoke: {at: F, read: linearizable, timeout: 20ms}
)");
  const EndedProgram ended = ordeal({"scenario", name});
  EXPECT_EQ(ended.exit_code, 0) << ended.output;
}

TEST_F(ScenarioCommand, AValueBeyondTheTargetsLimitIsInconclusiveAndNoOutage) {
  const std::string name = scenario("long", "  - await: {leader: L}\n  - invoke: {at: L, write: 1, bytes: 1500KiB}\n");
  const EndedProgram ended = ordeal({"scenario", name});
  EXPECT_EQ(ended.exit_code, 2) << ended.output;
  EXPECT_THAT(ended.output, HasSubstr("accepts small writes, but not a value of 1536000 bytes"));
}

TEST_F(ScenarioCommand, ALeaderThatRejectsItsOwnRemovalIsDeposedFirst) {
  const std::string remove = folder_.write("remove.py", R"(import http.client, sys
asked, member, number = sys.argv[1:]
if asked == member:
    sys.exit("cannot remove the leader")
connection = http.client.HTTPConnection(asked, 8100)
connection.request("DELETE", "/members/" + number)
sys.exit(connection.getresponse().status != 200)
)");
  const std::string target =
      "extends: raftd\nname: stays\nmembers: {remove: {http: null, method: null, command: [/usr/bin/python3, -S, " +
      remove + R"(, "${ip}", "${member.ip}", "${member.id}"]}})" + "\n";
  for (const char* transfer : {"", "transfer: null\n"}) {
    const std::string file = folder_.write("stays.yaml", target + transfer);
    const EndedProgram ended = ordeal({"scenario", "remove-the-leader", "--target", file, "--steps"});
    EXPECT_EQ(ended.exit_code, 0) << ended.output;
    EXPECT_THAT(ended.output, HasSubstr("did not remove itself"));
  }
}

TEST_F(ScenarioCommand, AMembershipFaultUndoesItsOwnChangesButNotThoseOfSteps) {
  const std::string name = scenario("both", R"(  - await: {leader: L}
  - membership: {as: kept, kind: add, min-voters: 2}
  - member: {add: n4, at: L}
  - heal: kept
  - member: {remove: n1, at: L}
  - membership: {as: undone, kind: remove-follower, min-voters: 2}
  - member: {add: n1, at: L}
  - heal: undone
  - member: {promote: n1, at: L}
spares: 1
)");
  const EndedProgram ended = ordeal({"scenario", name, "--steps"});
  EXPECT_EQ(ended.exit_code, 0) << ended.output;
  EXPECT_THAT(ended.output, ::testing::ContainsRegex("promote: n1, at: L.  -> voters (n.=[0-9]+, ){3}n.=[0-9]+\n"));
}

TEST_F(ScenarioCommand, AServerThatStartsBeforeItIsAddedKnowsTheLeaderAsTheFirstNode) {
  const std::string target = folder_.write("early.yaml", R"(extends: raftd
files: {"${node-dir}/first": "${first.node}"}
members: {start: before-add, leader-removable: false, removed: rejoins}
)");
  const std::string name = scenario("rejoin", R"(  - await: {leader: L}
  - member: {remove: n1, at: L}
  - await: {leader: M}
  - member: {add: n1, at: M}
  - member: {promote: n1, at: M}
)");
  const EndedProgram ended = ordeal({"scenario", name, "--target", target, "--steps"});
  EXPECT_EQ(ended.exit_code, 0) << ended.output;
  EXPECT_THAT(text_of(folder_.path() / "store/latest/nodes/n1/first"), ::testing::AnyOf("n2", "n3"));
}

TEST_F(ScenarioCommand, ADrawnOneIsKeptAsAFileThatCanBePlayedAgain) {
  const EndedProgram drawn = ordeal({"scenario", "random", "--seed", "3"});
  EXPECT_EQ(drawn.exit_code, 0) << drawn.output;
  EXPECT_THAT(fs::read_symlink(folder_.path() / "store/latest").string(),
              ::testing::EndsWith("-3"));  // the seed is 3
  const fs::path kept = folder_.path() / "store/latest/scenario.yaml";
  const fs::path copy = folder_.path() / "random.yaml";
  fs::copy_file(kept, copy);
  const EndedProgram again = ordeal({"scenario", copy.string()});
  EXPECT_EQ(again.exit_code, 0) << again.output;
  EXPECT_EQ(text_of(kept), text_of(copy));
}

TEST_F(ScenarioCommand, TellsWhichSituationsItsStepsLedTo) {
  const EndedProgram ended = ordeal({"scenario", "split-brain"});
  ASSERT_EQ(ended.exit_code, 0) << ended.output;
  const RunCoverage coverage = results_in(RunDirectory(folder_.path() / "store/latest")).coverage;
  const auto row = [&](const std::string& name) {
    return *std::ranges::find(coverage.situations, name, &CoveragePoint::name);
  };
  ASSERT_FALSE(coverage.situations.empty());
  EXPECT_GT(row("write-unanswered").times, 0U);
  EXPECT_EQ(row("members-changed-under-load").why_never, "not reached by any step");
}

TEST_F(ScenarioCommand, CountsAChangeOfTheMembersAmongItsFaultsAndSituations) {
  const std::string name = scenario("shrinks", R"(  - await: {leader: L, followers: [F, G]}
  - pause: F
  - send: {as: open, at: F, write: 1, timeout: 1m}
  - member: {remove: F, at: L}
  - kill: F
  - receive: {to: open, expect: [fail, info]}
)");
  const EndedProgram ended = ordeal({"scenario", name});
  ASSERT_EQ(ended.exit_code, 0) << ended.output;
  const Results results = results_in(RunDirectory(folder_.path() / "store/latest"));
  EXPECT_EQ(results.faults.at("membership").with_effect, 1U);
  EXPECT_EQ(std::ranges::find(results.coverage.situations, "members-changed-under-load", &CoveragePoint::name)->times,
            1U);
}

TEST_F(ScenarioCommand, OneThatExploresEndsAsSoonAsTheRunHasFailed) {
  const std::string waits_for_ever = folder_.write("lost.yaml", R"(name: lost
description: nothing
exploratory: true
steps:
  - invoke: {at: n1, write: 1, timeout: 10s}
  - invoke: {at: n2, read: linearizable, timeout: 10s, expect: [ok, fail, info]}
  - await: {needs: now < 0, within: 1h}
)");
  const struct {
    const char *command, *instead, *said;
  } targets[] = {{"--cluster=${nodes:{id}={ip}:7100}", "--cluster=${id}=${ip}:7100", "violation: "},
                 {"  - ${binary}\n", "  - timeout\n  - 3s\n  - ${binary}\n", "exited unexpectedly"}};
  const std::string raftd = text_of(fs::path(ORDEAL_CONFIGS) / "targets/raftd.yaml");
  for (const auto& [command, instead, said] : targets) {
    const std::string target = folder_.write("broken.yaml", replaced(raftd, command, instead));
    const EndedProgram ended = ordeal({"scenario", waits_for_ever, "--target", target, "--steps"});
    EXPECT_EQ(ended.exit_code, 1) << ended.output;
    EXPECT_THAT(ended.output, HasSubstr(said));
  }
}

TEST_F(ScenarioCommand, ALearnerThatASearchLeavesBehindNeedNotServe) {
  const std::string name = scenario("stranger",
                                    "  - await: {leader: L, not: n4}\n  - invoke: {at: L, write: 1}\n"
                                    "  - member: {add: n4, at: L}\n"
                                    "strict: no\nspares: 1\njoin-args: {raftd: [--cluster-name=another]}\n");
  const EndedProgram ended = ordeal({"scenario", name});
  EXPECT_EQ(ended.exit_code, 0) << ended.output;
}

// etcd does so if the member that it asks has not heard of it yet.
TEST_F(ScenarioCommand, AServerThatGivesUpWhenItJoinsIsStartedAgainToBePromoted) {
  const std::string shy = raftd_behind(R"(case "$*" in *--join*) mkdir tried && exit 1;; esac)");
  const std::string name = scenario("joins",
                                    "  - await: {leader: L, not: n4}\n  - invoke: {at: L, write: 1}\n"
                                    "  - member: {add: n4, at: L}\n  - member: {promote: n4, at: L}\nspares: 1\n");
  const EndedProgram ended = ordeal({"scenario", name, "--target", shy});
  EXPECT_EQ(ended.exit_code, 0) << ended.output;
  EXPECT_TRUE(fs::exists(folder_.path() / "store/latest/nodes/n4/tried"));
}

TEST_F(ScenarioCommand, NodesListTheSameMembersOnlyWhenAllHaveHeardOfAChange) {
  const std::string name = scenario("members", R"(  - await: {leader: L, followers: [F, G]}
  - await: {same-members: [L, F, G]}
  - cut: {as: alone, between: G, and: [L, F]}
  - member: {remove: G, at: L}
  - await: {same-members: [L, F]}
  - await: {same-members: [L, G], within: 50ms}
)");
  const EndedProgram ended = ordeal({"scenario", name});
  EXPECT_EQ(ended.exit_code, 2) << ended.output;  // a server that was removed need not learn of it
  EXPECT_THAT(ended.output, AllOf(HasSubstr("line 9]"), HasSubstr("the members are n1, n2, n3")));
}

TEST_F(ScenarioCommand, ASearchBlamesNoClusterThatServesWhileItDoesNotSayWhoLeads) {
  const std::string raftd = text_of(fs::path(ORDEAL_CONFIGS) / "targets/raftd.yaml");
  const std::string silent = folder_.write(
      "silent.yaml", replaced(raftd, "leader: {http: \"http://${ip}:8100", "leader: {http: \"http://${ip}:8101"));
  const struct {
    const char *before, *said;
    int exit_code;
  } cases[] = {{"invoke: {at: n1, write: 1, timeout: 20s}", "serves reads but does not respond to the leader probe", 0},
               {"kill: [n2, n3]", "none of n1, n2, n3 reported being the leader", 2}};
  for (const auto& [before, said, exit_code] : cases) {
    const std::string steps =
        std::string("  - ") + before + "\n  - await: {leader: L, within: 1ms}\nexploratory: true\n";
    const EndedProgram ended = ordeal({"scenario", scenario("asked", steps), "--target", silent, "--steps"});
    EXPECT_EQ(ended.exit_code, exit_code) << ended.output;
    EXPECT_THAT(ended.output, HasSubstr(said));
  }
}

TEST_F(ScenarioCommand, ClientsMayWaitForAsLongAsTheTargetSaysThatItElects) {
  const std::string raftd = text_of(fs::path(ORDEAL_CONFIGS) / "targets/raftd.yaml");
  const std::string slow = folder_.write("slow.yaml", replaced(raftd, "elects-within: 5s", "elects-within: 40s"));
  const EndedProgram ended = ordeal({"scenario", two_writes_that_show("2"), "--target", slow});
  EXPECT_EQ(ended.exit_code, 0) << ended.output;
  EXPECT_THAT(text_of(folder_.path() / "store/latest/plan.yaml"),
              AllOf(HasSubstr("availability: {within: 40s}"), HasSubstr("recovery: {within: 40s}")));
}

TEST_F(ScenarioCommand, OnlyALeaderOfALaterTermIsElectedAndOneThatExploresGoesOnWithout) {
  const std::string steps = R"(
  - await: {leader: L}
  - pause: L
  - await: {elected: M, not: L}
  - await: {elected: N, not: L, within: 1ms}
  - invoke: {at: N, write: 1, expect: [ok, fail, info]}
)";
  const EndedProgram directed = ordeal({"scenario", scenario("twice", steps)});
  EXPECT_EQ(directed.exit_code, 2) << directed.output;
  EXPECT_THAT(directed.output, AllOf(HasSubstr("expected a new leader"), HasSubstr("reported being a new leader")));
  const EndedProgram explores = ordeal({"scenario", scenario("twice", steps + "exploratory: true\n")});
  EXPECT_EQ(explores.exit_code, 0) << explores.output;
}

TEST_F(ScenarioCommand, AcceptsTheFlagsOfRunAloneAndInABatch) {
  const std::string name = scenario("five", "  - await: {leader: L}\n  - invoke: {at: L, write: 1}\n");
  std::vector<std::string> command{"scenario",        "--json",        "--keep-going",
                                   "--time-limit=60", "--set=nodes=5", "--seed=3"};
  for (const char* totals : {"1 passed", "2 passed"}) {
    command.push_back(name);
    const EndedProgram ended = ordeal(command);
    EXPECT_EQ(ended.exit_code, 0) << ended.output;
    EXPECT_THAT(ended.output, AllOf(HasSubstr(totals), HasSubstr(R"("verdict": "valid")"),
                                    HasSubstr("5 members converged"), HasSubstr("--keep-going")));
  }
}

TEST_F(ScenarioCommand, OnATargetWithoutStatusAssertionsOnItAreSkippedAloudAndTheRestIsPlayed) {
  const std::string without = raftd_without_status();
  const EndedProgram asserts = ordeal({"scenario", two_writes_that_show("2"), "--target", without});
  EXPECT_EQ(asserts.exit_code, 0) << asserts.output;
  EXPECT_THAT(asserts.output, HasSubstr("warning: skipped assert: M.term > 0: the target file defines no status"));
  const EndedProgram waits = ordeal({"scenario", "vote-survives-restart", "--target", without});
  EXPECT_EQ(waits.exit_code, 2) << waits.output;
  EXPECT_THAT(waits.output, AllOf(HasSubstr("skipped"), HasSubstr("no status")));
}

TEST_F(ScenarioCommand, OnATargetWithoutStatusStagesAreSeenOnTheWire) {
  const EndedProgram ended = ordeal({"scenario", "leader-alone-has-it", "--target", raftd_without_status(), "--steps"});
  EXPECT_EQ(ended.exit_code, 0) << ended.output;
  EXPECT_THAT(ended.output, AllOf(HasSubstr("inferred from network traffic"), HasSubstr("1 passed")));
}

TEST_F(ScenarioCommand, AnAnswerThatIsDelayedForTooLongIsNone) {
  const std::string name = scenario("late",
                                    "  - await: {leader: L, followers: [F, G]}\n"
                                    "  - invoke: {at: L, write: 7, bytes: 3KiB}\n"
                                    "  - delay: {as: slow, from: L, to: clients, by: 300ms}\n"
                                    "  - invoke: {at: L, write: 1, bytes: 3KiB, timeout: 200ms, expect: info}\n"
                                    "  - invoke: {at: L, read: linearizable, sees: 1}\n  - heal: all\n");
  const EndedProgram ended = ordeal({"scenario", name, "--steps"});
  EXPECT_EQ(ended.exit_code, 0) << ended.output;
  EXPECT_THAT(ended.output, HasSubstr("delayed"));
}

TEST_F(ScenarioCommand, ANodeThatRefusesToRunOnADamagedLogNeedNotServe) {
  const EndedProgram ended = ordeal({"scenario", "damaged-log", "--steps"});
  EXPECT_EQ(ended.exit_code, 0) << ended.output;
  EXPECT_THAT(ended.output, HasSubstr("1 bits flipped"));
  EXPECT_THAT(text_of(folder_.path() / "store/latest/history.jsonl"),
              HasSubstr("it shut down after a fault corrupted"));
}

TEST_F(ScenarioCommand, AFaultThatMetNothingProvesNothing) {
  const std::string name =
      scenario("idle", "  - await: {leader: L}\n  - drop: {as: none, from: L, to: L}\n  - heal: none\n");
  const EndedProgram ended = ordeal({"scenario", name});
  EXPECT_EQ(ended.exit_code, 2) << ended.output;
  EXPECT_THAT(ended.output, HasSubstr("not-exercised"));
}

TEST_F(ScenarioCommand, WhatDidNotComeAboutIsPlayedAgainBeforeItCounts) {
  const std::string name =
      scenario("never", "  - await: {leader: L}\n  - await: {that: L.term > 1000000, within: 100ms}\n");
  // Only a run in real time is repeated, because a simulation would end in the same way.
  const EndedProgram ended = run_to_its_end({ORDEAL_PROGRAM, "scenario", name, "--store", folder_.path() / "store"},
                                            folder_.path() / "output");
  EXPECT_EQ(ended.exit_code, 2) << ended.output;
  const std::filesystem::directory_iterator all(folder_.path() / "store/never");
  const auto is_a_run = [](const auto& entry) { return !entry.is_symlink(); };  // `latest` is a link to a run
  EXPECT_EQ(std::count_if(begin(all), end(all), is_a_run), 2);
}

TEST_F(ScenarioCommand, AnUnknownNameIsRefusedBeforeAnythingStarts) {
  const EndedProgram ended = ordeal({"scenario", "split-brian"});
  EXPECT_EQ(ended.exit_code, 254);
  EXPECT_THAT(ended.output, HasSubstr("did you mean split-brain?"));
  EXPECT_THAT(ordeal({"scenario", "list"}, false).output, Not(HasSubstr("error")));
}

}  // namespace
}  // namespace ordeal::harness
