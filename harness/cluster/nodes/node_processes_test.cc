#include "harness/cluster/nodes/node_processes.h"

#include <fcntl.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <signal.h>

#include <atomic>
#include <thread>

#include "harness/cluster/testing/fake_cluster.h"

namespace ordeal::harness {
namespace {

using std::chrono::milliseconds;
using ::testing::AllOf;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::MatchesRegex;
using ::testing::SizeIs;

std::string message_of(const std::function<void()>& call) {
  try {
    call();
  } catch (const ClusterError& error) {
    return error.what();
  }
  return "no error";
}

TEST(NodeProcesses, StartsEveryNodeAndAnswersForIt) {
  FakeCluster cluster(loopback_nodes(3));
  cluster.start();
  EXPECT_THAT(cluster.processes->nodes(), ElementsAre("n1", "n2", "n3"));
  for (const SandboxNode& node : loopback_nodes(3)) {
    SCOPED_TRACE(node.name);
    EXPECT_THAT(cluster.processes->processes(node.name), SizeIs(1));
    EXPECT_EQ(cluster.processes->address(node.name), node.address);
    EXPECT_EQ(cluster.processes->endpoint(node.name), node.address + ":8100");
    EXPECT_EQ(cluster.processes->network_namespace(node.name), -1);
    EXPECT_EQ(cluster.processes->data_folder(node.name), cluster.folder.path() / "nodes" / node.name / "data");
    EXPECT_TRUE(std::filesystem::is_directory(cluster.processes->data_folder(node.name)));
    EXPECT_EQ(cluster.tell(node.name, "/status").status, 200);
  }
  EXPECT_THAT(cluster.processes->exits(), IsEmpty());
}

TEST(NodeProcesses, EachOutputGoesToItsFileAndIsKeptOverRestarts) {
  FakeCluster cluster(loopback_nodes(1));
  cluster.start();
  cluster.tell("n1", "/say/first");
  cluster.tell("n1", "/write/second");
  ASSERT_EQ(cluster.kill_as_announced("n1"), "signal 9");
  cluster.start_again("n1");
  cluster.tell("n1", "/say/third");
  const std::string where = loopback_nodes(1)[0].address + ":8100";
  const std::string began = "--- ordeal: starting n1 at [0-9.]+ s: [^\n]*fake_node " + where + "\n";
  const std::string ended = "--- ordeal: n1 .pid [0-9]+. ended at [0-9.]+ s: signal 9\n";
  EXPECT_THAT(content_of(cluster.processes->outputs("n1").at(1)),
              MatchesRegex(began + "first\n" + ended + began + "third\n"));
  EXPECT_THAT(content_of(cluster.folder.path() / "nodes/n1/stdout.log"),
              MatchesRegex(began + "second\n" + ended + began));
}

TEST(NodeProcesses, ANodeThatIsNotReadyIsNamedWithWhatItAnsweredLast) {
  Target target = fake_target();
  target.ready.status = 418;
  FakeCluster cluster(loopback_nodes(2), target);
  start_all(*cluster.processes);
  EXPECT_TRUE(await([&] { return cluster.tell("n1", "/say/still-waiting").status == 200; }));
  EXPECT_TRUE(await([&] { return cluster.tell("n2", "/unready").status == 200; }));
  const std::string n1 = loopback_nodes(2)[0].address, n2 = loopback_nodes(2)[1].address;
  EXPECT_EQ(message_of([&] { cluster.processes->await_ready(milliseconds(500)); }),
            "n1: not ready after 0.5 s: GET http://" + n1 + ":8100/ready: returned status 200 instead of 418: " +
                "{\"role\":\"follower\",\"term\":0}\n" + "n2: not ready after 0.5 s: GET http://" + n2 +
                ":8100/ready: returned status 503 instead of 418: {\"role\":\"follower\",\"term\":0}\n" +
                "n1 logged these last lines (full logs in " + (cluster.folder.path() / "nodes/n1").native() +
                "):\n  still-waiting");
}

TEST(NodeProcesses, ANodeThatIsSilentIsNamedAsSuchOnceItHadTimeToAnswer) {
  FakeCluster cluster(loopback_nodes(1));
  cluster.start();
  kill_all(*cluster.processes, "n1", SIGSTOP);
  EXPECT_THAT(message_of([&] { cluster.processes->await_ready(milliseconds(100)); }),
              HasSubstr("no response within 250 ms"));
  kill_all(*cluster.processes, "n1", SIGCONT);
}

TEST(NodeProcesses, ANodeThatExitsBeforeItIsReadyIsNamedAtOnce) {
  FakeCluster first(loopback_nodes(1));
  first.start();
  first.tell("n1", "/unready");  // otherwise it could answer for the other node, since both are in one namespace
  FakeCluster second(loopback_nodes(2));  // n1's port is in use
  start_all(*second.processes);
  const std::string n1 = loopback_nodes(1)[0].address;
  EXPECT_EQ(message_of([&] { second.processes->await_ready(long_enough); }),
            "n1: exited before all nodes were ready: exit status 1\nn1 logged these last lines (full logs in " +
                (second.folder.path() / "nodes/n1").native() + "):\n  fake_node: " + n1 +
                ":8100: Address already in use");
}

TEST(NodeProcesses, AProgramThatCannotBeExecutedIsAnErrorThatSaysWhy) {
  TemporaryDirectory folder;
  const auto never = [](const NodeExit&) { ADD_FAILURE() << "nothing ran"; };
  const auto clock = [] { return std::chrono::nanoseconds(0); };
  struct Case {
    std::filesystem::path binary;
    std::string reason;
  };
  const std::filesystem::path garbage = folder.write("garbage", std::string("\x7f"
                                                                            "ELF\x00 no program",
                                                                            16));
  std::filesystem::permissions(garbage, std::filesystem::perms::owner_all);
  const Case cases[] = {{"/nowhere/raftd", "No such file or directory"},
                        {folder.write("text", "no program"), "Permission denied"},
                        {folder.path(), "Permission denied"},
                        {garbage, "Exec format error"}};
  for (const Case& c : cases) {
    SCOPED_TRACE(c.binary);
    NodeProcesses processes(fake_target(), loopback_nodes(1), c.binary, folder.path() / "run", clock, {.exit = never});
    EXPECT_EQ(message_of([&] { start_all(processes); }),
              "n1: cannot be started: " + c.binary.native() + ": cannot be executed: " + c.reason);
    EXPECT_THAT(processes.processes("n1"), IsEmpty());
  }
}

TEST(NodeProcesses, AFolderThatCannotBeMadeIsAnErrorThatNamesIt) {
  TemporaryDirectory folder;
  folder.write("nodes", "a file");
  EXPECT_EQ(message_of([&] {
              NodeProcesses(fake_target(), loopback_nodes(1), FAKE_NODE, folder.path(),
                            [] { return std::chrono::nanoseconds(0); }, {});
            }),
            (folder.path() / "nodes/n1/data").native() + ": cannot be created: Not a directory");
}

TEST(NodeProcesses, ARunningNodeIsNotStartedTwiceAndAnUnknownOneNever) {
  FakeCluster cluster(loopback_nodes(1));
  cluster.start();
  const pid_t pid = cluster.processes->processes("n1").at(0);
  EXPECT_EQ(message_of([&] { cluster.processes->start("n1"); }),
            "n1: is already running (pid " + std::to_string(pid) + ")");
  EXPECT_EQ(message_of([&] { cluster.processes->start("n7"); }), "n7: this cluster has no such node");
}

TEST(NodeProcesses, ANodeInheritsNeitherDescriptorsNorSignalsNorTheSession) {
  ::signal(SIGPIPE, SIG_IGN);
  sigset_t blocked, before;
  sigemptyset(&blocked);
  sigaddset(&blocked, SIGTERM);
  ::pthread_sigmask(SIG_BLOCK, &blocked, &before);
  const int leak = ::open("/dev/null", O_RDONLY);  // without O_CLOEXEC
  FakeCluster cluster(loopback_nodes(1));
  cluster.start();
  const pid_t pid = cluster.processes->processes("n1").at(0);
  EXPECT_EQ(cluster.tell("n1", "/descriptors").body, "0");
  EXPECT_EQ(::getsid(pid), pid);
  const std::string status = content_of("/proc/" + std::to_string(pid) + "/status");
  EXPECT_THAT(status, HasSubstr("SigBlk:\t0000000000000000"));
  EXPECT_THAT(status, HasSubstr("SigIgn:\t0000000000000000"));
  EXPECT_EQ(std::filesystem::read_symlink("/proc/" + std::to_string(pid) + "/cwd"), cluster.folder.path() / "nodes/n1");
  ::close(leak);
  ::pthread_sigmask(SIG_SETMASK, &before, nullptr);
  ::signal(SIGPIPE, SIG_DFL);
}

TEST(NodeProcesses, StopAllEndsPausedNodesToo) {
  FakeCluster cluster(loopback_nodes(3));
  cluster.start();
  kill_all(*cluster.processes, "n2", SIGSTOP);
  EXPECT_THAT(cluster.processes->stop_all(long_enough), IsEmpty());
  const std::vector<NodeExit> exits = cluster.processes->exits();
  ASSERT_THAT(exits, SizeIs(3));
  for (const NodeExit& exit : exits) {
    SCOPED_TRACE(exit.node);
    EXPECT_TRUE(exit.expected);
    EXPECT_EQ(exit.status, "signal 15");
    EXPECT_THAT(cluster.processes->processes(exit.node), IsEmpty());
  }
  EXPECT_EQ(message_of([&] { cluster.processes->start("n1"); }), "n1: cannot be started: the cluster was stopped");
}

TEST(NodeProcesses, StopAllKillsWhatDoesNotEndAndNamesIt) {
  Target target = fake_target();
  target.command.push_back("ignore-term");
  FakeCluster cluster(loopback_nodes(2), target);
  cluster.start();
  cluster.tell("n2", "/exit/0");
  ASSERT_EQ(cluster.processes->await_exit("n2", long_enough), "exit status 0");
  EXPECT_THAT(cluster.processes->stop_all(milliseconds(50)), ElementsAre("n1"));
  EXPECT_EQ(cluster.processes->await_exit("n1", long_enough), "signal 9");
  EXPECT_TRUE(cluster.processes->exits().at(1).expected);
}

TEST(NodeProcesses, NothingRunsOnAfterItsDestruction) {
  FakeCluster cluster(loopback_nodes(2));
  cluster.start();
  cluster.tell("n1", "/orphan");
  std::vector<pid_t> pids = cluster.processes->processes("n1");
  ASSERT_THAT(pids, SizeIs(2));
  pids.push_back(cluster.processes->processes("n2").at(0));
  cluster.processes.reset();
  for (const pid_t pid : pids) EXPECT_TRUE(await([&] { return ::kill(pid, 0) != 0; })) << pid;
}

TEST(NodeProcesses, TheLeaderIsTheLargestClaimOfThoseThatAnswer) {
  FakeCluster cluster(loopback_nodes(3));
  EXPECT_EQ(cluster.processes->leader(), std::nullopt);
  cluster.start();
  const auto leads = [&](const std::string& node) { return [&, node] { return cluster.processes->leader() == node; }; };
  cluster.tell("n1", "/lead/9");
  EXPECT_TRUE(await(leads("n1")));
  cluster.tell("n2", "/lead/10");
  EXPECT_TRUE(await(leads("n2")));
  kill_all(*cluster.processes, "n2", SIGSTOP);  // the claim of n2 expires, and that of n1 is renewed
  EXPECT_TRUE(await(leads("n1")));
  kill_all(*cluster.processes, "n2", SIGCONT);
  EXPECT_TRUE(await(leads("n2")));
  cluster.tell("n2", "/follow");
  EXPECT_TRUE(await(leads("n1")));
  cluster.processes->expect_exit("n1");
  kill_all(*cluster.processes, "n1", SIGKILL);
  EXPECT_TRUE(await([&] { return cluster.processes->leader() == std::nullopt; }));
}

TEST(NodeProcesses, WithoutALeaderProbeOnlyEvidenceShowsTheLeader) {
  Target target = fake_target();
  target.leader.reset();
  FakeCluster cluster(loopback_nodes(2), target);
  cluster.start();
  cluster.tell("n1", "/lead/1");
  EXPECT_EQ(cluster.processes->leader(), std::nullopt);
  cluster.processes->guide()->on_not_leader("n1", "n2");
  EXPECT_EQ(cluster.processes->guide()->leader(), "n2");
}

TEST(NodeProcesses, AllThreadsMayUseItAtOnce) {
  FakeCluster cluster(loopback_nodes(3));
  cluster.start();
  std::atomic<bool> done = false;
  std::vector<std::thread> readers;
  for (const std::string& node : cluster.processes->nodes())
    readers.emplace_back([&, node] {
      while (!done) {
        cluster.processes->processes(node);
        cluster.processes->leader();
        cluster.processes->exits();
        cluster.processes->await_exit(node, milliseconds(1));
      }
    });
  std::vector<std::thread> nemeses;
  for (const std::string& node : cluster.processes->nodes())
    nemeses.emplace_back([&, node] {
      for (int round = 0; round < 10; ++round) {
        EXPECT_EQ(cluster.kill_as_announced(node), "signal 9");
        cluster.processes->start(node);
      }
    });
  for (std::thread& thread : nemeses) thread.join();
  done = true;
  for (std::thread& thread : readers) thread.join();
  cluster.processes->await_ready(long_enough);
  EXPECT_THAT(cluster.processes->exits(),
              AllOf(SizeIs(30), ::testing::Each(::testing::Field(&NodeExit::expected, true))));
}

}  // namespace
}  // namespace ordeal::harness
