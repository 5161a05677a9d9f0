// The clocks of nodes in a sandbox, as faults change them.

#include <gtest/gtest.h>

#include <cmath>
#include <ctime>
#include <stdexcept>

#include "harness/cluster/sandbox/testing/world.h"
#include "harness/cluster/testing/fake_cluster.h"
#include "nemesis/inject/injector.h"

namespace ordeal::harness {
namespace {

// The clocks of two nodes are changed at the same time, and one of the nodes restarts meanwhile.
void change_clocks_of(const Target& target, bool watch_disks) {
  const Network network(2);
  FakeCluster cluster(network.nodes(), target, watch_disks);
  cluster.processes->control_clocks();
  cluster.start();
  const auto off = [&](const std::string& node) {  // in hours
    const double shown = std::stod(cluster.tell(node, "/time").body);
    return std::lround((shown - static_cast<double>(std::time(nullptr))) / 3600);
  };
  EXPECT_EQ(off("n1"), 0);
  const std::unique_ptr<nemesis::Injector> clocks = nemesis::make_injector(*cluster.processes);
  nemesis::ClockChange jump;
  jump.by = std::chrono::hours(-50);
  const nemesis::Evidence injected = clocks->inject(1, jump, {.nodes = {"n1"}});
  EXPECT_EQ(off("n1"), -50);
  EXPECT_EQ(off("n2"), 0);
  EXPECT_EQ(cluster.kill_as_announced("n1"), "signal 9");
  cluster.start_again("n1");
  EXPECT_EQ(off("n1"), -50) << "the clock is the node's, not the process'";
  jump.by = std::chrono::hours(80);
  clocks->inject(2, jump, {.nodes = {"n1", "n2"}});
  EXPECT_EQ(off("n1"), 30) << "both count";
  EXPECT_EQ(off("n2"), 80);
  const nemesis::Evidence healed = clocks->heal(1);
  EXPECT_TRUE(healed.effect) << healed.note;
  EXPECT_EQ(healed.counts.at(0), (std::pair<std::string, std::int64_t>("clocks_off", 1)));
  EXPECT_EQ(off("n1"), 80);
  EXPECT_TRUE(clocks->heal(2).effect);
  EXPECT_EQ(off("n1"), 0);
  EXPECT_EQ(off("n2"), 0);
}

void change_clocks() {
  change_clocks_of(fake_target(), false);
}

Target behind_shell(const std::string& script) {
  Target target = fake_target();
  target.command.insert(target.command.begin(), {"sh", "-c", script, "sh"});
  return target;
}

using NodeClocks = testing::SkippedFor<testing::why_no_sandbox>;

TEST_F(NodeClocks, AreChangedAndHealed) {
  EXPECT_EQ(0, testing::in_own_sandbox(change_clocks));
}

TEST_F(NodeClocks, AreChangedBehindALauncherWithAndWithoutDiskFaults) {
  for (const char* script : {R"(exec "$@")", R"("$@" & wait)"}) {
    for (const bool watch_disks : {false, true})
      EXPECT_EQ(0, testing::in_own_sandbox([&] { change_clocks_of(behind_shell(script), watch_disks); })) << script;
  }
}

TEST_F(NodeClocks, AreChangedWithoutRoot) {
  EXPECT_EQ(0, testing::in_fresh_process([] {
              return testing::in_user_namespace(1000, [] {
                testing::drop_capabilities();
                return run_in_sandbox([] {
                  change_clocks_of(behind_shell(R"("$@"; exit)"), false);
                  return ::testing::Test::HasFailure() ? 1 : 0;
                });
              });
            }));
}

// These nodes were not started with their clocks under control, so changing a clock must fail.
TEST_F(NodeClocks, ThatAreNotUnderControlAreNotChangedSilently) {
  testing::in_network(1, [](const Network& network) {
    FakeCluster cluster(network.nodes());
    cluster.start();
    EXPECT_THROW(cluster.processes->set_clocks("n1", {}), std::runtime_error);
  });
}

}  // namespace
}  // namespace ordeal::harness
