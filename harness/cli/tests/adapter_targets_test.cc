// Targets whose clients are adapters, as a user runs them: the tests' own adapter with raftd.

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <signal.h>
#include <filesystem>
#include <thread>

#include "harness/cli/testing/cluster_needs.h"
#include "harness/cli/testing/simulated.h"
#include "harness/record/results/results_json.h"
#include "harness/record/testing/child.h"
#include "harness/record/testing/ended_program.h"
#include "harness/record/testing/temporary_directory.h"

namespace ordeal::harness {
namespace {

namespace fs = std::filesystem;
using testing::HasSubstr;

class OnAdapterTargets : public testing::Test {
 protected:
  void SetUp() override { ORDEAL_SKIP_UNLESS_POSSIBLE(why_no_clusters()); }

  EndedProgram ordeal(std::vector<std::string> words) {
    words = simulated(words);
    words.insert(words.begin(), ORDEAL_PROGRAM);
    return run_to_its_end(words, output_);
  }

  // A plan for raftd with the tests' adapter, which keeps the register in its own memory. `words` name its mistakes.
  std::string plan_with_adapter(const std::string& words, const std::string& workload = "{name: register}") {
    const std::string target = folder_.write("target.yaml", R"(name: raftd
binary: raftd
command: ["${binary}", "--id=${id}", "--cluster=${members}", "--client-address=${ip}:8100", "--data=${data}"]
member: ${id}=${ip}:7100
ready: {http: "http://${ip}:8100/status"}
client: adapter
pipelining: true
endpoint: ${ip}:8100
adapter: [python3, )" TEST_ADAPTER + words + "]\n");
    const std::string usual =
        "name: adapted\nnodes: 1\nduration: 2s\nrate: 200\nseed: 1\nchecks: [linearizable, liveness]\n";
    return folder_.write("plan.yaml", usual + "target: " + target + "\nworkload: " + workload + "\n");
  }

  std::string store() const { return folder_.path() / "store"; }

