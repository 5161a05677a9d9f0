// The nodes that vote in one consensus group, and its quorum arithmetic. Pure; any thread.
//
// Without roles, a cluster is one group, in which every node votes until the membership changes. With roles,
// of_cluster() takes the members of the group under test. The checker cannot include this header; it gets voters() as a
// parameter.

#pragma once

#include <algorithm>
#include <cstddef>
#include <utility>
#include <vector>

#include "nemesis/plan/selector.h"

namespace ordeal::nemesis {

class VotingGroup {
 public:
  explicit VotingGroup(std::vector<Node> voters) : voters_(std::move(voters)) {}
  explicit VotingGroup(const Nodes& voters) : voters_(voters.begin(), voters.end()) {}
  static VotingGroup of_cluster(std::vector<Node> nodes) { return VotingGroup(std::move(nodes)); }

  std::vector<Node> voters() const { return voters_; }
  std::size_t majority() const { return voters_.size() / 2 + 1; }
  std::size_t tolerated_failures() const { return voters_.empty() ? 0 : voters_.size() - majority(); }

  // Nodes that are not voters do not count.
  bool has_majority_in(const auto& nodes) const {
    const auto is_included = [&](const Node& voter) { return std::ranges::count(nodes, voter) > 0; };
    return std::cmp_greater_equal(std::ranges::count_if(voters_, is_included), majority());
  }

 private:
  std::vector<Node> voters_;
};

}  // namespace ordeal::nemesis
