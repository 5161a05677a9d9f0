#include "nemesis/inject/control.h"

#include <algorithm>
#include <vector>

#include "nemesis/plan/voting_group.h"

namespace ordeal::nemesis {

std::size_t most_damaged(const Cluster& cluster, Control* control) {
  std::size_t tolerated = VotingGroup::of_cluster(cluster.members()).tolerated_failures();
  for (const auto& [name, group] : cluster.groups()) {
    if (cluster.stores_data(group.members.front()))
      tolerated = std::min(tolerated, VotingGroup(group.members).tolerated_failures());
  }
  if (control == nullptr || !control->tells_members()) return tolerated;
  const std::optional<Node> leader = cluster.leader();
  if (!leader) return 0;
  std::vector<Node> voting;
  for (const Member& member : control->members(*leader, std::chrono::milliseconds(500)).value_or(Members())) {
    if (member.voter) voting.push_back(member.node);
  }
  return std::min(tolerated, VotingGroup(voting).tolerated_failures());
}

}  // namespace ordeal::nemesis
