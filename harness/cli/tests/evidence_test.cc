// What a run directory tells a maintainer: requests and responses, node configuration, and the target's own assertions.

#include "harness/cli/testing/ordeal_program.h"

namespace ordeal::harness {
namespace {

class RunEvidence : public OrdealRunsSimulated {
 protected:
  // `before` is a shell command that runs at each start of raftd.
  Finished run_scenario(const std::string& before, const std::string& steps) {
    write_all(folder_ / "mine.conf", "limit <5>\npassword: hunter2\n");
    write_all(folder_ / "start.sh", "shift\n" + before + "\nexec \"$@\"\n");
    // Every node is a cluster of its own.
    write_all(folder_ / "mine.yaml", R"(extends: raftd
status: null
leader: null
version: {command: [echo, 7.1], pattern: '(\S+)', at-least: 1}
environment: {MODE: "of ${node}", DB_PASSWORD: two hunter2}
files: {written: "id is ${id}"}
command: [sh, "${here}/start.sh", "${here}/mine.conf", "${binary}", "--id=${id}", "--cluster=${id}=${ip}:7100",
          "--client-address=${ip}:8100", "--data=${data}"]
)");
    write_all(folder_ / "steps.yaml",
              "name: steps\ndescription: x\nsteps: [{invoke: {at: n1, write: 41}}, " + steps + "]");
    return ordeal({"scenario", "./steps.yaml", "--target=./mine.yaml"});
  }
  std::string stored(const std::string& file) const { return read_all(folder_ / "store/latest" / file); }
};

TEST_F(RunEvidence, OfAStaleReadIsInTheReportAlsoAfterANewCheck) {
  const Finished run = run_scenario("", "{invoke: {at: n2, read: linearizable}}");
  ASSERT_EQ(run.exit_code, 1) << run.out << run.err;
  fs::remove(folder_ / "store/latest/report.html");
  EXPECT_EQ(ordeal({"check", "store/latest"}).exit_code, 1);
  const std::string page = stored("report.html");
  EXPECT_TRUE(
      has_parts(page, {"Z to n1, took", "PUT 10.77.0.1:8100/kv/x", "HTTP 200", "GET 10.77.0.2:8100/kv/x", "HTTP 404"}));
  EXPECT_TRUE(
      has_parts(page, {"Node configuration", "version 7.1", "MODE=of n2", "--id=2", "limit &lt;5&gt;", "id is 2"}));
  EXPECT_FALSE(contains(page + stored("nodes/n1/starts.jsonl"), "hunter2"));
  EXPECT_TRUE(
      has_parts(ordeal({"report", "store/latest", "--bundle"}).out, {"< HTTP 404", "Command line of n2", "id is 1"}));
}

TEST_F(RunEvidence, IncludesAnAssertionThatFailedBeforeAPowerFailure) {
  const Finished run = run_scenario(R"(
say() { echo "{\"antithesis_assert\":{\"hit\":true,\"must_hit\":true,\"condition\":false,$1}}"; }
say '"assert_type":"sometimes","message":"a snapshot is sent"' > "$ANTITHESIS_SDK_LOCAL_OUTPUT"
mkdir started && say '"assert_type":"always","message":"Terms grow"' >> "$ANTITHESIS_SDK_LOCAL_OUTPUT")",
                                    "{invoke: {at: n1, write: nil}}, {power-failure: {nodes: n1, duration: 10ms}}");
  EXPECT_EQ(run.exit_code, 1) << run.out << run.err;
  EXPECT_TRUE(has_parts(stored("results.json"), {"n1 failed the assertion", "assertions/terms-grow/"}));
  EXPECT_TRUE(has_parts(stored("report.html"), {"assertion: a snapshot is sent", "never satisfied"}));
  EXPECT_TRUE(contains(stored("nodes/n1/antithesis-2.jsonl"), "snapshot"));
  EXPECT_EQ(stored("exchanges.jsonl"), "");
}

}  // namespace
}  // namespace ordeal::harness
