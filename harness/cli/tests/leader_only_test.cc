// A system in which only the leader serves clients, like most examples of Raft libraries. It is described in a file of
// a few lines, and must pass under faults, because it is correct.

#include <gtest/gtest.h>

#include "harness/cli/testing/ordeal_program.h"

namespace ordeal::harness {
namespace {

class LeaderOnly : public OrdealRunsSimulated {
 protected:
  // `follower` says what a follower does: it redirects, hints or refuses. Each test begins with an empty store.
  void write_target(const std::string& follower, const std::string& answers = "{is: not-leader, status: 503}") {
    write_all(folder_ / "leader-only.yaml",
              "name: leader-only\nbinary: python3\n"
              "command: [\"${binary}\", " TESTDATA "/leader_only.py, \"${node}\", \"${ip}\", \"${data}\", " +
                  (folder_ / ("shared-" + std::to_string(++clusters_))).string() + ", " + follower +
                  "]\n"
                  "ready: {http: \"http://${ip}:8100/status\"}\n"
                  "leader: {http: \"http://${ip}:8100/status\", matches: 'Leading in term (\\d+)'}\n"
                  "status: {path: /status, role: {matches: '^(\\w+)'}, term: {matches: 'term (\\d+)'}}\n"
                  "endpoint: ${ip}:8100\nclient: http\nhttp:\n"
                  "  responses: [" +
                  answers +
                  "]\n"
                  "  read: {url: \"/${key}\", value: text, responses: [{is: absent, status: 404}]}\n"
                  "  write: {method: PUT, url: \"/${key}\", body: \"${value}\"}\n"
                  "members:\n"
                  "  list: {http: \"http://${ip}:8100/members\", items: members, id: name,\n"
                  "         node: {field: name, equals: \"${member.node}\"}}\n"
                  "  add: {http: \"http://${ip}:8100/members/${member.node}\"}\n"
                  "  remove: {http: \"http://${ip}:8100/members/${member.node}\", method: DELETE}\n"
                  "disk: {ignore-outside: ['*/shared-*']}\n"  // it stands in for replication
                  "log-alarms: [\"panic:\"]\n");
  }

  Finished check() { return ordeal({"targets", "check", "./leader-only.yaml"}); }

  Finished run(const std::string& faults) {
    write_all(folder_ / "plan.yaml",
              "name: plan\ntarget: ./leader-only.yaml\nnodes: 3\nduration: 9s\nclients: 6\nrate: 200\ntimeout: 1s\n"
              "workload: {mix: {cas: 0}}\n"
              "nemesis: {interval: 1500ms, duration: 400ms..900ms, faults: [" +
                  faults + "]}\n");
    return ordeal({"run", "plan.yaml", "--seed", "3"});
  }

 private:
  int clusters_ = 0;
};

TEST_F(LeaderOnly, IsUnderstoodHoweverItsFollowersSendClientsAway) {
  for (const char* follower : {"redirects", "hints", "refuses"}) {
    SCOPED_TRACE(follower);
    write_target(follower);
    const Finished ended = check();
    EXPECT_EQ(ended.exit_code, 0) << ended.out << ended.err;
    EXPECT_TRUE(has_parts(ended.out, {"clients are redirected to the leader", "ok     membership", "ok     kill",
                                      "Faults that need more keys in the target file: transfer (needs transfer)",
                                      "Plans need `workload: {mix: {cas: 0}}`"}))
        << ended.out;
  }
}

TEST_F(LeaderOnly, IsNotUnderstoodWhenTheFileDoesNotSayWhatARefusalMeansAndThatIsSaid) {
  write_target("refuses", "{is: info, status: 500}");
  const Finished ended = check();
  EXPECT_EQ(ended.exit_code, 255) << ended.out << ended.err;
  EXPECT_TRUE(has_parts(ended.out, {"a write returned the error http-503", "response: HTTP 503 "})) << ended.out;
  EXPECT_TRUE(contains(ended.out, "add a rule {is: not-leader")) << ended.out;
}

// Its nodes exchange no packets.
TEST_F(LeaderOnly, HasItsLeaderInferredFromResponsesIfItsFileHasNoProbes) {
  write_all(folder_ / "bare.yaml", "extends: ./leader-only.yaml\nready: ~\nleader: ~\nstatus: ~\n");
  write_all(
      folder_ / "plan.yaml",
      "name: plan\ntarget: ./bare.yaml\nnodes: 3\nduration: 2s\nclients: 6\nrate: 200\nworkload: {mix: {cas: 0}}\n");
  for (const auto& [follower, evidence] : {std::pair{"redirects", "redirects"}, {"refuses", "writes"}}) {
    write_target(follower);
    const Finished ended = ordeal({"run", "plan.yaml"});
    EXPECT_EQ(ended.exit_code, 0) << ended.out << ended.err;
    for (const std::string& text : {ended.out, ended.err, read_all(folder_ / "store/latest/report.html")})
      EXPECT_TRUE(contains(text, std::string("inferred from ") + evidence)) << ended.out << ended.err;
  }
}

// Plans that came with ordeal are written for raftd, and most of them compare and set.
TEST_F(LeaderOnly, PlaysThePlansOfOthersWithoutWhatItsClientsLack) {
  write_target("redirects");
  const Words on_it{"plan", "check", "short.yaml", "--target", "./leader-only.yaml", "--seed", "3"};
  const Finished fitted = ordeal(on_it);
  EXPECT_EQ(fitted.exit_code, 0) << fitted.err;
  EXPECT_TRUE(contains(fitted.out, "mix: {read: 5, write: 4, cas: 0}")) << fitted.out;
  EXPECT_TRUE(contains(fitted.err, "running without cas operations")) << fitted.err;
  const Finished insisted = ordeal(with(on_it, {"--set", "workload.mix.cas=2"}));
  EXPECT_EQ(insisted.exit_code, 254) << insisted.out;
  EXPECT_TRUE(contains(insisted.err, "cannot compare and set")) << insisted.err;
}

// A replaced server forgets its term and reports that; one whose disk fails stops with a panic. Neither is a fault.
TEST_F(LeaderOnly, IsNotAccusedOfWhatTheNemesisDid) {
  write_target("redirects");
  const Finished replaced = run("kill, {membership: {kinds: [replace], min-voters: 2}}");
  EXPECT_EQ(replaced.exit_code, 0) << replaced.out << replaced.err;
  write_target("redirects");
  const Finished failing = run("{io-error: {targets: [leader], calls: [fsync]}}");
  EXPECT_EQ(failing.exit_code, 0) << failing.out << failing.err;
  EXPECT_TRUE(
      contains(read_all(folder_ / "store/latest/results.json"), "expected because a disk error was injected: panic:"));
}

}  // namespace
}  // namespace ordeal::harness
