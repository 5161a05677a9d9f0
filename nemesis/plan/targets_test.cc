#include "nemesis/plan/targets.h"

#include <fmt/format.h>
#include <gmock/gmock.h>

#include <set>

#include "nemesis/plan/testing/small_cluster.h"

namespace ordeal::nemesis {
namespace {

using testing::IsEmpty;
using testing::SizeIs;

TEST(Resolve, StrikesAsManyNodesAsJepsenWould) {
  struct Case {
    NodeChoice target;
    std::vector<std::pair<int, std::size_t>> struck;  // number of nodes, and how many of them are struck
  };
  const std::vector<Case> cases{
      {NodeChoice::one, {{1, 1}, {2, 1}, {3, 1}, {4, 1}, {5, 1}, {7, 1}}},
      {NodeChoice::minority, {{1, 0}, {2, 1}, {3, 1}, {4, 2}, {5, 2}, {7, 3}}},
      {NodeChoice::majority, {{1, 1}, {2, 2}, {3, 2}, {4, 3}, {5, 3}, {7, 4}}},
      {NodeChoice::minority_third, {{1, 0}, {2, 0}, {3, 0}, {4, 1}, {5, 1}, {7, 2}}},
      {NodeChoice::leader, {{1, 1}, {2, 1}, {3, 1}, {4, 1}, {5, 1}, {7, 1}}},
      {NodeChoice::followers, {{1, 0}, {2, 1}, {3, 2}, {4, 3}, {5, 4}, {7, 6}}},
      {NodeChoice::all, {{1, 1}, {2, 2}, {3, 3}, {4, 4}, {5, 5}, {7, 7}}},
  };
  for (const Case& c : cases) {
    for (const auto& [nodes, struck] : c.struck) {
      for (std::uint64_t draw = 0; draw < draws; ++draw) {
        SCOPED_TRACE(fmt::format("{} of {} nodes, draw {}", name_of(c.target), nodes, draw));
        EXPECT_THAT(resolve(Selector{c.target}, cluster(nodes), draw), SizeIs(struck));
      }
    }
  }
}

TEST(Resolve, TheLeaderIsTheLeaderAndFollowersAreTheOthers) {
  EXPECT_EQ(resolve(Selector{NodeChoice::leader}, cluster(3, "n2"), 5), (Nodes{"n2"}));
  EXPECT_EQ(resolve(Selector{NodeChoice::followers}, cluster(3, "n2"), 5), (Nodes{"n1", "n3"}));
}

TEST(Resolve, StrikesNobodyWhenNoLeaderIsKnown) {
  for (const std::optional<Node>& leader : {std::optional<Node>(), std::optional<Node>("n9")}) {
    EXPECT_THAT(resolve(Selector{NodeChoice::leader}, cluster(5, leader), 1), IsEmpty());
    EXPECT_THAT(resolve(Selector{NodeChoice::followers}, cluster(5, leader), 1), IsEmpty());
    EXPECT_THAT(grudge_of(PartitionKind::isolate_leader, cluster(5, leader), 1), IsEmpty());
  }
}

TEST(Resolve, NamedNodesAreThoseThatExist) {
  EXPECT_EQ(resolve({.target = NodeChoice::named, .named = {"n1", "n3", "n9"}}, cluster(3), 1), (Nodes{"n1", "n3"}));
}

TEST(Resolve, EveryNodeHasItsTurn) {
  for (const NodeChoice target :
       {NodeChoice::one, NodeChoice::minority, NodeChoice::majority, NodeChoice::minority_third}) {
    Nodes struck;
    for (std::uint64_t draw = 0; draw < draws; ++draw) struck.merge(resolve(Selector{target}, cluster(5), draw));
    EXPECT_THAT(struck, SizeIs(5)) << name_of(target);
  }
}

TEST(Resolve, TheSameDrawAimsAtTheSame) {
  for (std::uint64_t draw = 0; draw < draws; ++draw) {
    for (const auto& target : words(NodeChoice{})) {
      EXPECT_EQ(resolve(Selector{target.value}, cluster(5), draw), resolve(Selector{target.value}, cluster(5), draw));
    }
    for (const auto& kind : words(PartitionKind{})) {
      EXPECT_EQ(grudge_of(kind.value, cluster(5), draw), grudge_of(kind.value, cluster(5), draw));
    }
  }
}

TEST(LinksOf, StrikesTheDirectedLinksThatItsNameSays) {
  struct Case {
    LinkChoice choice;
    Scope scope;
    std::size_t links;
  };
  const std::vector<Case> cases{
      {LinkChoice::all, Scope::nodes, 20},      {LinkChoice::all, Scope::all, 30},
      {LinkChoice::all, Scope::clients, 10},    {LinkChoice::all, Scope::peers, 20},
      {LinkChoice::one_link, Scope::nodes, 1},  {LinkChoice::one_link, Scope::clients, 1},
      {LinkChoice::one_node, Scope::nodes, 8},  {LinkChoice::one_node, Scope::all, 10},
      {LinkChoice::leader, Scope::nodes, 8},    {LinkChoice::leader, Scope::clients, 2},
      {LinkChoice::from_leader, Scope::all, 5}, {LinkChoice::to_leader, Scope::nodes, 4},
  };
  const Node clients(clients_name);
  for (const Case& c : cases) {
    SCOPED_TRACE(fmt::format("{} {}", name_of(c.choice), name_of(c.scope)));
    for (std::uint64_t draw = 0; draw < draws; ++draw) {
      const Grudge links = links_of({PacketKind::loss, c.choice, c.scope, {}}, cluster(5, "n3"), draw);
      ASSERT_EQ(count_links(links), c.links);
      for (const auto& [to, senders] : links) {
        ASSERT_FALSE(senders.contains(to));
        const bool of_clients = to == clients || senders.contains(clients);
        ASSERT_TRUE(!of_clients || c.scope == Scope::all || c.scope == Scope::clients);
        ASSERT_TRUE(c.choice != LinkChoice::from_leader || senders == Nodes{"n3"});
        ASSERT_TRUE(c.choice != LinkChoice::to_leader || to == "n3");
      }
    }
  }
}

TEST(LinksOf, DrawsOtherLinksEachTimeAndNeverNone) {
  std::set<Grudge> drawn;
  for (std::uint64_t draw = 0; draw < draws; ++draw) {
    drawn.insert(links_of({PacketKind::loss, LinkChoice::random, Scope::nodes, {}}, cluster(3), draw));
  }
  EXPECT_GT(drawn.size(), 40U);  // of 64 graphs
  EXPECT_FALSE(drawn.contains(Grudge{}));
}

TEST(LinksOf, StrikesNothingWithoutALeaderOrALink) {
  EXPECT_THAT(links_of({PacketKind::loss, LinkChoice::leader, Scope::all, {}}, cluster(3, std::nullopt), 1), IsEmpty());
  EXPECT_THAT(links_of({PacketKind::loss, LinkChoice::all, Scope::nodes, {}}, cluster(1), 1), IsEmpty());
  EXPECT_EQ(count_links(links_of({PacketKind::loss, LinkChoice::all, Scope::all, {}}, cluster(1), 1)), 2U);
}

TEST(LinksOf, NeverBreaksThePayloadOfClientsWhoHaveNoChecksumOfTheirOwn) {
  EXPECT_EQ(count_links(links_of({PacketKind::corrupt_payload, LinkChoice::all, Scope::all, {}}, cluster(3), 1)), 6U);
  EXPECT_THAT(links_of({PacketKind::corrupt_payload, LinkChoice::all, Scope::clients, {}}, cluster(3), 1), IsEmpty());
}

}  // namespace
}  // namespace ordeal::nemesis
