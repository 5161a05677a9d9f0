#include <arpa/inet.h>
#include <gtest/gtest.h>
#include <poll.h>
#include <sys/socket.h>

#include <cerrno>
#include <thread>

#include "harness/cluster/sandbox/testing/each_firewall.h"
#include "harness/cluster/sandbox/testing/struck_network.h"

namespace ordeal::harness {
namespace {

// n1 owns port 9001, and n2 owns port 9002.
struct LoopbackPair {
  explicit LoopbackPair(int nodes) : network(nodes, {{"n1", {{"raft", 9001}}}, {"n2", {{"raft", 9002}}}}) {
    links.ports = {{"n1", 9001}, {"n2", 9002}};
  }

  static sockaddr_in at(std::uint16_t port, const char* address = "127.0.0.1") {
    return {AF_INET, htons(port), {inet_addr(address)}, {}};
  }
  int bound(const std::string& node, int type, std::uint16_t port) const {
    const int made = socket_in(node, type);
    const sockaddr_in address = at(port);
    EXPECT_EQ(bind(made, reinterpret_cast<const sockaddr*>(&address), sizeof address), 0);
    if (type == SOCK_STREAM) listen(made, 8);
    return made;
  }
  int socket_in(const std::string& node, int type = SOCK_STREAM) const {
    const testing::InNode inside({.name = node, .address = "", .network_namespace = links.network_namespace(node)});
    const int made = socket(AF_INET, type, 0);
    const timeval timeout{.tv_sec = 20, .tv_usec = 0};
    for (const int option : {SO_RCVTIMEO, SO_SNDTIMEO}) setsockopt(made, SOL_SOCKET, option, &timeout, sizeof timeout);
    return made;
  }
  static int connect_error(int from, const sockaddr_in& to) {
    return connect(from, reinterpret_cast<const sockaddr*>(&to), sizeof to) == 0 ? 0 : errno;
  }
  // Both ends of a TCP connection from n1 to n2.
  std::pair<int, int> connection() const {
    const int listener = bound("n2", SOCK_STREAM, 9002), client = socket_in("n1");
    EXPECT_EQ(connect_error(client, at(9002)), 0);
    return {client, accept(listener, nullptr, nullptr)};
  }
  static bool delivers(int from, int to, std::size_t bytes) {
    const std::string sent(bytes, 'x');
    const std::jthread sender([&] { send(from, sent.data(), bytes, MSG_NOSIGNAL); });
    std::string received(bytes, ' ');
    return recv(to, received.data(), bytes, MSG_WAITALL) > 0 && received == sent;
  }
  static bool stays_silent(int socket) {
    return !os::await_ready(socket, POLLIN, std::chrono::steady_clock::now() + std::chrono::milliseconds(100));
  }

  Network network;
  testing::Links links{network};
  std::unique_ptr<nemesis::Injector> injector = nemesis::make_injector(links);
};

using SharedLoopback = testing::WithEachFirewall<testing::why_no_queue>;
INSTANTIATE_TEST_SUITE_P(Firewall, SharedLoopback, testing::each_firewall());

TEST_P(SharedLoopback, EverybodyReachesAPortByEitherAddressAndAppearsAsLocal) {
  testing::for_every_user([] {
    const LoopbackPair pair(2);
    EXPECT_EQ(pair.connect_error(pair.socket_in("n1"), pair.at(9002)), ECONNREFUSED);
    const int listener = pair.bound("n2", SOCK_STREAM, 9002);
    for (const std::string from : {"n1", "n2", "clients"}) {
      for (const char* address : {"127.0.0.1", "10.77.0.2"}) {
        SCOPED_TRACE(from + " to " + address);
        const int client = pair.socket_in(from);
        ASSERT_EQ(pair.connect_error(client, pair.at(9002, address)), 0);
        sockaddr_in peer{};
        socklen_t size = sizeof peer;
        const int server = accept(listener, reinterpret_cast<sockaddr*>(&peer), &size);
        EXPECT_EQ(ntohl(peer.sin_addr.s_addr), INADDR_LOOPBACK);
        EXPECT_TRUE(pair.delivers(client, server, 1 << 20) && pair.delivers(server, client, 1 << 20));
      }
    }
  });
}

TEST_P(SharedLoopback, APartitionOfThePeerPortsDropsBothDirectionsUntilItHeals) {
  testing::in_network<LoopbackPair>(2, [](LoopbackPair& pair) {
    const auto [client, server] = pair.connection();
    nemesis::Partition partition;
    partition.scope = nemesis::Scope::peers;
    pair.injector->inject(1, partition, {.grudge = {{"n2", {"n1"}}, {"n1", {"n2"}}}});
    for (const int end : {client, server}) send(end, "x", 1, 0);
    EXPECT_TRUE(pair.stays_silent(client) && pair.stays_silent(server));
    EXPECT_TRUE(pair.injector->heal(1).effect);
    EXPECT_TRUE(pair.delivers(client, server, 1) && pair.delivers(server, client, 1));
  });
}

TEST_P(SharedLoopback, AResetReachesBothEndsInEitherDirection) {
  for (const bool from_server : {false, true}) {
    testing::in_network<LoopbackPair>(2, [&](LoopbackPair& pair) {
      const auto [client, server] = pair.connection();
      nemesis::Packets reset{.kind = nemesis::PacketKind::reset};
      reset.scope = nemesis::Scope::peers;
      pair.injector->inject(1, reset, {.links = {{"n2", {"n1"}}, {"n1", {"n2"}}}});
      char byte = 0;
      send(from_server ? server : client, &byte, 1, 0);
      for (const int end : {client, server}) EXPECT_TRUE(recv(end, &byte, 1, 0) < 0 && errno == ECONNRESET);
    });
  }
}

TEST_P(SharedLoopback, DatagramsAreDuplicatedButNotAcrossAPartition) {
  testing::for_every_user([] {
    const LoopbackPair pair(2);
    const int first = pair.bound("n1", SOCK_DGRAM, 9001), second = pair.bound("n2", SOCK_DGRAM, 9002);
    pair.connect_error(first, pair.at(9002));
    pair.connect_error(second, pair.at(9001));
    EXPECT_TRUE(pair.delivers(first, second, 5000) && pair.delivers(second, first, 5000));
    nemesis::Packets duplicate{.kind = nemesis::PacketKind::duplicate};
    duplicate.settings.percent = 100;
    pair.injector->inject(1, duplicate, {.links = {{"n2", {"n1"}}}});
    char byte = 0;
    send(first, &byte, 1, 0);
    for (int copy = 0; copy < 2; ++copy) EXPECT_EQ(recv(second, &byte, 1, 0), 1);
    pair.injector->inject(2, nemesis::Partition{}, {.grudge = {{"n2", {"n1"}}}});
    send(first, &byte, 1, 0);
    EXPECT_TRUE(pair.stays_silent(second));
  });
}

}  // namespace
}  // namespace ordeal::harness
