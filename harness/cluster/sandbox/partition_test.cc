// The link injector of nemesis/inject in a real sandbox. Tested here, because nemesis must not depend on the harness.

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <stdlib.h>

#include <chrono>
#include <cstdio>
#include <functional>
#include <stdexcept>
#include <thread>

#include "harness/cluster/sandbox/testing/each_firewall.h"
#include "harness/cluster/sandbox/testing/struck_network.h"
#include "nemesis/inject/network/firewall.h"
#include "nemesis/inject/network/iptables.h"

namespace ordeal::harness {
namespace {

using nemesis::Evidence;
using nemesis::Grudge;
using nemesis::Partition;
using std::chrono::milliseconds;
using ::testing::HasSubstr;

struct World : testing::StruckNetwork {
  using StruckNetwork::StruckNetwork;

  // Sends one packet from each node to each other one, and returns "n1<n2" for each that arrived. Between namespaces of
  // one machine a packet arrives or is dropped while it is sent, once the neighbours know each other (warm_up()).
  std::string heard() {
    std::string links_that_work;
    for (std::size_t to = 0; to < sockets.size(); ++to)
      for (std::size_t from = 0; from < sockets.size(); ++from) {
        if (from == to) continue;
        testing::send_udp(sockets[from], network.nodes()[to], ++packets);
        if (testing::receives(sockets[to], packets, milliseconds(100)))
          links_that_work +=
              (links_that_work.empty() ? "" : " ") + network.nodes()[to].name + "<" + network.nodes()[from].name;
      }
    return links_that_work;
  }
  void warm_up(const std::string& all) {
    if (!testing::eventually([&] { return heard() == all; })) throw std::runtime_error("the network does not work");
  }
  Evidence cut(std::uint64_t id, Grudge grudge) {
    return injector->inject(id, Partition{}, {.nodes = {}, .grudge = std::move(grudge)});
  }

