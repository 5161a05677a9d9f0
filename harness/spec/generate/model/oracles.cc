// What the cluster must be able to do after an episode.
//
// Healing everything hides most liveness bugs: a majority hides a stuck node, and an election or a restart repairs it.
// So each oracle makes the cluster depend on the nodes that the episode has disturbed, and restarts come last.

#include "harness/spec/generate/model/cluster_model.h"
#include "harness/spec/target/client_abilities.h"

namespace ordeal::harness::generate {

using namespace std::chrono_literals;

void ClusterModel::verify(bool is_brief) {
  // Which nodes are a majority is unknown while a change is indeterminate.
  const bool is_settled = attempts.empty() && !has_new_member;
  const bool majority_first =
      is_settled && !is_brief && !one_in(absences.empty() || absences.back().missed_bytes > large_transfer ? 2 : 4);
  if (majority_first) require_majority_serves();
  heal_everything();
  settle_attempts();
  await_leader();
  require_catch_up();
  // A leader that still reaches one node of the majority cannot commit, and must not keep that node from voting. A knob
  // may give up that guarantee on purpose.
  if (profile.has_default_knobs && majority() > 2 && one_in(4)) require_majority_serves(Obstacle::bridge);
  // Without local reads, an audit sees the state of a node only while it leads. Elections take longer than transfers.
  if ((target.transfer || !is_brief) && !why_not_able(target.client, "read", "local").empty())
    require_every_voter_leads();
  if (is_brief && !one_in(3)) return;
  if (load_is_on && one_in(3)) add(script::Await{script::ClientsContinue{}, progress_bound()});
  if (one_in(2)) one_in(3) ? require_every_voter_leads() : require_leadership();
  if (!majority_first && one_in(3)) require_majority_serves();
  if (profile.has(Failure::kill) && one_in(5)) require_restart_changes_nothing();
}

// Prefers the nodes that are absent or were disturbed last. Sometimes they are the ones to stay away.
Names ClusterModel::choose_majority() {
  Names nodes = shuffled(voters);
  const Names away = absent();
  const bool spares_leader = one_in(2);
  std::ranges::stable_sort(nodes, {}, [&](const std::string& node) {
    const bool was_disturbed = node == suspect || contains(away, node);
    return std::pair(spares_leader && node == leader, !was_disturbed);
  });
  if (one_in(5)) std::ranges::reverse(nodes);
  return split(nodes, majority()).first;
}

// A bare majority elects a leader and takes writes. All other nodes are cut off before the episode's faults heal.
void ClusterModel::require_majority_serves(Obstacle obstacle) {
  const std::string old = leader;
  const bool has_bridge = obstacle == Obstacle::bridge;
  const Names core = has_bridge ? split(shuffled(followers()), majority()).first : choose_majority();
  const Names outside = without(with_non_voters(voters), core);
  Heal partition = outside.empty() ? Heal{} : cut(outside, split(core, has_bridge ? 1 : 0).second);
  if (has_bridge && outside.size() > 1)
    partition.names = joined(partition.names, cut(without(outside, {old}), {core.front(), old}).names);
  heal_everything();
  if (obstacle == Obstacle::restart) restart(core);
  absences.push_back({outside, partition});
  if (contains(outside, old)) {
    send(old, Op::write, fresh_key());
    replace_leader();
  } else {
    await_leader();
    if (one_in(2)) invoke(leader, Op::read);
  }
  commit();
  heal_everything();
  await_leader();
}

// The write is for servers that send their commit index only together with entries.
void ClusterModel::require_catch_up() {
  has_new_member = false;
  if (reports(target, "commit_index") && members().size() > 1) {
    const std::string committed = let(leader + ".commit_index");
    commit();
    Names conditions;
    for (const std::string& node : without(members(), {leader}))
      conditions.push_back(node + ".commit_index >= " + committed);
    await_all(conditions, progress_bound());
  } else {
    commit();
    for (const std::string& node : followers()) add(script::Invoke{call(node, Op::read, "x")});
  }
  if (profile.changes_members) add(script::Await{script::SameMembers{voters}, progress_bound()});
}

// A chosen node becomes the leader, and serves. Raft lets a transfer fail. But a node must win the election of a bare
// majority in which it has the longest log.
void ClusterModel::require_leadership() {
  if (voters.size() < 2) return;
  if (target.transfer && !one_in(6)) {
    const bool may_lead = !suspect.empty() && removed.empty() && learners.empty();
    transfer(leader, may_lead ? suspect : pick(followers()), timeouts(200));
    await_leader();
    return commit();
  }
  if (largest_minority() == 0) return;
  const auto [core, rest] = split(shuffled(followers()), majority());
  const Names outside = with_non_voters(joined(rest, {leader}));
  absences.push_back({outside, cut(outside, split(core, 1).second)});
  send(leader, Op::write, fresh_key());
  wait(20ms, 20ms);
  absences.push_back({outside, cut(outside, {core.front()})});
  await_leader();
  commit();
  heal_everything();
  await_leader();
}

// A follower can hide that its state is wrong, or that it can no longer lead.
void ClusterModel::require_every_voter_leads() {
  for (const std::string& successor : followers()) {
    move_leadership(successor);
    commit();
  }
  await_leader();
}

void ClusterModel::require_restart_changes_nothing() {
  add(script::CompareState{voters, /*is_baseline=*/true});
  if (one_in(profile.changes_members ? 2 : 6)) {
    require_majority_serves(Obstacle::restart);
  } else {
    restart(one_in(2) ? members() : Names{pick(voters)});
    await_leader();
    invoke(leader, Op::read);
  }
  require_catch_up();
  add(script::CompareState{voters});
}

// Tries to make this voter the leader of a healthy cluster. A target without transfers elects it as the node with the
// longest log in a bare majority.
void ClusterModel::move_leadership(const std::string& successor) {
  if (successor == leader) return;
  if (target.transfer) {
    transfer(leader, successor, timeouts(200));
  } else if (largest_minority() > 0) {
    const auto [behind, rest] = split(without(voters, {leader, successor}), majority() - 1);
    const Names outside = with_non_voters(joined(rest, {leader}));
    const Heal first = cut(outside, behind);
    invoke(leader, Op::write, fresh_key());
    const Heal second = cut(outside, {successor});
    await_election(outside, timeouts(600));
    heal({first, second});
    wait(timeouts(100), timeouts(100));  // until the others have caught up
  }
  invoke(leader = successor, Op::write);
}

// The leader is cut off, and the others elect a new one. A leader that sleeps meanwhile has no chance to step down.
void ClusterModel::replace_leader(std::optional<milliseconds> within) {
  const std::string old = leader;
  maybe_change_clocks({old});
  const Heal paused = profile.has(Failure::pause) && !one_in(3) ? pause({old}) : Heal{};
  await_leader(within);
  if (one_in(2)) invoke(leader, Op::read);  // a write would make the new leader catch up first
  provoke_stale_reads({old}, leader);
  heal(paused);
}

}  // namespace ordeal::harness::generate
