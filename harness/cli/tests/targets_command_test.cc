// `ordeal targets check` and `ordeal compare`, as a user runs them.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>

#include "harness/cli/testing/cluster_needs.h"
#include "harness/record/testing/ended_program.h"
#include "harness/record/testing/temporary_directory.h"
#include "harness/report/testing/text_parts.h"
#include "simulator/supervisor/simulate.h"

namespace ordeal::harness {
namespace {

namespace fs = std::filesystem;
using ::testing::AllOf;
using ::testing::HasSubstr;
using ::testing::Not;

class OnTargets : public ::testing::Test {
 protected:
  void SetUp() override { ORDEAL_SKIP_UNLESS_POSSIBLE(why_no_clusters()); }

  // `ordeal WORDS --store STORE`
  EndedProgram ordeal(std::vector<std::string> words) {
    words.insert(words.begin(), ORDEAL_PROGRAM);
    words.insert(words.end(), {"--store", folder_.path() / "store"});
    return run_to_its_end(words, folder_.path() / "output");
  }

  // The target raftd with the changes in `yaml`.
  std::string raftd_but(const std::string& yaml) {
    return folder_.write("target.yaml", "extends: raftd\nname: changed\n" + yaml);
  }

  TemporaryDirectory folder_;
};

class TargetsCheck : public OnTargets {
 protected:
  EndedProgram check(const std::string& target, const std::string& nodes = "3") {
    return ordeal({"targets", "check", target, "--nodes", nodes});
  }
};

class Compare : public OnTargets {
 protected:
  EndedProgram compare(const std::string& targets, const std::string& more = "--set=name=side") {
    const fs::path plan = folder_.write("plan.yaml",
                                        "name: side\nnodes: 3\nduration: 4s\nclients: 4\n"
                                        "nemesis: {interval: 500ms, duration: 200ms..400ms, faults: [kill]}\n");
    return ordeal({"compare", plan, "--targets", targets, "--seeds", "7", more});
  }
};

TEST_F(TargetsCheck, FindsThatAllWorksThatTheFileOfRaftdSays) {
  const EndedProgram ended = check("raftd");
  EXPECT_EQ(ended.exit_code, 0) << ended.output;
  EXPECT_TRUE(has_parts(
      ended.output,
      {"ok     start        3 nodes ready after", "is the leader", "ok     status", "n3 (3)",
       "ok     register     cas [1, 3]: fail: mismatch", "ok     set          read", "ok     counter      read: ok 1",
       "ok     replication", "ok     delete", "ok     large value  wrote and read 1MiB", "ok     clock",
       "ok     activity     snapshot-save", "ok     activity     snapshot-install",
       "ok     stop         all nodes exited within", " clock, ", "The target passed the tests that ran. Skipped "}))
      << ended.output;
  const std::string why_not = simulator::why_unavailable();
  EXPECT_TRUE(has_parts(ended.output, {why_not.empty() ? "Deterministic mode works" : why_not})) << ended.output;
}

TEST_F(TargetsCheck, ReportsOnlyAnActivityThatItCausedAndNeverSaw) {
  const EndedProgram ended = check(raftd_but(R"(limits: {value-bytes: 1KiB}
activities: {snapshot-save: wrote an image, snapshot-install: ~, purge: purged, start: [booted, recovered]}
)"),
                                   "1");
  EXPECT_EQ(ended.exit_code, 0) << ended.output;
  EXPECT_THAT(ended.output, AllOf(HasSubstr("snapshot-save never seen: no node logged \"wrote an image\""),
                                  HasSubstr("ok     activity     start"), Not(HasSubstr("purged"))));
}

TEST_F(TargetsCheck, NoticesThatTheNodesAreSeparateClusters) {
  const std::string separate = raftd_but(R"(command: ["${binary}", "--id=${id}", "--cluster=${id}=${ip}:7100",
          "--client-address=${ip}:8100", "--data=${data}"]
)");
  const EndedProgram ended = ordeal({"targets", "check", "--without-faults", separate});
  EXPECT_EQ(ended.exit_code, 255);
  EXPECT_TRUE(has_parts(ended.output, {"FAIL   replication", "`nodes: 1`"})) << ended.output;
}

TEST_F(TargetsCheck, WaitsForTheFirstElectionOfATargetWithoutALeaderProbe) {
  const EndedProgram ended = ordeal({"targets", "check", "--without-faults",
                                     raftd_but("leader: ~\ntransfer: ~\nmembers: ~\nlimits: {value-bytes: 1KiB}\n"
                                               "extra-args: [--election-timeout=2s, --deadline=100ms]\n")});
  EXPECT_EQ(ended.exit_code, 0) << ended.output;
  EXPECT_THAT(ended.output, AllOf(HasSubstr("ok     register     write 1: ok"), HasSubstr("is the leader (inferred")));
}

TEST_F(TargetsCheck, ShowsTheRequestAndTheResponseOfAFailedOperation) {
  const EndedProgram ended = check(raftd_but(R"(client: http
http:
  read: {url: "/kv/${key}", value: /value}
  write: {method: PUT, url: "/kv/${key}", body: '{"value":"${value}"}'}
)"),
                                   "1");
  EXPECT_EQ(ended.exit_code, 255) << ended.output;
  EXPECT_TRUE(has_parts(ended.output, {"FAIL   missing key", "request:  GET http://10.77.0.1:8100/kv/missing",
                                       "response: HTTP 404 {", "not_found", "is: absent"}))
      << ended.output;
}

TEST_F(TargetsCheck, FindsADeleteThatDeletesNothingAndALimitThatIsTooHigh) {
  const EndedProgram ended = check(raftd_but(R"(client: http
limits: {value-bytes: 2MiB}
http:
  read: {url: "/kv/${key}", value: /value, responses: [{is: absent, status: 404}]}
  write: {method: PUT, url: "/kv/${key}", body: '{"value":"${value}"}'}
  delete: {url: "/kv/${key}"}
)"),
                                   "1");
  EXPECT_EQ(ended.exit_code, 255) << ended.output;
  EXPECT_TRUE(has_parts(ended.output, {"delete, then read: ok 1; expected ok nil", "FAIL   large value", "below 2MiB"}))
      << ended.output;
}

TEST_F(TargetsCheck, PassesTheTlsSettingsToAnAdapter) {
  const EndedProgram ended = check(raftd_but(R"(tls: {generate: true}
endpoint: tls://${ip}:8100
client: adapter
adapter: [sh, -c, 'cp "$ORDEAL_TLS_CA" "$0"', "${here}/received.pem"]
)"));
  EXPECT_TRUE(fs::exists(folder_.path() / "received.pem")) << ended.output;
}

TEST_F(TargetsCheck, RespectsTheDeclaredSizeStorageAndWorkloads) {
  const std::string target = raftd_but("nodes: 4\nstorage: memory\nunsupported: {workloads: [set]}\nmembers: ~\n");
  const EndedProgram ended = ordeal({"targets", "check", target});
  EXPECT_EQ(ended.exit_code, 0) << ended.output;
  EXPECT_TRUE(has_parts(ended.output, {"4 nodes ready", "-      set", "ok     kill", "-      power-failure",
                                       "kill (without a restart)", "Faults that the target file excludes: stop"}))
      << ended.output;
  EXPECT_EQ(check(target, "3").exit_code, 254);
}

// As a server that must be unsealed after each start, behind a shell.
TEST_F(TargetsCheck, FindsThatANodeNeedsItsReadyProbeToRestartAndThatClockFaultsReachIt) {
  const EndedProgram ended = check(raftd_but(R"(transfer: ~
members: ~
ready: {http: ~, status: ~, command: [sh, -c, 'touch unsealed; test -e started']}
command: [sh, -c, 'rm -f unsealed; until test -e unsealed; do sleep 0.05; done; touch started; exec "$@"', sh,
  "${binary}", "--id=${id}", "--cluster=${nodes:{id}={ip}:7100}", "--client-address=${ip}:8100", "--data=${data}"]
)"));
  EXPECT_EQ(ended.exit_code, 255) << ended.output;
  EXPECT_TRUE(has_parts(ended.output, {"ok     clock", "FAIL   kill", "a restart repeats only `command`", " clock, "}))
      << ended.output;
  EXPECT_THAT(ended.output, Not(HasSubstr("no effect")));
}

TEST_F(TargetsCheck, SaysWhatTheNodesAnswerWhenNobodyLeads) {
  const EndedProgram ended = check(raftd_but("leader: {equals: boss}\n"), "1");
  EXPECT_EQ(ended.exit_code, 255) << ended.output;
  EXPECT_THAT(ended.output,
              AllOf(HasSubstr("FAIL   leader       no node reported itself as the leader within 15 s"),
                    HasSubstr("request:  GET http://10.77.0.1:8100/status"), HasSubstr("response: HTTP 200 {")));
}

TEST_F(TargetsCheck, RefusesWhatCannotBeStartedBeforeAnythingIs) {
  const struct {
    std::string yaml, said;
  } cases[] = {
      {"binary: raftd-that-nobody-has\ninstall: apt-get install it\n",
       "target changed: the binary \"raftd-that-nobody-has\" was not found in ordeal's directory or on PATH; apt-get "
       "install it"},
      {"binary: ./nowhere/kvd\ninstall: ~\n",
       "/nowhere/kvd); build or install it; if it is next to the target file, set `binary` to \"${here}/kvd\""},
      {"version: {command: [echo, raftd 0.9], pattern: 'raftd (\\S+)', at-least: 1.0}\n",
       "version 0.9 is installed, but the target file requires 1.0 or newer"},
      {"version: {command: [sh, -c, exit 3], pattern: '(.*)', at-least: 1.0}\n", "exit status 3"},
      {"redy: {}\n", "target.yaml:3:1: redy: unknown key; did you mean ready?"},
  };
  for (const auto& one : cases) {
    const EndedProgram ended = check(raftd_but(one.yaml));
    EXPECT_EQ(ended.exit_code, 254) << ended.output;
    EXPECT_THAT(ended.output, AllOf(HasSubstr("ordeal: error: "), HasSubstr(one.said), Not(HasSubstr("starting"))));
  }
}

TEST_F(TargetsCheck, SaysWhyAClusterDoesNotStart) {
  const struct {
    std::string yaml;
    std::vector<std::string> said;
  } cases[] = {
      {"command: [sh, -c, 'echo no such disk >&2; exit 3']\n",
       {"exited before all nodes were ready: exit status 3", "logged these last lines", "no such disk"}},
      {"command: [sh, -c, 'exit 1', -cp, 'lib/*']\n", {"its own directory", "replace `lib/*` with `${here}/lib/*`"}},
      {"extra-args: [--no-such-flag]\n", {"exited before all nodes were ready", "no-such-flag"}},
      // Both servers of a node listen on the same port.
      {"command: ['${binary}', '--id=${id}', '--cluster=${nodes:{id}={ip}:8100}', '--client-address=${ip}:8100', "
       "'--data=${data}']\n",
       {"exited before all nodes were ready", "8100"}},
      {"ready: {http: 'http://${ip}:8101/', within: 500ms}\n",
       {"n1: not ready after 0.5 s: GET http://10.77.0.1:8101/: connection refused"}},
      {"setup: [{command: [sh, -c, 'echo no table; exit 1'], within: 300ms}]\n",
       {"n1: a setup step did not succeed within 0.3 s", "exit status 1: no table"}},
      {"setup: [{when: before-start, command: [sh, -c, 'echo no table; exit 1']}]\n",
       {"a before-start setup command failed", "exit status 1: no table"}},
  };
  for (const auto& one : cases) {
    const EndedProgram ended = check(raftd_but(one.yaml), "1");
    EXPECT_EQ(ended.exit_code, 255) << ended.output;
    EXPECT_TRUE(has_parts(ended.output, one.said)) << ended.output;
    EXPECT_THAT(ended.output, Not(HasSubstr("INVALID")));
  }
}

TEST_F(TargetsCheck, SaysWhatOfTheFileIsNotTrue) {
  const EndedProgram ended = check(raftd_but("status: /metrics\nendpoint: ${ip}:8100\n"
                                             "members: {list: {node: {equals: '${member.ip}:1'}}}\n"),
                                   "1");
  EXPECT_EQ(ended.exit_code, 255) << ended.output;
  EXPECT_THAT(ended.output,
              AllOf(HasSubstr("FAIL   status       n1 does not report role, term"),
                    HasSubstr("FAIL   members      n1 lists no member that matches a node"),
                    HasSubstr("request:  GET http://10.77.0.1:8100/metrics"), HasSubstr("response: HTTP 200 {"),
                    HasSubstr("ok     register     write 1: ok"),
                    HasSubstr("Some tests failed. Fix the target file or the server; see the FAIL lines above.")));
}

TEST_F(Compare, RunsTheSamePlanOnEachTargetAndKeepsTheRuns) {
  const EndedProgram ended = compare("raftd," + raftd_but("extra-args: [--heartbeat=20ms]\n"));
  EXPECT_EQ(ended.exit_code, 0) << ended.output;
  EXPECT_THAT(ended.output, AllOf(HasSubstr("max stall by fault"), HasSubstr("kill leader"),
                                  Not(HasSubstr("different fault schedule"))));
  EXPECT_THAT(ended.output, testing::ContainsRegex("next .* report .*/side-"));
  const fs::path store = folder_.path() / "store";
  EXPECT_EQ(text_of(store / "side-raftd/latest/schedule.jsonl"), text_of(store / "side-changed/latest/schedule.jsonl"));
  EXPECT_THAT(text_of(store / "side-changed/latest/results.json"), HasSubstr(R"("seed": 7)"));
}

TEST_F(Compare, StartsNothingWhenOneTargetIsNotFit) {
  for (const char* yaml : {"binary: raftd-that-nobody-has\n", "redy: {}\n"}) {
    const EndedProgram ended = compare("raftd," + raftd_but(yaml));
    EXPECT_EQ(ended.exit_code, 254) << ended.output;
    EXPECT_FALSE(fs::exists(folder_.path() / "store"));
  }
}

TEST_F(Compare, GoesOnWhenATargetDoesNotStartAndSaysWhy) {
  const EndedProgram ended = compare(raftd_but("command: [sh, -c, 'exit 3']\n") + ",raftd", "--json");
  EXPECT_EQ(ended.exit_code, 255) << ended.output;
  EXPECT_THAT(ended.output, AllOf(HasSubstr(R"("target":"changed","seed":7,"verdict":"harness failure")"),
                                  HasSubstr("exited before all nodes were ready: exit status 3"),
                                  HasSubstr(R"("target":"raftd","seed":7,"verdict":"valid")")));
}

}  // namespace
}  // namespace ordeal::harness