  int packets = 0;
};

void in_world(int nodes, const std::function<void(World&)>& body) {
  testing::in_network<World>(nodes, body);
}

constexpr const char* all_of_three = "n1<n2 n1<n3 n2<n1 n2<n3 n3<n1 n3<n2";

using LinkInjector = testing::WithEachFirewall<testing::why_no_partition>;
INSTANTIATE_TEST_SUITE_P(Firewall, LinkInjector, testing::each_firewall());

TEST_P(LinkInjector, APartitionDropsExactlyTheGrudgeAndHeals) {
  struct Case {
    const char* name;
    Grudge grudge;
    std::string heard;
    std::int64_t dropped;
  };
  const Case cases[] = {
      {"isolate n1", {{"n1", {"n2", "n3"}}, {"n2", {"n1"}}, {"n3", {"n1"}}}, "n2<n3 n3<n2", 4},
      {"n1 hears nobody but is heard", {{"n1", {"n2", "n3"}}}, "n2<n1 n2<n3 n3<n1 n3<n2", 2},
      {"n1 is heard by nobody but hears", {{"n2", {"n1"}}, {"n3", {"n1"}}}, "n1<n2 n1<n3 n2<n3 n3<n2", 2},
      {"one link", {{"n3", {"n2"}}, {"n1", {}}}, "n1<n2 n1<n3 n2<n1 n2<n3 n3<n1", 1},
  };
  in_world(3, [&](World& world) {
    world.warm_up(all_of_three);
    std::uint64_t id = 0;
    for (const Case& c : cases) {
      SCOPED_TRACE(c.name);
      EXPECT_FALSE(world.cut(++id, c.grudge).effect);  // nothing was sent yet
      EXPECT_EQ(world.heard(), c.heard);
      const Evidence evidence = world.injector->heal(id);
      EXPECT_TRUE(evidence.effect);
      EXPECT_EQ(testing::count_of(evidence, "dropped_packets"), c.dropped);
      EXPECT_EQ(testing::count_of(evidence, "links_cut"), c.dropped);
      EXPECT_EQ(testing::count_of(evidence, "links_that_dropped"), c.dropped);
      EXPECT_EQ(world.heard(), all_of_three);
    }
  });
}

TEST_P(LinkInjector, OverlappingPartitionsAreAUnionWithEvidenceOfEach) {
  in_world(3, [&](World& world) {
    world.warm_up(all_of_three);
    world.cut(1, {{"n1", {"n2"}}});
    EXPECT_EQ(world.heard(), "n1<n3 n2<n1 n2<n3 n3<n1 n3<n2");
    world.cut(2, {{"n1", {"n2", "n3"}}});
    EXPECT_EQ(world.heard(), "n2<n1 n2<n3 n3<n1 n3<n2");
    EXPECT_EQ(testing::count_of(world.injector->heal(1), "dropped_packets"), 2);
    EXPECT_EQ(world.heard(), "n2<n1 n2<n3 n3<n1 n3<n2");
    const Evidence second = world.injector->heal(2);
    EXPECT_EQ(testing::count_of(second, "dropped_packets"), 4);
    EXPECT_EQ(world.heard(), all_of_three);
  });
}

TEST_P(LinkInjector, APartitionThatMetNoPacketHadNoEffect) {
  in_world(3, [&](World& world) {
    world.cut(1, {{"n1", {"n2"}}});
    const Evidence evidence = world.injector->heal(1);
    EXPECT_FALSE(evidence.effect);
    EXPECT_EQ(evidence.note, "no packets were sent over the cut links");
    EXPECT_FALSE(world.cut(2, {}).effect);
    EXPECT_EQ(world.injector->heal(2).note, "no link was selected");
  });
}

TEST_P(LinkInjector, TheNoteNamesLinksThatDroppedNothing) {
  in_world(3, [&](World& world) {
    world.warm_up(all_of_three);
    world.cut(1, {{"n1", {"n2", "n3"}}});
    testing::send_udp(world.sockets[1], world.network.nodes()[0]);
    EXPECT_EQ(world.injector->heal(1).note, "cut links without traffic: n3>n1");
  });
}

TEST_P(LinkInjector, TcpStopsAcrossAPartitionAndOnlyThere) {
  in_world(3, [&](World& world) {
    for (const SandboxNode& node : world.network.nodes()) testing::listener_in(node);
    const auto& nodes = world.network.nodes();
    EXPECT_TRUE(testing::connects(nodes[0], nodes[1].address, milliseconds(5000)));
    world.cut(1, {{"n1", {"n2"}}, {"n2", {"n1"}}});
    EXPECT_FALSE(testing::connects(nodes[0], nodes[1].address, milliseconds(200)));
    EXPECT_TRUE(testing::connects(nodes[0], nodes[2].address, milliseconds(5000)));
    EXPECT_TRUE(testing::connects(nodes[2], nodes[1].address, milliseconds(5000)));
    EXPECT_TRUE(world.injector->heal(1).effect);
    EXPECT_TRUE(testing::connects(nodes[0], nodes[1].address, milliseconds(5000)));
  });
}

TEST_P(LinkInjector, WorksFromAnyThreadAndLeavesItInItsNamespace) {
  in_world(2, [&](World& world) {
    world.warm_up("n1<n2 n2<n1");
    std::thread([&] {
      const auto own = [] { return std::filesystem::read_symlink("/proc/thread-self/ns/net"); };
      const auto before = own();
      world.cut(1, {{"n1", {"n2"}}});
      EXPECT_EQ(own(), before);
    }).join();
    EXPECT_EQ(world.heard(), "n2<n1");
    std::thread([&] { EXPECT_TRUE(world.injector->heal(1).effect); }).join();
    EXPECT_EQ(world.heard(), "n1<n2 n2<n1");
  });
}

TEST_P(LinkInjector, AFailureInOneNodeLeavesNoRuleInTheOthers) {
  in_world(2, [&](World& world) {
    world.warm_up("n1<n2 n2<n1");
    EXPECT_THAT([&] { world.cut(5, {{"n1", {"n2"}}, {"n2", {"n1", "nonsense"}}}); },
                ::testing::ThrowsMessage<std::runtime_error>(HasSubstr("cannot inject partition #5: n2: ")));
    EXPECT_EQ(world.heard(), "n1<n2 n2<n1");
    world.cut(5, {{"n1", {"n2"}}});  // the number 5 is free again
    EXPECT_EQ(world.heard(), "n2<n1");
  });
}

TEST_P(LinkInjector, APartitionOfTheirPortLeavesOtherPortsOpen) {
  in_world(2, [](World& world) {
    const auto& nodes = world.network.nodes();
    testing::listener_in(nodes[1]);
    world.warm_up("n1<n2 n2<n1");
    const Partition peers{nemesis::PartitionKind::halves, nemesis::Scope::peers};
    EXPECT_THROW(world.injector->inject(1, peers, {.grudge = {{"n2", {"n1"}}}}), std::runtime_error);
    world.links.port = 7000;
    world.injector->inject(2, peers, {.grudge = {{"n2", {"n1"}}}});
    EXPECT_FALSE(testing::connects(nodes[0], nodes[1].address, milliseconds(200)));
    EXPECT_EQ(world.heard(), "n1<n2 n2<n1");
    EXPECT_TRUE(world.injector->heal(2).effect);
    EXPECT_TRUE(testing::connects(nodes[0], nodes[1].address, milliseconds(5000)));
  });
}

TEST_P(LinkInjector, APartitionOfClientsCutsTheHarnessOffFromANode) {
  in_world(2, [](World& world) {
    const auto& nodes = world.network.nodes();
    testing::listener_in(nodes[1]);
    const SandboxNode harness{.name = "clients",
                              .address = Network::harness_address(),
                              .network_namespace = world.links.network_namespace("clients")};
    for (const Grudge& one_way : {Grudge{{"n2", {"clients"}}}, Grudge{{"clients", {"n2"}}}}) {
      EXPECT_TRUE(testing::connects(harness, nodes[1].address, milliseconds(5000)));
      world.injector->inject(1, Partition{}, {.grudge = one_way});
      EXPECT_FALSE(testing::connects(harness, nodes[1].address, milliseconds(200)));
      EXPECT_TRUE(testing::connects(nodes[0], nodes[1].address, milliseconds(5000)));
      EXPECT_TRUE(world.injector->heal(1).effect);
    }
  });
}

TEST_P(LinkInjector, TheChosenFirewallCountsAndRemovesExactlyTheRulesOfOneFault) {
  in_world(2, [](World& world) {
    world.warm_up("n1<n2 n2<n1");
    const int n1 = world.network.nodes()[0].network_namespace;
    nemesis::RuleSet one{.fault = 1}, twelve{.fault = 12, .matches = {{"10.77.0.2"}}};
    // More rules than one netlink response holds.
    for (int host = 2; host <= 120; ++host) one.matches.push_back({"10.77.0." + std::to_string(host)});
    const auto firewall = nemesis::sandbox_firewall(n1);
    EXPECT_EQ(firewall->name(), GetParam());
    firewall->add(one);
    firewall->add(twelve);
    EXPECT_EQ(world.heard(), "n2<n1");
    EXPECT_EQ(firewall->dropped(one).at("10.77.0.2"), 1);
    firewall->remove(one);
    EXPECT_THROW(firewall->remove(one), std::runtime_error);
    EXPECT_EQ(world.heard(), "n2<n1");
    EXPECT_EQ(firewall->dropped(twelve).at("10.77.0.2"), 2);
    firewall->remove(twelve);
    EXPECT_EQ(world.heard(), "n1<n2 n2<n1");
  });
}

TEST(Iptables, RejectedRulesNameTheProgramAndAHint) {
  ORDEAL_SKIP_UNLESS_POSSIBLE(testing::why_no_partition());
  in_world(1, [](World&) {
    setenv("PATH", "", 1);  // iptables is found although an ordinary user's PATH lacks /usr/sbin
    EXPECT_THAT([] { nemesis::iptables_restore("*filter\n-A NOWHERE -j DROP\nCOMMIT\n"); },
                ::testing::ThrowsMessage<std::runtime_error>(
                    AllOf(HasSubstr("sbin/iptables-restore: "), HasSubstr("sudo modprobe"))));
  });
}

TEST_P(LinkInjector, SplitsAndHealsFiveNodesRepeatedly) {
  in_world(5, [&](World& world) {
    const std::string all_of_five =
        "n1<n2 n1<n3 n1<n4 n1<n5 n2<n1 n2<n3 n2<n4 n2<n5 n3<n1 n3<n2 n3<n4 n3<n5 n4<n1 n4<n2 n4<n3 n4<n5 "
        "n5<n1 n5<n2 n5<n3 n5<n4";
    world.warm_up(all_of_five);
    Grudge halves;
    for (const char* left : {"n1", "n2"})
      for (const char* right : {"n3", "n4", "n5"}) halves[left].insert(right), halves[right].insert(left);
    for (std::uint64_t id = 1; id <= 2; ++id) {
      world.cut(id, halves);
      EXPECT_EQ(world.heard(), "n1<n2 n2<n1 n3<n4 n3<n5 n4<n3 n4<n5 n5<n3 n5<n4");
      world.injector->heal(id);
      EXPECT_EQ(world.heard(), all_of_five);
    }
  });
}

}  // namespace
}  // namespace ordeal::harness
