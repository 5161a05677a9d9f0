// --log-level and --firewall, as a user passes them.

#include <cstdlib>

#include "harness/cli/testing/ordeal_program.h"

namespace ordeal::harness {
namespace {

TEST_F(OrdealRuns, TakeAGlobalFlagFromAnyPositionOrElseFromTheEnvironment) {
  struct Case {
    Words arguments;
    const char* variable;
    int exit_code;
    std::string printed;  // empty: nothing
  };
  const Case cases[] = {
      {{"plan", "check", "short.yaml"}, "", 0, "ordeal: short.yaml is valid"},
      {{"plan", "check", "short.yaml"}, "error", 0, ""},
      {{"--log-level", "error", "plan", "check", "short.yaml"}, "info", 0, ""},
      {{"plan", "--log-level", "error", "check", "short.yaml"}, "", 0, ""},
      {{"plan", "check", "short.yaml", "--log-level=info"}, "loud", 0, "is valid"},
      {{"plan", "check", "nowhere.yaml"}, "error", 254, "ordeal: error: "},
      {{"list", "plans"}, "loud", 254, "ORDEAL_LOG_LEVEL: `loud` is unknown"},
      {{"list", "plans", "--firewall", "iptable"}, "", 254, "did you mean iptables?"},
  };
  for (const Case& c : cases) {
    const Finished run = ordeal(c.arguments, [&] { return ::setenv("ORDEAL_LOG_LEVEL", c.variable, 1) == 0; });
    EXPECT_EQ(run.exit_code, c.exit_code) << run.err;
    EXPECT_TRUE(c.printed.empty() ? run.err.empty() : contains(run.err, c.printed)) << run.err;
  }
}

TEST_F(OrdealRunsOnClusters, PassTheFirewallAndTheLogLevelToChildRunsAndLogNoSecret) {
  write_all(folder_ / "start.sh", "shift 2\nexec \"$@\"\n");
  write_all(folder_ / "mine.yaml", R"(extends: raftd
calibration: {startup: 50ms, failover: 400ms, rate: 2000}
command: [sh, "${here}/start.sh", --password, "open sesame-4711", "${binary}", "--id=${id}",
          "--cluster=${nodes:{id}={ip}:7100}", "--client-address=${ip}:8100", "--data=${data}"]
)");
  for (const std::string firewall : {"nftables", "iptables"}) {
    const Finished doctor = ordeal({"doctor", "--firewall", firewall});
    ORDEAL_SKIP_UNLESS_POSSIBLE(doctor.exit_code == 0 ? "" : doctor.out);
    const Finished parent =
        ordeal({"--firewall", firewall, "compare", "short.yaml", "--targets=./mine.yaml", "--seeds=1",
                "--log-level=debug", "--set=nemesis.faults=[{partition: {kinds: [halves]}}]", "--set=duration=3s",
                "--set=rate=100", "--store", firewall});
    fs::path run;
    for (const fs::path& file : fs::recursive_directory_iterator(folder_ / firewall))
      if (file.filename() == "ordeal.log") run = file.parent_path();
    ASSERT_FALSE(run.empty()) << parent.err;
    const std::string log = read_all(run / "ordeal.log");
    EXPECT_TRUE(has_parts(log, {"start.sh --password '***", "probe of n1: GET ", firewall + " of n1: added rule"}));
    EXPECT_FALSE(contains(log + parent.err, "sesame"));
    EXPECT_EQ(contains(log, "-j DROP"), firewall == "iptables");
    EXPECT_TRUE(has_parts(ordeal({"check", run}).out, {"firewall     " + firewall}));
    EXPECT_TRUE(contains(read_all(run / "results.json"), "\"firewall\": \"" + firewall));
    EXPECT_TRUE(contains(read_all(run / "report.html"), "firewall: " + firewall));
  }
}

}  // namespace
}  // namespace ordeal::harness
