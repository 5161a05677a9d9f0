#include "harness/run/executor/membership.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <algorithm>
#include <cassert>
#include <set>

#include "nemesis/plan/voting_group.h"

namespace ordeal::harness {
namespace {

// Without server ids, which change if a target lets a node leave when it stops and join when it starts.
std::string member_roles(const nemesis::Members& members) {
  std::set<std::string> roles;
  for (const nemesis::Member& member : members) roles.insert(member.node + (member.voter ? "" : " (learner)"));
  return fmt::format("{}", fmt::join(roles, ", "));
}

}  // namespace

nemesis::Nodes Membership::voters() const {
  const nemesis::Roster roster = run_.faults.roster();
  nemesis::Nodes voters;
  for (const nemesis::Node& node : nemesis::VotingGroup::of_cluster(run_.environment.cluster.members()).voters()) {
    if (!roster.removed.contains(node) && !roster.learners.contains(node)) voters.insert(node);
  }
  return voters;
}

// Unlike failed_nodes(), without those whose only problem is an undecided change.
nemesis::Nodes Membership::impaired_nodes() const {
  nemesis::Nodes impaired = run_.faults.damaged();
  for (FaultState& fault : run_.faults.active()) impaired.merge(fault.aim.nodes);
  for (const nemesis::Node& node : run_.environment.cluster.nodes()) {
    if (run_.environment.cluster.processes(node).empty()) impaired.insert(node);
  }
  return impaired;
}

// The nodes of which no service can be demanded, including those that may have been removed.
nemesis::Nodes Membership::failed_nodes() const {
  nemesis::Nodes failed = impaired_nodes();
  failed.merge(undecided());
  return failed;
}

nemesis::Nodes Membership::healthy_voters() const {
  nemesis::Nodes healthy = voters();
  for (const nemesis::Node& node : failed_nodes()) healthy.erase(node);
  return healthy;
}

bool Membership::are_healthy(const std::vector<checker::Quorum>& quorums) const {
  std::vector<nemesis::Node> healthy = run_.environment.cluster.nodes();
  for (const nemesis::Node& node : failed_nodes()) std::erase(healthy, node);
  return std::ranges::all_of(quorums, [&](const checker::Quorum& quorum) { return quorum.is_met_by(healthy); });
}

// Whether the healthy voters alone would be no majority of a cluster with one more voter.
bool Membership::is_quorum_at_risk() const {
  nemesis::Nodes larger = voters(), healthy = larger;
  for (const nemesis::Node& node : impaired_nodes()) healthy.erase(node);
  if (healthy == larger) return false;
  larger.insert("another");
  return !nemesis::VotingGroup(larger).has_majority_in(healthy);
}

// Empty: a change may still land, or the target may remove a failed node or promote a learner by itself.
std::string Membership::settled_members() const {
  const nemesis::Roster roster = run_.faults.roster();
  if (!run_.target.members || run_.has_active_fault() || !roster.joining.empty() || !roster.open_requests.empty())
    return "";
  if (!std::ranges::includes(roster.removed, failed_nodes())) return "";
  if (!roster.learners.empty() && !run_.target.members->promote) return "";
  nemesis::Members members;
  for (const nemesis::Node& node : voters()) members.push_back({node, "", true});
  for (const nemesis::Node& node : roster.learners) members.push_back({node, "", false});
  return member_roles(members);
}

// Empty: the node does not respond, or does not list itself, as in systems in which only the leader knows the members.
std::string Membership::members_listed_by(const nemesis::Node& node) const {
  const auto members = run_.environment.control.members(node, std::chrono::seconds(2));
  return members && nemesis::find_member(*members, node) != nullptr ? member_roles(*members) : "";
}

nemesis::Nodes Membership::possible_voters() const {
  nemesis::Nodes possible = voters();
  possible.insert(doubtful_.begin(), doubtful_.end());
  for (const auto& [node, request] : run_.faults.roster().open_requests) possible.insert(node);
  return possible;
}

nemesis::Nodes Membership::undecided() const {
  nemesis::Nodes nodes = doubtful_;
  nodes.insert(attempted_.begin(), attempted_.end());
  for (const auto& [node, request] : run_.faults.roster().open_requests) nodes.insert(node);
  return nodes;
}

void Membership::note_committed(const nemesis::Node& node) {
  for (nemesis::Nodes* nodes : {&learners_, &doubtful_, &attempted_}) nodes->erase(node);
  if (run_.faults.roster().learners.contains(node)) learners_.insert(node);
}

void Membership::note_moved(const nemesis::Node& from, const nemesis::Node& to) {
  assert(from != to && !learners_.contains(to));
  if (learners_.erase(from) > 0) learners_.insert(to);
  run_.faults.change_roster([&](nemesis::Roster& roster) {
    if (roster.learners.erase(from) > 0) roster.learners.insert(to);
    roster.removed.erase(to);
    roster.disturbed.erase(from);
  });
}

void Membership::set_voters(const nemesis::Nodes& nodes) {
  run_.faults.change_roster([&](nemesis::Roster& roster) { roster.voters = nodes; });
}

void Membership::forget() {
  run_.faults.change_roster([](nemesis::Roster& roster) {
    roster = {.followers_list_members = roster.followers_list_members,
              .revision = roster.revision,
              .voters = nemesis::Nodes(),
              .on_voters_changed = roster.on_voters_changed};
  });
  for (nemesis::Nodes* nodes : {&learners_, &doubtful_, &attempted_}) nodes->clear();
}

nemesis::Nodes Membership::give_up_on(bool includes_learners, const nemesis::Nodes& still_voters) {
  if (includes_learners) doubtful_.merge(learners_);
  for (const nemesis::Node& voter : still_voters) attempted_.erase(voter);
  doubtful_.merge(attempted_);
  return doubtful_;
}

}  // namespace ordeal::harness
