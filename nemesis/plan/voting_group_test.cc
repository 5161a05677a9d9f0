#include "nemesis/plan/voting_group.h"

#include <gtest/gtest.h>

#include <string>

namespace ordeal::nemesis {
namespace {

TEST(VotingGroup, NeedsMoreThanHalfOfItsVoters) {
  const std::pair<std::size_t, std::size_t> by_size[] = {{1, 0}, {1, 0}, {2, 0}, {2, 1}, {3, 1}, {3, 2}};
  std::vector<Node> nodes;
  for (const auto& expected : by_size) {
    const auto group = VotingGroup::of_cluster(nodes);
    EXPECT_EQ(std::pair(group.majority(), group.tolerated_failures()), expected) << nodes.size();
    nodes.push_back(std::to_string(nodes.size()));
  }
}

TEST(VotingGroup, CountsOnlyItsVotersTowardsAMajority) {
  const VotingGroup group(Nodes{"n1", "n2", "n3", "n4"});
  EXPECT_TRUE(group.has_majority_in(Nodes{"n1", "n2", "n4"}));
  EXPECT_FALSE(group.has_majority_in(Nodes{"n1", "n2", "n5"}));
}

}  // namespace
}  // namespace ordeal::nemesis
