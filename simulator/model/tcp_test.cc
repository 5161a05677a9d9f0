#include "simulator/model/tcp.h"

#include <gtest/gtest.h>

#include <cerrno>

namespace ordeal::simulator {
namespace {

using namespace std::chrono_literals;

struct TwoHosts {
  static constexpr Ip near = 1, far = 2;

  explicit TwoHosts(std::uint64_t first_seed = 0) : seed(first_seed) {
    tcp.listen(far, {0, 80}, [this](std::shared_ptr<Connection> accepted) {
      EXPECT_EQ(server, nullptr);
      server = std::move(accepted);
    });
  }
  void pass(Time duration) {
    const Time end = agenda.now() + duration;
    while (agenda.run_next(end)) continue;
    agenda.advance_to(end);
  }
  std::shared_ptr<Connection> dial(std::uint16_t port = 80) {
    auto client = tcp.connect({near, tcp.unused_port(near)}, {far, port}, far);
    pass(50ms);
    return client;
  }
  void cut_to(Ip host) { network.interface(host).rules = {{Network::drop, 1}}; }
  void heal(Ip host) { network.interface(host).rules.clear(); }

  std::uint64_t seed;
  Agenda agenda;
  Network network{agenda, RandomStream(&seed), [this](const Segment& segment) { tcp.deliver(segment); }};
  Tcp tcp{agenda, network};
  std::shared_ptr<Connection> server;
};

std::string drain(Connection& connection) {
  std::string bytes;
  for (; !connection.readable().empty(); connection.consume(connection.readable().size()))
    bytes += connection.readable();
  return bytes;
}

TEST(SimulatedTcp, RefusesAConnectionOnlyIfTheHostIsReachable) {
  TwoHosts hosts;
  EXPECT_EQ(hosts.dial(81)->error(), ECONNREFUSED);
  hosts.cut_to(hosts.far);
  const auto client = hosts.dial(81);
  EXPECT_EQ(client->state(), Connection::State::connecting);
  hosts.heal(hosts.far);
  hosts.pass(1s);
  EXPECT_EQ(client->error(), ECONNREFUSED);
}

TEST(SimulatedTcp, StallsWhileAcknowledgmentsAreLost) {
  TwoHosts hosts;
  const auto client = hosts.dial();
  hosts.cut_to(hosts.near);
  for (const auto& [sent, received] : {std::pair("x", "x"), {"y", ""}}) {
    client->write(sent);
    hosts.pass(50ms);
    EXPECT_EQ(drain(*hosts.server), received);
    hosts.pass(1min);
  }
  hosts.heal(hosts.near);
  hosts.pass(1700ms);
  EXPECT_EQ(drain(*hosts.server), "y");
}

TEST(SimulatedTcp, RepairsABurstOfLossesInOneRound) {
  TwoHosts hosts;
  const auto client = hosts.dial();
  hosts.cut_to(hosts.far);
  for (int segment = 0; segment < 250; ++segment) client->write("x");
  hosts.pass(50ms);
  hosts.heal(hosts.far);
  client->write("y");
  hosts.pass(50ms);
  EXPECT_EQ(drain(*hosts.server).size(), 251U);
}

TEST(SimulatedTcp, HoldsBackASenderUntilTheReceiverReads) {
  TwoHosts hosts;
  const auto client = hosts.dial();
  client->write(std::string(1 << 20, 'x'));
  hosts.pass(1min);
  EXPECT_FALSE(client->has_room());
  EXPECT_EQ(drain(*hosts.server).size(), 1U << 20);
  hosts.pass(50ms);
  EXPECT_TRUE(client->has_room());
}

TEST(SimulatedTcp, NoticesAPeerWhoseResetWasLost) {
  for (const char* unread : {"", "x"}) {
    TwoHosts hosts;
    const auto client = hosts.dial();
    client->write(unread);
    hosts.pass(50ms);
    hosts.cut_to(hosts.near);
    hosts.server->abort();
    hosts.pass(1s);
    hosts.heal(hosts.near);
    hosts.pass(15s);
    EXPECT_EQ(client->error(), ECONNRESET);
  }
}

// The reference is a string to which every write is appended.
TEST(SimulatedTcp, DeliversEveryByteOnceAndInOrderWhateverHappensToSegments) {
  for (std::uint64_t seed = 0; seed < 200; ++seed) {
    SCOPED_TRACE(seed);
    TwoHosts hosts(seed);
    RandomStream random(&seed, 7);
    for (const Ip host : {hosts.near, hosts.far}) {
      hosts.network.interface(host).rules = {{Network::impair, 1}};
      hosts.network.interface(host).queues[Network::impair] = [&](const Segment& segment) {
        for (std::uint64_t copies = random.next() % 3; copies > 0; --copies) {
          hosts.agenda.at(hosts.agenda.now() + random.duration({0ms, 20ms, 3s, 10}),
                          [&hosts, segment] { hosts.network.resume(segment, Network::impair); });
        }
        return true;
      };
    }
    const auto client = hosts.dial();
    hosts.pass(1min);
    ASSERT_NE(hosts.server, nullptr);
    const std::array ends{client, hosts.server};
    std::array<std::string, 2> sent, received;
    for (std::size_t round = 0; round < 4000; ++round, hosts.pass(30ms)) {
      const std::size_t side = random.next() % 2;
      received[1 - side] += drain(*ends[side]);
      if (round > 60) ends[side]->shut_down();
      if (!ends[side]->has_room()) continue;
      const std::string bytes = random.bytes(random.one_in(20) ? 70'000 : 10);
      ends[side]->write(bytes);
      sent[side] += bytes;
    }
    EXPECT_TRUE(received == sent);
    for (const auto& end : ends)
      EXPECT_TRUE(end->at_end() && end->state() == Connection::State::closed && end->error() == 0);
  }
}

}  // namespace
}  // namespace ordeal::simulator
