// The packet injector of nemesis/inject on the real network of a sandbox. The test is here because nemesis must not
// depend on the harness.

#include <fcntl.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cerrno>
#include <chrono>
#include <functional>
#include <string>
#include <thread>

#include "harness/cluster/sandbox/testing/each_firewall.h"
#include "harness/cluster/sandbox/testing/struck_network.h"

namespace ordeal::harness {
namespace {

using nemesis::Evidence;
using nemesis::Grudge;
using nemesis::PacketKind;
using nemesis::Packets;
using nemesis::Scope;
using std::chrono::milliseconds;
using std::chrono::steady_clock;

struct World : testing::StruckNetwork {
  using StruckNetwork::StruckNetwork;

  // Sends `count` datagrams, numbered from `first`, from n1 to n2.
  void send(int count, int first = 0) {
    for (int i = 0; i < count; ++i) testing::send_udp(sockets[0], network.nodes()[1], first + i);
  }
  // The numbers that n2 has received, after nothing more has come for `silence`.
  std::vector<int> heard(milliseconds silence = milliseconds(300)) {
    std::vector<int> numbers;
    for (int number = 0; testing::receive_udp(sockets[1], number, silence);) numbers.push_back(number);
    return numbers;
  }
  void warm_up() {
    if (!testing::eventually([&] { return send(1), !heard(milliseconds(100)).empty(); }))
      throw std::runtime_error("the network does not work");
  }
  Evidence strike(std::uint64_t id, const Packets& fault, Grudge where = {{"n2", {"n1"}}}) {
    return injector->inject(id, fault, {.links = std::move(where)});
  }
};

void in_world(int nodes, const std::function<void(World&)>& body) {
  testing::in_network<World>(nodes, [&](World& world) {
    world.warm_up();
    body(world);
  });
}

Packets fault_of(PacketKind kind, int percent = 20) {
  Packets fault{.kind = kind};
  fault.settings.percent = percent;
  return fault;
}

using PacketInjector = testing::WithEachFirewall<testing::why_no_queue>;
INSTANTIATE_TEST_SUITE_P(Firewall, PacketInjector, testing::each_firewall());

TEST_P(PacketInjector, DelayedPacketsComeAllAndLate) {
  in_world(2, [](World& world) {
    EXPECT_FALSE(world.strike(1, fault_of(PacketKind::delay)).effect);  // nothing was sent yet
    const auto sent = steady_clock::now();
    world.send(1);
    EXPECT_EQ(world.heard(milliseconds(2000)).size(), 1U);
    world.send(50);
    EXPECT_EQ(world.heard().size(), 50U);
    EXPECT_GE(steady_clock::now() - sent, milliseconds(20));
    const Evidence evidence = world.injector->heal(1);
    EXPECT_TRUE(evidence.effect) << evidence.note;
    EXPECT_EQ(testing::count_of(evidence, "delayed"), 51);
    EXPECT_GT(testing::count_of(evidence, "mean_delay_us"), 30'000);
    EXPECT_EQ(evidence.note, "n1>n2 51 of 51");
  });
}

TEST_P(PacketInjector, WhatIsLostNeverComesAndIsCounted) {
  in_world(2, [](World& world) {
    world.strike(1, fault_of(PacketKind::loss, 50));
    world.send(200);
    const auto heard = static_cast<std::int64_t>(world.heard().size());
    const Evidence evidence = world.injector->heal(1);
    EXPECT_TRUE(evidence.effect);
    EXPECT_EQ(testing::count_of(evidence, "packets"), 200);
    EXPECT_EQ(testing::count_of(evidence, "lost"), 200 - heard);
    world.send(20);
    EXPECT_EQ(world.heard().size(), 20U);  // the fault is healed
  });
}

TEST_P(PacketInjector, DuplicatesComeTwice) {
  in_world(2, [](World& world) {
    world.strike(1, fault_of(PacketKind::duplicate, 100));
    world.send(3, 10);
    EXPECT_THAT(world.heard(), ::testing::UnorderedElementsAre(10, 10, 11, 11, 12, 12));
    const Evidence evidence = world.injector->heal(1);
    EXPECT_EQ(testing::count_of(evidence, "duplicated"), 3);
    EXPECT_EQ(testing::count_of(evidence, "packets"), 3);  // the copy of a packet is not queued again
  });
}

TEST_P(PacketInjector, ReorderedPacketsOvertakeOthers) {
  in_world(2, [](World& world) {
    world.strike(1, fault_of(PacketKind::reorder, 50));
    world.send(200);
    const std::vector<int> heard = world.heard();
    EXPECT_EQ(heard.size(), 200U);
    EXPECT_FALSE(std::is_sorted(heard.begin(), heard.end()));
    EXPECT_GT(testing::count_of(world.injector->heal(1), "overtaken"), 0);
  });
}

TEST_P(PacketInjector, ACorruptedPacketReachesTheProgramOnlyWithAMendedChecksum) {
  in_world(2, [](World& world) {
    world.strike(1, fault_of(PacketKind::corrupt, 100));
    world.send(5, 1000);
    EXPECT_THAT(world.heard(), ::testing::IsEmpty());
    EXPECT_EQ(testing::count_of(world.injector->heal(1), "corrupted"), 5);
    world.strike(2, fault_of(PacketKind::corrupt_payload, 100));
    world.send(5, 1000);
    const std::vector<int> heard = world.heard();
    ASSERT_EQ(heard.size(), 5U);
    int sent = 1000;
    for (const int got : heard) EXPECT_EQ(__builtin_popcount(static_cast<unsigned>(got ^ sent++)), 1);
    EXPECT_EQ(testing::count_of(world.injector->heal(2), "corrupted"), 5);
  });
}

TEST_P(PacketInjector, ANarrowLinkTakesItsTime) {
  in_world(2, [](World& world) {
    Packets fault = fault_of(PacketKind::rate);
    fault.settings.kbit = 64;  // that is 8000 bytes a second; a datagram has 32 bytes with its headers
    world.strike(1, fault);
    const auto sent = steady_clock::now();
    world.send(50);
    EXPECT_EQ(world.heard().size(), 50U);
    EXPECT_GE(steady_clock::now() - sent, milliseconds(200));
    EXPECT_EQ(testing::count_of(world.injector->heal(1), "delayed"), 50);
  });
}

TEST_P(PacketInjector, FaultsOfTheSameLinkAddUpAndHealOneByOne) {
  in_world(2, [](World& world) {
    world.strike(1, fault_of(PacketKind::duplicate, 100));
    world.strike(2, fault_of(PacketKind::delay));
    world.send(2);
    EXPECT_EQ(world.heard().size(), 4U);
    EXPECT_EQ(testing::count_of(world.injector->heal(1), "duplicated"), 2);
    world.send(2);
    EXPECT_EQ(world.heard().size(), 2U);
    EXPECT_EQ(testing::count_of(world.injector->heal(2), "delayed"), 4);
  });
}

TEST_P(PacketInjector, APartitionDropsWhatComesOutOfTheQueue) {
  in_world(2, [](World& world) {
    const auto partitions = nemesis::make_injector(world.links);
    world.strike(1, fault_of(PacketKind::delay));
    partitions->inject(2, nemesis::Partition{}, {.grudge = {{"n2", {"n1"}}}});
    world.send(4);
    EXPECT_TRUE(world.heard().empty());
    EXPECT_EQ(testing::count_of(partitions->heal(2), "dropped_packets"), 4);
    EXPECT_EQ(testing::count_of(world.injector->heal(1), "delayed"), 4);
  });
}

TEST_P(PacketInjector, StrikesOnlyTheLinkThatWasMeantAndSaysWhenNothingCame) {
  in_world(2, [](World& world) {
    world.strike(1, fault_of(PacketKind::loss, 100), {{"n1", {"n2", "clients"}}, {"clients", {"n1"}}});
    world.send(5);
    EXPECT_EQ(world.heard().size(), 5U);
    const Evidence evidence = world.injector->heal(1);
    EXPECT_FALSE(evidence.effect);
    EXPECT_EQ(testing::count_of(evidence, "links"), 3);
    EXPECT_EQ(evidence.note, "no packets were sent over the selected links");
  });
}

TEST_P(PacketInjector, WhatIsHeldWhenItHealsStillComes) {
  in_world(2, [](World& world) {
    Packets fault = fault_of(PacketKind::delay);
    fault.settings.delay = std::chrono::seconds(2);
    world.strike(1, fault);
    world.send(3);
    world.injector->heal(1);
    EXPECT_EQ(world.heard(milliseconds(3000)).size(), 3U);
    world.strike(2, fault);
    world.send(3);
    world.injector.reset();  // the rule is still there, but nobody reads its queue
    world.send(3, 100);
    EXPECT_THAT(world.heard(), ::testing::UnorderedElementsAre(0, 1, 2, 100, 101, 102));
  });
}

TEST_P(PacketInjector, TcpSurvivesEveryKindAtOnce) {
  in_world(2, [](World& world) {
    const auto& nodes = world.network.nodes();
    testing::listener_in(nodes[1]);
    std::uint64_t id = 0;
    for (const PacketKind kind : {PacketKind::delay, PacketKind::loss, PacketKind::duplicate, PacketKind::reorder,
                                  PacketKind::corrupt, PacketKind::rate}) {
      world.strike(++id, fault_of(kind), {{"n1", {"n2"}}, {"n2", {"n1"}}});
    }
    EXPECT_TRUE(testing::eventually([&] { return testing::connects(nodes[0], nodes[1].address, milliseconds(5000)); }));
    while (id > 0) world.injector->heal(id--);
  });
}

// Both ends of a TCP connection from n1 to n2.
struct Connection {
  Connection(World& world, int listener) {
    dialled = testing::dial(world.network.nodes()[0], world.network.nodes()[1].address);
    accepted = accept4(listener, nullptr, nullptr, SOCK_CLOEXEC);
  }
  ~Connection() { close(dialled), close(accepted); }
  Connection(const Connection&) = delete;
  Connection& operator=(const Connection&) = delete;
  int dialled = -1, accepted = -1;
};

bool was_reset(int socket) {
  char byte = 0;
  return recv(socket, &byte, 1, MSG_DONTWAIT) < 0 && errno == ECONNRESET;
}

TEST_P(PacketInjector, AResetEndsAConnectionAtBothEndsAndTheNextOneLives) {
  in_world(2, [](World& world) {
    const int listener = testing::listener_in(world.network.nodes()[1]);
    const Connection old(world, listener);
    Packets fault = fault_of(PacketKind::reset);
    fault.settings.period = std::chrono::minutes(1);
    world.strike(1, fault);
    ASSERT_EQ(send(old.dialled, "x", 1, MSG_NOSIGNAL), 1);
    EXPECT_TRUE(testing::eventually([&] { return was_reset(old.accepted); }));
    EXPECT_TRUE(testing::eventually([&] { return was_reset(old.dialled); }));
    const Connection next(world, listener);
    char byte = 0;
    ASSERT_EQ(send(next.dialled, "y", 1, MSG_NOSIGNAL), 1);
    EXPECT_EQ(recv(next.accepted, &byte, 1, 0), 1);
    const Evidence evidence = world.injector->heal(1);
    EXPECT_TRUE(evidence.effect) << evidence.note;
    EXPECT_EQ(testing::count_of(evidence, "resets"), 1);
  });
}

TEST_P(PacketInjector, WhatComesLateIsOvertakenByTheNextConnection) {
  in_world(2, [](World& world) {
    const int listener = testing::listener_in(world.network.nodes()[1]);
    const Connection old(world, listener);
    Packets fault = fault_of(PacketKind::late);
    fault.settings.period = std::chrono::seconds(3);
    world.strike(1, fault);
    ASSERT_EQ(send(old.dialled, "old", 3, MSG_NOSIGNAL), 3);
    EXPECT_TRUE(testing::eventually([&] {  // the sender gets an error, and only the sender
      std::this_thread::sleep_for(milliseconds(20));
      return send(old.dialled, ".", 1, MSG_NOSIGNAL) < 0;
    }));
    const Connection next(world, listener);
    std::string got(3, ' ');
    ASSERT_EQ(send(next.dialled, "new", 3, MSG_NOSIGNAL), 3);
    EXPECT_EQ(recv(next.accepted, got.data(), 3, MSG_WAITALL), 3);
    EXPECT_EQ(got, "new");
    EXPECT_LT(recv(old.accepted, got.data(), 3, MSG_DONTWAIT), 0);
    EXPECT_EQ(errno, EAGAIN);
    EXPECT_EQ(recv(old.accepted, got.data(), 3, MSG_WAITALL), 3);
    EXPECT_EQ(got, "old");
    const Evidence evidence = world.injector->heal(1);
    EXPECT_TRUE(evidence.effect) << evidence.note;
    EXPECT_GT(testing::count_of(evidence, "overtaken"), 0);
    EXPECT_GT(testing::count_of(evidence, "resets"), 0);
  });
}

TEST_P(PacketInjector, WithoutThePortOfThePeersThatScopeIsRefused) {
  in_world(2, [](World& world) {
    Packets fault = fault_of(PacketKind::loss, 100);
    fault.scope = Scope::peers;
    EXPECT_THAT([&] { world.strike(1, fault); },
                ::testing::ThrowsMessage<std::runtime_error>(::testing::HasSubstr("peer-port")));
    const auto& nodes = world.network.nodes();
    testing::listener_in(nodes[1]);
    world.links.port = 7000;
    world.strike(1, fault);
    EXPECT_FALSE(testing::connects(nodes[0], nodes[1].address, milliseconds(200)));
    world.injector->heal(1);
    world.links.port = 7001;
    world.strike(2, fault);
    EXPECT_TRUE(testing::connects(nodes[0], nodes[1].address, milliseconds(5000)));
  });
}

}  // namespace
}  // namespace ordeal::harness
