// NodeProcesses, as in node_processes_test.cc, but with nodes in namespaces of their own.

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include <algorithm>
#include <thread>

#include "harness/cluster/sandbox/testing/world.h"
#include "harness/cluster/testing/fake_cluster.h"
#include "nemesis/inject/injector.h"
#include "nemesis/inject/process/process_state.h"
#include "nemesis/inject/process/program_seen.h"

namespace ordeal::harness {
namespace {

using ::testing::Contains;
using ::testing::HasSubstr;
using ::testing::Pair;
using ::testing::SizeIs;

std::string namespace_of(pid_t pid, const char* kind) {
  return std::filesystem::read_symlink("/proc/" + std::to_string(pid) + "/ns/" + kind);
}

using NodeProcessesInSandbox = testing::SkippedFor<testing::why_no_sandbox>;

TEST_F(NodeProcessesInSandbox, EachNodeHasANetworkAndAHostNameOfItsOwn) {
  testing::in_network(2, [](const Network& network) {
    FakeCluster cluster(network.nodes());
    cluster.start();
    EXPECT_EQ(cluster.processes->endpoint("n2"), "10.77.0.2:8100");
    EXPECT_EQ(cluster.tell("n1", "/host").body, "n1");
    EXPECT_EQ(cluster.tell("n2", "/host").body, "n2");
    EXPECT_EQ(cluster.tell("n1", "/descriptors").body, "0");
    const pid_t first = cluster.processes->processes("n1").at(0);
    const pid_t second = cluster.processes->processes("n2").at(0);
    for (const char* kind : {"net", "uts"}) {
      SCOPED_TRACE(kind);
      EXPECT_NE(namespace_of(first, kind), namespace_of(second, kind));
      EXPECT_NE(namespace_of(first, kind), namespace_of(::getpid(), kind));
    }
  });
}

TEST_F(NodeProcessesInSandbox, ANodeIsKilledWithItsOrphansAndComesBackInItsNamespace) {
  testing::in_network(2, [](const Network& network) {
    FakeCluster cluster(network.nodes());
    cluster.start();
    cluster.tell("n1", "/lead/4");
    EXPECT_TRUE(await([&] { return cluster.processes->leader() == "n1"; }));
    cluster.tell("n1", "/child");
    cluster.tell("n1", "/orphan");
    EXPECT_THAT(cluster.processes->processes("n1"), SizeIs(3));
    EXPECT_EQ(cluster.kill_as_announced("n1"), "signal 9");
    EXPECT_EQ(cluster.processes->leader(), std::nullopt);
    cluster.start_again("n1");
    EXPECT_EQ(cluster.tell("n1", "/host").body, "n1");
    EXPECT_THAT(cluster.processes->processes("n1"), SizeIs(1));
    EXPECT_THAT(cluster.processes->stop_all(), SizeIs(0));
    EXPECT_THAT(cluster.processes->exits(), SizeIs(3));
  });
}

// PostgreSQL and some scripts start another program in a session of its own. If that did not count as part of the node,
// it would go on, and a fault would hit nothing.
TEST_F(NodeProcessesInSandbox, ADaemonBelongsToItsNodeThoughItLeftItsSession) {
  testing::in_network(2, [](const Network& network) {
    FakeCluster cluster(network.nodes());
    cluster.start();
    cluster.tell("n1", "/daemon");
    while (cluster.processes->processes("n1").size() < 2) std::this_thread::yield();
    EXPECT_THAT(cluster.processes->processes("n2"), SizeIs(1));
    const auto kills = nemesis::make_injector(*cluster.processes);
    kills->inject(1, nemesis::Kill{}, {.nodes = {"n1"}});
    EXPECT_THAT(cluster.processes->processes("n1"), SizeIs(0));
  });
}

std::string file_of(const FakeCluster& cluster, const std::string& node) {
  return content_of(cluster.processes->data_folder(node) / "file");
}

// The nodes whose exits were counted as their own doing.
std::vector<std::string> unexpected_exits_in_sandbox(const FakeCluster& cluster) {
  std::vector<std::string> found;
  for (const NodeExit& exit : cluster.processes->exits())
    if (!exit.expected) found.push_back(exit.node + ": " + exit.status.text());
  return found;
}

TEST_F(NodeProcessesInSandbox, APowerFailureTakesWhatWasNotSyncedAndNothingElse) {
  testing::for_every_user([] {
    const Network network(2);
    FakeCluster cluster(network.nodes(), fake_target(), true);
    const auto disks = nemesis::make_injector(*cluster.processes);
    cluster.start();
    for (const char* node : {"n1", "n2"}) {
      cluster.tell(node, "/append/safe");
      cluster.tell(node, "/sync");
      cluster.tell(node, "/append/gone");
    }
    const nemesis::PowerFailure fault{.selector = {}, .torn = nemesis::Torn::no};
    EXPECT_TRUE(disks->inject(1, fault, {.nodes = {"n1"}}).effect);
    EXPECT_EQ(file_of(cluster, "n1"), "safe");
    EXPECT_EQ(file_of(cluster, "n2"), "safegone");
    const nemesis::Evidence evidence = disks->heal(1);
    EXPECT_TRUE(evidence.effect);
    EXPECT_THAT(evidence.counts, Contains(Pair("bytes_dropped", 4)));
    cluster.processes->await_ready(long_enough);
    cluster.tell("n1", "/append/again");
    EXPECT_EQ(file_of(cluster, "n1"), "safeagain");
    EXPECT_THAT(unexpected_exits_in_sandbox(cluster), SizeIs(0));
  });
}

TEST_F(NodeProcessesInSandbox, ANodeThatEndsAfterAnErrorOfItsDiskIsRightAndIsStartedAgain) {
  testing::for_every_user([] {
    const Network network(2);
    FakeCluster cluster(network.nodes(), fake_target(), true);
    const auto disks = nemesis::make_injector(*cluster.processes);
    cluster.start();
    for (const bool has_child : {false, true}) {  // the child goes on when its parent ends
      if (has_child) cluster.tell("n1", "/child");
      disks->inject(1, nemesis::IoError{}, {.nodes = {"n1"}});
      cluster.tell("n1", "/append/x");
      cluster.tell("n1", "/sync");
      const nemesis::Evidence evidence = disks->heal(1);
      EXPECT_TRUE(evidence.effect);
      EXPECT_THAT(evidence.counts, Contains(Pair("calls_failed", 1)));
      EXPECT_THAT(evidence.note, HasSubstr("n1 exited after the error: exit status 5"));
      cluster.processes->await_ready(long_enough);
    }
    EXPECT_THAT(unexpected_exits_in_sandbox(cluster), SizeIs(0));
    cluster.tell("n2", "/exit/5");  // without an error of the disk, the exit is the node's own doing
    EXPECT_TRUE(await([&] { return unexpected_exits_in_sandbox(cluster).size() == 1; }));
  });
}

TEST_F(NodeProcessesInSandbox, ANodeThatExitsOnlyAfterItsDiskErrorHasHealedIsRestarted) {
  testing::in_network(1, [](const Network& network) {
    Target target = fake_target();
    target.files.push_back({.path = "${data}/made", .text = "x"});
    target.command.insert(target.command.begin(), {"/bin/sh", "-c", R"(sync ${data}/made; exec "$@")", "sh"});
    FakeCluster cluster(network.nodes(), target, true);
    const auto disks = nemesis::make_injector(*cluster.processes);
    disks->inject(1, nemesis::IoError{}, {.nodes = {"n1"}});
    cluster.start();
    EXPECT_THAT(disks->heal(1).note, HasSubstr("n1 kept running"));
    cluster.tell("n1", "/exit/5");
    EXPECT_EQ(cluster.processes->await_exit("n1", long_enough), "exit status 5");
    EXPECT_EQ(disks->act(), std::chrono::steady_clock::time_point::max());
    EXPECT_EQ(cluster.processes->end_of("n1"), std::nullopt);
    EXPECT_THAT(unexpected_exits_in_sandbox(cluster), SizeIs(0));
  });
}

// The error may come even before the call that starts the node has returned.
TEST_F(NodeProcessesInSandbox, ANodeWhoseFirstSyncFailsIsExpectedToEndHoweverEarlyThatIs) {
  testing::in_network(1, [](const Network& network) {
    Target target = fake_target();
    target.files.push_back({.path = "${data}/made", .text = "x"});
    target.command = {"/bin/sh", "-c", "sync ${data}/made || exit 3"};
    FakeCluster cluster(network.nodes(), target, true);
    const auto disks = nemesis::make_injector(*cluster.processes);
    disks->inject(1, nemesis::IoError{}, {.nodes = {"n1"}});
    constexpr std::size_t lives = 40;
    for (std::size_t life = 0; life < lives; ++life) {
      life == 0 ? start_all(*cluster.processes) : cluster.processes->start("n1");
      EXPECT_EQ(cluster.processes->await_exit("n1", long_enough), "exit status 3");
    }
    EXPECT_THAT(cluster.processes->exits(), SizeIs(lives));
    EXPECT_THAT(unexpected_exits_in_sandbox(cluster), SizeIs(0));
  });
}

TEST_F(NodeProcessesInSandbox, ACrashLoopKillsANodeAfterEachStartKnowsWhetherItWasReadyAndLeavesItRunning) {
  testing::for_every_user([] {
    using std::chrono::milliseconds;
    const Network network(2);
    FakeCluster cluster(network.nodes());
    NodeProcesses& nodes = *cluster.processes;
    const auto loops = nemesis::make_injector(nodes);
    cluster.start();
    EXPECT_EQ(nodes.ready_since("n1"), std::nullopt) << "nobody watches";
    const auto wait_for = [&](const std::function<bool()>& seen) {
      EXPECT_TRUE(await([&] { return loops->act(), seen(); }));
    };
    const nemesis::CrashLoop fault{.selector = {},
                                   .times = 2,
                                   .alive = {milliseconds(1), milliseconds(1)},
                                   .down = {milliseconds(1), milliseconds(1)}};
    loops->inject(1, fault, {.nodes = {"n1"}});
    wait_for([&] { return nodes.processes("n1").size() == 1; });
    EXPECT_TRUE(await([&] { return nodes.ready_since("n1").has_value(); }));
    wait_for([&] { return nodes.processes("n1").empty(); });  // killed as soon as it was ready
    EXPECT_EQ(nodes.ready_since("n1"), std::nullopt);
    wait_for([&] { return nodes.exits().size() == 3; });  // from the first kill and from the two after a restart
    wait_for([&] { return nodes.processes("n1").size() == 1; });
    const nemesis::Evidence healed = loops->heal(1);
    EXPECT_TRUE(healed.effect);
    EXPECT_THAT(healed.counts, Contains(::testing::Key("killed_when_ready")));
    EXPECT_THAT(healed.counts, Contains(Pair("nodes_started", 3)));
    EXPECT_THAT(healed.note, HasSubstr("n1 was killed 2 times after restarting"));
    nodes.await_ready(long_enough);
    EXPECT_THAT(unexpected_exits_in_sandbox(cluster), SizeIs(0));
  });
}

TEST_F(NodeProcessesInSandbox, ANodeThatStarvesIsSeenToStandStillAndAnswersAgainWhenItHeals) {
  testing::for_every_user([] {
    const Network network(2);
    FakeCluster cluster(network.nodes());
    const auto processes = nemesis::make_injector(*cluster.processes);
    cluster.start();
    const pid_t child = (cluster.tell("n1", "/child"), cluster.processes->processes("n1").back());
    processes->inject(1, nemesis::Starve{}, {.nodes = {"n1"}});
    EXPECT_TRUE(await([&] { return nemesis::state_of(child) == nemesis::ProcessState::stopped; }));
    EXPECT_EQ(cluster.tell("n1", "/status").status, 200) << "late, but it answers";
    std::this_thread::sleep_for(std::chrono::milliseconds(200));  // four periods
    const nemesis::Evidence healed = processes->heal(1);
    EXPECT_TRUE(healed.effect) << healed.note;
    EXPECT_EQ(healed.counts.at(0).first, "stops");
    for (const pid_t pid : cluster.processes->processes("n1"))
      EXPECT_EQ(nemesis::state_of(pid), nemesis::ProcessState::running);
    EXPECT_EQ(cluster.tell("n1", "/status").status, 200);
  });
}

TEST_F(NodeProcessesInSandbox, AWipedNodeComesBackWithWhatIsMadeForItsFirstStartAndNothingElse) {
  testing::for_every_user([] {
    const Network network(3);
    Target target = fake_target();
    target.files.push_back({.path = "${data}/made", .text = "for ${node}"});
    FakeCluster cluster(network.nodes(), target, true);
    const auto disks = nemesis::make_injector(*cluster.processes);
    cluster.start();
    for (const char* node : {"n1", "n2", "n3"}) {
      cluster.tell(node, "/append/safe");
      cluster.tell(node, "/sync");
    }
    const nemesis::CorruptFile wipe{.selector = {}, .kind = nemesis::CorruptKind::wipe};
    const nemesis::Evidence evidence = disks->inject(1, wipe, {.nodes = {"n1", "n2"}});
    EXPECT_TRUE(evidence.effect);
    EXPECT_THAT(evidence.counts, Contains(Pair("folders_wiped", 1)));
    EXPECT_THAT(evidence.note, HasSubstr("n1: wiped the data directory (2 entries)"));
    EXPECT_THAT(evidence.note, HasSubstr("n2 was skipped")) << "one of three is a minority";
    disks->heal(1);
    cluster.processes->await_ready(long_enough);
    EXPECT_EQ(file_of(cluster, "n1"), "");
    EXPECT_TRUE(std::filesystem::exists(cluster.processes->data_folder("n1") / "made"));
    EXPECT_EQ(file_of(cluster, "n2"), "safe");
    EXPECT_THAT(unexpected_exits_in_sandbox(cluster), SizeIs(0));
  });
}

// All nodes are upgraded one after the other, and back; they keep their data and answer in between.
void upgrade_nodes() {
  Target target = fake_target();
  target.environment = {{"PACE", "1"}};
  target.upgrade = OtherVersion{.binary = {}, .words = {"as-${node}"}, .environment = {{"PACE", "2"}}};
  const Network network(3);
  FakeCluster cluster(network.nodes(), target);
  cluster.start();
  for (const char* node : {"n1", "n2", "n3"}) cluster.tell(node, std::string("/append/") + node);
  const auto seen = [&](const std::string& node) {
    const auto program = nemesis::program_of(cluster.processes->processes(node).at(0));
    EXPECT_TRUE(program);
    return fmt::format("{} {}", fmt::join(program->words.begin() + 2, program->words.end(), " "),
                       std::ranges::count(program->settings, "PACE=2"));
  };
  const auto upgrades = nemesis::make_injector(*cluster.processes);
  const nemesis::Evidence injected = upgrades->inject(1, nemesis::Upgrade{}, {.nodes = {"n1", "n3"}});
  EXPECT_TRUE(injected.effect);
  EXPECT_THAT(injected.note, HasSubstr("n3 runs the alternate version: with as-n3, with PACE=2, without PACE=1"));
  EXPECT_EQ(seen("n1"), "as-n1 1");
  EXPECT_EQ(seen("n2"), " 0");
  EXPECT_EQ(seen("n3"), "as-n3 1");
  EXPECT_EQ(cluster.tell("n3", "/host").body, "n3") << "it is ready";
  EXPECT_EQ(file_of(cluster, "n3"), "n3") << "and keeps its data";
  EXPECT_THAT(upgrades->heal(1).counts, Contains(Pair("nodes_turned_back", 2)));
  for (const char* node : {"n1", "n2", "n3"}) EXPECT_EQ(seen(node), " 0");
  EXPECT_THAT(unexpected_exits_in_sandbox(cluster), SizeIs(0));
}

TEST_F(NodeProcessesInSandbox, ARollTurnsNodesIntoTheOtherVersionAndBack) {
  testing::for_every_user(upgrade_nodes);
}

TEST_F(NodeProcessesInSandbox, TheOtherVersionMayBeAnotherProgram) {
  testing::in_network(1, [](const Network& network) {
    const TemporaryDirectory folder;
    std::filesystem::copy_file(FAKE_NODE, folder.path() / "newer");
    Target target = fake_target();
    target.upgrade = OtherVersion{.binary = folder.path() / "newer"};
    FakeCluster cluster(network.nodes(), target);
    cluster.start();
    const auto upgrades = nemesis::make_injector(*cluster.processes);
    const auto executable = [&] {
      return std::filesystem::path(nemesis::program_of(cluster.processes->processes("n1").at(0)).value().executable)
          .filename();
    };
    EXPECT_EQ(executable(), "fake_node");
    EXPECT_TRUE(upgrades->inject(1, nemesis::Upgrade{}, {.nodes = {"n1"}}).effect);
    EXPECT_EQ(executable(), "newer");
    upgrades->heal(1);
    EXPECT_EQ(executable(), "fake_node");
  });
}

}  // namespace
}  // namespace ordeal::harness