  TemporaryDirectory folder_;
  const fs::path output_ = folder_.path() / "output";
};

TEST_F(OnAdapterTargets, ClientsDoTheirWorkThroughTheAdapter) {
  const EndedProgram run = ordeal({"run", plan_with_adapter(", alone"), "--store", store()});
  EXPECT_EQ(run.exit_code, 0) << run.output;
  EXPECT_THAT(run.output, ::testing::ContainsRegex(" valid +linearizable"));
  EXPECT_THAT(text_of(fs::path(store()) / "latest" / "adapter.log"),
              HasSubstr("--- ordeal: starting adapter python3 "));
}

TEST_F(OnAdapterTargets, AnImpossibleReplyEndsTheRunWithAFindingAlsoWithinAnOperationOfSeveralRequests) {
  for (const char* workload : {"{name: register}", "{name: lock}"}) {
    const EndedProgram run = ordeal({"run", plan_with_adapter(", alone, crosstalk", workload), "--store", store(),
                                     "--set", "duration=10m", "--set", "checks=[liveness]"});
    EXPECT_EQ(run.exit_code, 1) << run.output;
    const fs::path file = fs::path(store()) / "latest" / "results.json";
    const Results results = results_from_json(text_of(file), file);
    EXPECT_EQ(results.fingerprint, "replies/foreign-reply/no-fault");
    EXPECT_THAT(text_of(file.parent_path() / "exchanges.jsonl"), HasSubstr("the reply was for key"));
    EXPECT_THAT(results.findings.at(0).summary, HasSubstr("n1 sent an impossible response to "));
    EXPECT_THAT(results.findings.at(0).summary, HasSubstr("the reply was for key <other>\\x1b"));
  }
}

TEST_F(OnAdapterTargets, ADamagedExperimentsFileDoesNotPreventTheVerdict) {
  ordeal({"run", plan_with_adapter(", alone, crosstalk"), "--store", store()});
  folder_.write("store/latest/experiments.json", "{\"base");
  const EndedProgram check = ordeal({"check", store() + "/latest"});
  EXPECT_EQ(check.exit_code, 1) << check.output;
  EXPECT_THAT(check.output, HasSubstr("experiments.json: unexpected end of JSON input"));
}

TEST_F(OnAdapterTargets, ClientsCanPipelineButNotAbandon) {
  const std::string plan = plan_with_adapter(", alone, crosstalk");
  ordeal({"run", plan, "--store", store(), "--set", "client-behaviors=[pipeline]"});
  EXPECT_THAT(text_of(fs::path(store()) / "latest/exchanges.jsonl"), HasSubstr("pipeline"));
  const EndedProgram rejected = ordeal({"run", plan, "--store", store(), "--set", "client-behaviors=[abandon]"});
  EXPECT_EQ(rejected.exit_code, 254);
  EXPECT_THAT(rejected.output, HasSubstr("does not support abandon"));
}

TEST_F(OnAdapterTargets, AnAdapterThatCannotServeIsRefusedBeforeARunBegins) {
  const struct {
    const char* words;
    const char* workload;
    const char* message;
  } table[] = {
      {", alone", "{name: register, read: lease}",
       "target raftd: the run needs the read mode lease, but the adapter supports only linearizable, local"},
      {", dumb", "{name: register}", "handshake timed out after 10 s"},
      {", future", "{name: register}", "the adapter uses protocol version 99, but ordeal requires version 1"},
      {".not-there", "{name: register}", "No such file or directory"},
  };
  for (const auto& [words, workload, message] : table) {
    const EndedProgram run = ordeal({"run", plan_with_adapter(words, workload), "--store", store()});
    EXPECT_EQ(run.exit_code, 254) << run.output;
    EXPECT_THAT(run.output, HasSubstr(message));
    EXPECT_FALSE(fs::exists(store()));
  }
}

TEST_F(OnAdapterTargets, OneThatEndsAgainAndAgainIsNeverBlamedOnTheTarget) {
  const EndedProgram run = ordeal({"run", plan_with_adapter(", short-lived"), "--store", store()});
  EXPECT_EQ(run.exit_code, 255) << run.output;
  EXPECT_THAT(run.output, HasSubstr("exited 5 times in a row without sending a response; last exit: exit status 4"));
}

TEST_F(OnAdapterTargets, TheAdapterDiesWithTheHarness) {
  const std::string mark = folder_.path() / "mark";
  const auto runs = [&] {
    for (const auto& process : fs::directory_iterator("/proc")) {
      if (text_of(process.path() / "cmdline").find(mark) != std::string::npos) return true;
    }
    return false;
  };
  const std::string plan = plan_with_adapter(", alone, immortal, " + mark);
  Child child({ORDEAL_PROGRAM, "run", plan, "--store", store(), "--set", "duration=10m"}, output_);
  while (text_of(output_).find("node is ready") == std::string::npos) {
    ASSERT_FALSE(child.wait_status().has_value()) << text_of(output_);
    std::this_thread::sleep_for(std::chrono::milliseconds(20));
  }
  EXPECT_TRUE(runs());
  child.kill();
  while (runs()) std::this_thread::sleep_for(std::chrono::milliseconds(20));
}

TEST_F(OnAdapterTargets, TheConformanceTestTellsAnAdapterFromOneThatIsNone) {
  const EndedProgram good = ordeal({"adapter", "check", "python3", TEST_ADAPTER});
  EXPECT_EQ(good.exit_code, 0) << good.output;
  EXPECT_THAT(good.output, HasSubstr("The adapter passed all tests."));
  EXPECT_THAT(good.output, HasSubstr(" init my-server --client adapter"));
  const EndedProgram bad = ordeal({"adapter", "check", "python3", TEST_ADAPTER, "twice"});
  EXPECT_EQ(bad.exit_code, 1) << bad.output;
  EXPECT_THAT(bad.output, HasSubstr("The adapter failed 1 of 10 tests"));
  const EndedProgram none = ordeal({"adapter", "check", "/nowhere/adapter"});
  EXPECT_EQ(none.exit_code, 254) << none.output;
}

}  // namespace
}  // namespace ordeal::harness
