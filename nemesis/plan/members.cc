#include "nemesis/plan/members.h"

#include <algorithm>
#include <cassert>

#include "nemesis/plan/draw.h"
#include "nemesis/plan/voting_group.h"

namespace ordeal::nemesis {
namespace {

bool may_lose(const Nodes& nodes, const MembershipView& view) {
  std::vector<Node> left;
  for (const Member& member : view.members) {
    if (member.voter && !nodes.contains(member.node)) left.push_back(member.node);
  }
  return std::ssize(left) >= view.least_voters && VotingGroup(left).has_majority_in(view.running);
}

bool is_voter(const Node& node, const Members& members) {
  return std::ranges::any_of(members, [&](const Member& member) { return member.node == node && member.voter; });
}

// Voters that do not lead and may be removed, in random order.
std::vector<Node> removable_followers(const MembershipView& view, Draw& draw) {
  std::vector<Node> found;
  for (const Member& member : view.members) {
    if (member.voter && member.node != view.leader && may_remove(member.node, view)) found.push_back(member.node);
  }
  draw.shuffle(found);
  return found;
}

Struck first_of(std::vector<Node> candidates, std::string why_none) {
  if (candidates.empty()) return {.why_none = std::move(why_none)};
  return {.nodes = {candidates.front()}};
}

std::vector<Node> shuffled(const Nodes& nodes, Draw& draw) {
  std::vector<Node> all(nodes.begin(), nodes.end());
  draw.shuffle(all);
  return all;
}

constexpr const char* too_few = "the removal would leave too few voters, or too few running voters";

// Both at the same moment: the target may remove one, both or none, so removing either alone must be allowed, too.
Struck choose_two(const std::vector<Node>& followers, const MembershipView& view) {
  for (const Node& one : followers) {
    for (const Node& other : followers) {
      if (one < other && may_lose({one, other}, view)) return {.nodes = {one, other}};
    }
  }
  return {.why_none = too_few};
}

}  // namespace

const Member* find_member(const Members& members, const Node& node) {
  const auto found = std::ranges::find(members, node, &Member::node);
  return found == members.end() ? nullptr : &*found;
}

std::string describe_members(const Members& members) {
  std::string voting, learning;
  for (const Member& member : members) {
    std::string& list = member.voter ? voting : learning;
    list += (list.empty() ? "" : ", ") + member.node + "=" + member.server;
  }
  return "voters " + voting + (learning.empty() ? "" : "; learners " + learning);
}

bool may_remove(const Node& node, const MembershipView& view) {
  return !is_voter(node, view.members) || may_lose({node}, view);
}

bool may_promote(const Node& node, const MembershipView& view) {
  return view.running.contains(node);
}

Struck choose(MembershipKind kind, const MembershipView& view, std::uint64_t draw) {
  Draw dice(draw);
  if (!view.leader) return {.why_none = "no leader was known"};
  switch (kind) {
    case MembershipKind::add:
      return first_of(shuffled(view.spares, dice), "no spare node is left to add");
    case MembershipKind::remove_follower:
    case MembershipKind::replace:
      return first_of(removable_followers(view, dice), too_few);
    case MembershipKind::remove_leader:
      if (!is_voter(*view.leader, view.members)) return {.why_none = "the leader is not a voter"};
      return first_of(may_remove(*view.leader, view) ? std::vector{*view.leader} : std::vector<Node>(), too_few);
    case MembershipKind::remove_two:
      return choose_two(removable_followers(view, dice), view);
    case MembershipKind::promote: {
      Nodes learners;
      for (const Member& member : view.members) {
        if (!member.voter) learners.insert(member.node);
      }
      return first_of(shuffled(learners.empty() ? view.spares : learners, dice),
                      "there is no learner or spare node to promote");
    }
  }
  assert(false && "every kind is handled");
  return {};
}

Wanted after(MembershipKind kind, const std::vector<Node>& struck, Wanted wanted) {
  for (const Node& node : struck) {
    switch (kind) {
      case MembershipKind::add:
      case MembershipKind::promote:
        wanted[node] = true;
        break;
      case MembershipKind::remove_follower:
      case MembershipKind::remove_leader:
      case MembershipKind::remove_two:
        wanted.erase(node);
        break;
      case MembershipKind::replace:
        break;  // the same node as another server
    }
  }
  return wanted;
}

std::optional<MemberChange> next_change(const Wanted& wanted, const std::map<Node, std::string>& servers,
                                        const Members& members) {
  std::map<Node, Member> joined, leftover;
  for (const Member& member : members) {
    const auto server = servers.find(member.node);
    const bool known = server != servers.end() && server->second == member.server;
    if (!known && !member.voter) return MemberChange{MemberChange::What::remove, member};
    (known ? joined : leftover).emplace(member.node, member);
  }
  for (const auto& [node, voter] : wanted) {
    if (voter && joined.contains(node) && !joined.at(node).voter)
      return MemberChange{MemberChange::What::promote, joined.at(node)};
  }
  for (const auto& [node, voter] : wanted) {
    if (joined.contains(node) || leftover.contains(node)) continue;
    return MemberChange{MemberChange::What::add, {.node = node, .server = {}, .voter = false}};
  }
  if (!leftover.empty()) return MemberChange{MemberChange::What::remove, leftover.begin()->second};
  for (const auto& [node, member] : joined) {
    const auto voter = wanted.find(node);
    if (voter == wanted.end() || (member.voter && !voter->second))
      return MemberChange{MemberChange::What::remove, member};
  }
  return std::nullopt;
}

}  // namespace ordeal::nemesis
