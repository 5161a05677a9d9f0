// Waiting for a packet of nemesis/inject on the real network of a sandbox. The test is here because nemesis must not
// depend on the harness.

#include "nemesis/inject/network/packet_watch.h"

#include <arpa/inet.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <atomic>
#include <chrono>
#include <stdexcept>
#include <string>
#include <utility>

#include "harness/cluster/sandbox/testing/each_firewall.h"
#include "harness/cluster/sandbox/testing/struck_network.h"
#include "nemesis/inject/network/namespace_visit.h"

namespace ordeal::harness {
namespace {

using nemesis::EventKind;
using std::chrono::milliseconds;

// A TCP connection from n1 to `port` of n2, both ends in this process.
struct PeerConnection {
  PeerConnection(const testing::StruckNetwork& world, std::uint16_t port) {
    const auto in = [&](std::size_t number) {
      const SandboxNode& node = world.network.nodes()[number];
      const nemesis::NamespaceVisit visit(node.network_namespace, node.name);
      return socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
    };
    const int listener = in(1);
    sockaddr_in address{};
    address.sin_family = AF_INET;
    address.sin_port = htons(port);
    const int yes = 1;
    setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &yes, sizeof yes);
    if (bind(listener, reinterpret_cast<const sockaddr*>(&address), sizeof address) != 0)
      throw std::runtime_error("bind");
    if (listen(listener, 1) != 0) throw std::runtime_error("listen");
    sender = in(0);
    setsockopt(sender, IPPROTO_TCP, TCP_NODELAY, &yes, sizeof yes);
    inet_pton(AF_INET, world.network.nodes()[1].address.c_str(), &address.sin_addr);
    if (connect(sender, reinterpret_cast<const sockaddr*>(&address), sizeof address) != 0)
      throw std::runtime_error("connect");
    receiver = accept(listener, nullptr, nullptr);
    close(listener);
  }
  ~PeerConnection() { close(sender), close(receiver); }
  // The text that has arrived, after nothing more has come for `silence`.
  std::string heard(milliseconds silence = milliseconds(200)) const {
    std::string text;
    pollfd polled{.fd = receiver, .events = POLLIN, .revents = 0};
    for (char byte = 0; poll(&polled, 1, static_cast<int>(silence.count())) == 1 && ::read(receiver, &byte, 1) == 1;)
      text += byte;
    return text;
  }
  void send(char byte) const {
    if (::write(sender, &byte, 1) != 1) throw std::runtime_error("write");
  }
  int sender = -1, receiver = -1;
};

using PacketWatchTest = testing::WithEachFirewall<testing::why_no_queue>;
INSTANTIATE_TEST_SUITE_P(Firewall, PacketWatchTest, testing::each_firewall());

TEST_P(PacketWatchTest, ThePacketThatWasWaitedForAndAllBehindItStandStillUntilTheWatchEnds) {
  testing::in_network<testing::StruckNetwork>(2, [](testing::StruckNetwork& world) {
    world.links.port = 7100;
    const PeerConnection connection(world, 7100);
    const std::unique_ptr<nemesis::PacketWatch> watch = watch_packets_here(world.links);
    std::atomic<bool> seen = false;
    const auto on_seen = [&seen](const auto& from, const auto& to) { seen = from == "n1" && to == "n2"; };
    watch->watch(1, {EventKind::append, 3, {{"n2", {}}}}, on_seen);
    connection.send('a');
    EXPECT_EQ(connection.heard(), "a") << "nobody's packets count yet";
    watch->watch(1, {EventKind::append, 3, {{"n2", {"n1"}}}}, on_seen);
    connection.send('b');
    EXPECT_EQ(connection.heard(), "b");
    connection.send('c');
    EXPECT_EQ(connection.heard(), "c");
    EXPECT_FALSE(seen);
    connection.send('d');
    EXPECT_TRUE(testing::eventually([&] { return seen.load(); }));
    connection.send('e');
    EXPECT_EQ(connection.heard(), "");
    watch->end(1);
    EXPECT_EQ(connection.heard(milliseconds(1000)), "de");
  });
}

TEST_P(PacketWatchTest, CountsTheBytesOfResponsesWithOrWithoutAPeerPortAndHoldsOnlyTheirLink) {
  for (const bool has_port : {true, false}) {
    testing::in_network<testing::StruckNetwork>(2, [&](testing::StruckNetwork& world) {
      if (has_port) world.links.port = 7100;
      const PeerConnection requests(world, 7100);
      PeerConnection responses(world, 7100);
      std::swap(responses.sender, responses.receiver);
      std::atomic<int> seen = 0;
      const auto on_seen = [&seen](const auto&, const auto&) { ++seen; };
      const std::unique_ptr<nemesis::PacketWatch> watch = watch_packets_here(world.links);
      watch->watch(1, {EventKind::received_bytes, 4, {{"n1", {"n2"}}}}, on_seen);
      ASSERT_EQ(::write(responses.sender, "abc", 3), 3);
      responses.send('d');
      EXPECT_TRUE(testing::eventually([&] { return seen == 1; }));
      responses.send('e');
      EXPECT_EQ(responses.heard(), "abc");
      requests.send('x');
      EXPECT_EQ(requests.heard(), "x");
      watch->watch(1, {EventKind::received_bytes, 5, {{"n1", {"n2"}}}}, on_seen);
      EXPECT_TRUE(testing::eventually([&] { return seen == 2; }));
      EXPECT_EQ(responses.heard(), "d");
    });
  }
}

TEST_P(PacketWatchTest, WithoutThePortOfThePeersItSaysWhatIsMissing) {
  testing::in_network<testing::StruckNetwork>(2, [](testing::StruckNetwork& world) {
    const std::unique_ptr<nemesis::PacketWatch> watch = watch_packets_here(world.links);
    const nemesis::AwaitedPacket append{EventKind::append, 3, {{"n2", {"n1"}}}};
    EXPECT_THAT([&] { watch->watch(1, append, {}); },
                ::testing::ThrowsMessage<std::runtime_error>(
                    "cannot monitor packets: the peer port is unknown; set peer-port in the target file"));
  });
}

}  // namespace
}  // namespace ordeal::harness
