// Real processes on loopback, and mistakes of the operator: an empty data folder, an old copy of one, servers that
// start late, a removed server that goes on running, more clients than there are connections.

#include <fmt/format.h>
#include <gmock/gmock.h>

#include <algorithm>
#include <csignal>
#include <thread>

#include "target-raftd/daemon/testing/raftd_process.h"

namespace raftd::daemon {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;

bool says(TestCluster& cluster, int id, const std::string& part) {
  return eventually([&] { return cluster.process(id).log().find(part) != std::string::npos; });
}

// Three servers that have met. Each has saved that, and will know it after a restart.
struct Acquainted {
  explicit Acquainted(std::vector<std::string> flags = {"--deadline", "1s"}) : cluster(3, std::move(flags)) {
    leader = cluster.start_all();
    lost = leader % 3 + 1;
    other = lost % 3 + 1;
    for (int id = 1; id <= 3; ++id) {
      EXPECT_TRUE(eventually([&] {  // 20 bytes, and 8 for each of the two others
        std::error_code missing;
        return std::filesystem::file_size(cluster.data(id) / "met", missing) == 36 && !missing;
      }));
    }
  }
  void empty_folder(int id) {
    cluster.kill(id);
    std::filesystem::remove_all(cluster.data(id));
  }

  TestCluster cluster;
  int leader = 0;
  int lost = 0;
  int other = 0;
};

TEST(EmptyFolder, ItsServerNeitherVotesNorAcknowledgesSoThatNoAcknowledgedWriteIsLost) {
  Acquainted three;
  TestCluster& cluster = three.cluster;
  cluster.process(three.other).signal(SIGSTOP);
  ASSERT_EQ(put_until_done(cluster.port(three.leader), "k", "precious").status, 200U);
  three.empty_folder(three.lost);
  cluster.kill(three.leader);
  cluster.process(three.other).signal(SIGCONT);
  cluster.start(three.lost);
  EXPECT_EQ(cluster.process(three.lost).wait(), 1);
  EXPECT_THAT(cluster.process(three.lost).last_line(), HasSubstr("it has no say. Check --data."));
  EXPECT_TRUE(says(cluster, three.other, "came back with an empty data directory"));
  EXPECT_EQ(summary(put(cluster.port(three.other), "k", "new")), "503 no_leader true");

  cluster.start(three.leader);
  EXPECT_TRUE(eventually([&] { return get(cluster.port(three.other), "k")["value"] == "precious"; }));
}

TEST(EmptyFolder, TheRightOneGivesTheServerItsSayBack) {
  Acquainted three;
  TestCluster& cluster = three.cluster;
  cluster.kill(three.lost);
  std::vector<std::string> command = cluster.command(three.lost);
  *(std::ranges::find(command, "--data") + 1) += "-typo";
  Process mistyped(command, cluster.data(three.other) / "typo.log");
  EXPECT_EQ(mistyped.wait(), 1);
  EXPECT_THAT(mistyped.last_line(), HasSubstr("-typo is new: it has no say"));
  cluster.start(three.lost);
  cluster.kill(three.other);
  EXPECT_EQ(put_until_done(cluster.port(three.lost), "k", "v").status, 200U);
}

TEST(EmptyFolder, ItsServerMayBeReplacedOrForcedToRejoin) {
  Acquainted three;
  TestCluster& cluster = three.cluster;
  ASSERT_EQ(put_until_done(cluster.port(three.leader), "k", "v").status, 200U);
  three.empty_folder(three.lost);
  cluster.start(three.lost, {}, {"--force-rejoin"});
  EXPECT_TRUE(says(cluster, three.lost, "rejoining anyway because of --force-rejoin"));
  EXPECT_TRUE(eventually([&] { return get(cluster.port(three.lost), "k")["value"] == "v"; }));
  cluster.kill(three.other);
  EXPECT_EQ(put_until_done(cluster.port(three.lost), "k", "w").status, 200U) << "it counts";
  cluster.kill(three.lost);
  cluster.start(three.lost);
  EXPECT_EQ(put_until_done(cluster.port(three.lost), "k", "x").status, 200U) << "once is enough";

  cluster.start(three.other);
  cluster.leader();
  three.empty_folder(three.other);
  cluster.start(three.other);
  EXPECT_EQ(cluster.process(three.other).wait(), 1);
  const auto ask_leader = [&](const std::string& method, const std::string& target, const std::string& body) {
    return eventually([&] {
      for (const int id : {three.leader, three.lost}) {
        if (http(cluster.port(id), method, target, body).status == 200) return true;
      }
      return false;
    });
  };
  EXPECT_TRUE(ask_leader("DELETE", fmt::format("/members/{}", three.other), ""));
  cluster.kill(three.other);
  cluster.add(4);
  cluster.start(4);
  EXPECT_TRUE(ask_leader("POST", "/members", fmt::format(R"({{"id":4,"address":"{}"}})", cluster.peer_address(4))));
  EXPECT_TRUE(ask_leader("POST", "/members/4/promote", ""));
  EXPECT_TRUE(eventually([&] { return get(cluster.port(4), "k")["value"] == "x"; }));
}

TEST(FirstStart, ServersMayComeLateAndBeKilledMeanwhile) {
  for (int round = 0; round < 3; ++round) {
    TestCluster cluster(3);
    cluster.start(1);
    cluster.start(2);
    if (round == 1) {  // with and without a leader
      cluster.kill(2);
      cluster.start(2);
    }
    if (round == 2) cluster.kill(cluster.leader());
    cluster.start(3);
    EXPECT_EQ(put_until_done(cluster.port(3), "k", "v").status, 200U) << round;
  }
}

TEST(OldCopy, AFollowerWithOneIsBroughtUpToDateByTheSameLeader) {
  // Long enough that nobody else becomes leader on a busy machine.
  Acquainted three({"--deadline", "2s", "--election-timeout", "2s"});
  TestCluster& cluster = three.cluster;
  const int leader = cluster.leader();
  const int restored = leader % 3 + 1;
  const int down = restored % 3 + 1;
  const std::filesystem::path copy = cluster.data(leader) / "copy";
  ASSERT_EQ(put(cluster.port(leader), "k", "old").status, 200U);
  cluster.kill(restored);
  std::filesystem::copy(cluster.data(restored), copy, std::filesystem::copy_options::recursive);
  cluster.start(restored);
  cluster.kill(down);  // so each write needs the acknowledgement of the server that will lose it
  for (int n = 0; n < 20; ++n) {
    ASSERT_EQ(put_until_done(cluster.port(leader), "k", std::to_string(n)).status, 200U);
  }
  cluster.start(down);
  cluster.kill(restored);
  std::filesystem::remove_all(cluster.data(restored));
  std::filesystem::rename(copy, cluster.data(restored));
  cluster.start(restored);
  EXPECT_TRUE(says(cluster, leader, fmt::format("server {} has lost entries", restored)));
  EXPECT_TRUE(eventually([&] { return get(cluster.port(restored), "k")["value"] == "19"; }));
  EXPECT_EQ(cluster.leader(), leader);
  cluster.kill(down);
  EXPECT_EQ(put(cluster.port(leader), "k", "new").status, 200U);
}

TEST(RemovedServer, SaysThatItWasRemoved) {
  Acquainted three;
  TestCluster& cluster = three.cluster;
  const std::string removed = fmt::format("/members/{}", three.lost);
  const std::string down = fmt::format("/members/{}", three.other);
  EXPECT_TRUE(eventually([&] { return http(cluster.port(cluster.leader()), "DELETE", removed).status == 200; }));
  EXPECT_TRUE(eventually([&] { return summary(put(cluster.port(three.lost), "k", "v")) == "503 removed true"; }));
  EXPECT_EQ(summary(get(cluster.port(three.lost), "k")), "503 removed true");

  cluster.process(three.other).signal(SIGSTOP);  // so it does not hear of the change when it happens
  EXPECT_TRUE(eventually([&] { return http(cluster.port(three.leader), "DELETE", down).status == 200; }));
  cluster.process(three.other).signal(SIGCONT);
  EXPECT_TRUE(eventually([&] { return summary(put(cluster.port(three.other), "k", "v")) == "503 removed true"; }));
}

TEST(Connections, AFloodOfIdleOnesKeepsNobodyOut) {
  TestCluster cluster(3);
  for (int id = 1; id <= 3; ++id) cluster.start(id, {.descriptors = 200});
  const int port = cluster.port(cluster.leader());
  std::vector<LoopbackSocket> flood(300);
  for (LoopbackSocket& idle : flood) ASSERT_TRUE(idle.connect(port));
  EXPECT_EQ(put_until_done(port, "k", "through the flood").status, 200U);
  const std::string metrics = http(port, "GET", "/metrics").body;
  EXPECT_THAT(metrics, HasSubstr("raftd_connections_limit 100\n"));
  EXPECT_THAT(metrics, Not(HasSubstr("raftd_connections_closed_idle_total 0\n")));
}

TEST(Head, IsAnsweredLikeGetWithoutABody) {
  TestCluster cluster(1);
  cluster.start_all();
  const std::string answer = send_raw(cluster.port(1), "HEAD /status HTTP/1.1\r\nConnection: close\r\n\r\n");
  EXPECT_THAT(answer, ::testing::StartsWith("HTTP/1.1 200 OK\r\n"));
  EXPECT_THAT(answer, ::testing::EndsWith("\r\n\r\n"));
}

// Sends first commands, each of which has a session of its own.
void use_sessions(int port, int from, int to) {
  std::string requests;
  for (int n = from; n < to; ++n) {
    requests += fmt::format(
        "PUT /kv/k HTTP/1.1\r\nSession: s{}\r\nSerial: 1\r\nContent-Length: 13\r\n{}\r\n{{\"value\":\"v\"}}", n,
        n + 1 == to ? "Connection: close\r\n" : "");
  }
  const std::string answers = send_raw(port, requests);
  EXPECT_THAT(answers, HasSubstr("Connection: close")) << "all were answered";
}

TEST(ForgottenSession, ItsRetryIsRefusedByEveryServerAlsoAfterARestart) {
  TestCluster cluster(3);
  const int leader = cluster.start_all();
  const Headers first = {{"Session", "first"}, {"Serial", "1"}};
  const auto add = [&](int id) { return http(cluster.port(id), "POST", "/kv/n/add", R"({"delta":1})", first); };
  ASSERT_EQ(add(leader)["value"], "1");
  ASSERT_EQ(add(leader)["value"], "1");
  constexpr int clients = 16;
  std::vector<std::thread> threads;
  for (int i = 0; i < clients; ++i) {
    threads.emplace_back([&, i] { use_sessions(cluster.port(leader), i * 650, (i + 1) * 650); });
  }
  for (std::thread& thread : threads) thread.join();
  for (int id = 1; id <= 3; ++id) EXPECT_EQ(summary(add(id)), "409 forgotten_session false");

  cluster.restart_all();
  Reply after;
  EXPECT_TRUE(eventually([&] { return (after = add(1)).status != 503; }));
  EXPECT_EQ(summary(after), "409 forgotten_session false");
  EXPECT_EQ(get(cluster.port(1), "n")["value"], "1");
}

}  // namespace
}  // namespace raftd::daemon
