// What the cluster must be able to do after an episode.
//
// Healing everything hides most liveness bugs: a majority hides a stuck node, and an election or a restart repairs it.
// So each oracle makes the cluster depend on the nodes that the episode has disturbed, and restarts come last.

#include "harness/spec/generate/episodes/generator.h"

namespace ordeal::harness::generate {

using namespace std::chrono_literals;

void Generator::verify() {
  // Which nodes are a majority is unknown while a change is indeterminate.
  const bool is_settled = attempts_.empty() && !has_new_member_;
  const bool majority_first = is_settled && profile_.theme == nullptr &&
                              !one_in(absences_.empty() || absences_.back().missed_bytes > large_transfer ? 2 : 4);
  if (majority_first) require_majority_serves();
  heal_everything();
  settle_attempts();
  await_leader();
  require_catch_up();
  // A leader that still reaches one node of the majority cannot commit, and must not keep that node from voting. A knob
  // may give up that guarantee on purpose.
  if (profile_.has_default_knobs && majority() > 2 && one_in(4)) require_majority_serves(Obstacle::bridge);
  if (profile_.theme != nullptr && !one_in(3)) return;  // another attempt at the race is worth more
  if (load_is_on_ && one_in(3)) add(script::Await{script::ClientsContinue{}, progress_bound()});
  if (one_in(2)) one_in(3) ? require_every_voter_leads() : require_leadership();
  if (!majority_first && one_in(3)) require_majority_serves();
  if (profile_.has(Failure::kill) && one_in(5)) require_restart_changes_nothing();
}

// Prefers the nodes that are absent or were disturbed last. Sometimes they are the ones to stay away.
Names Generator::choose_majority() {
  Names nodes = shuffled(voters_);
  const Names away = absent();
  const bool spares_leader = one_in(2);
  std::ranges::stable_sort(nodes, {}, [&](const std::string& node) {
    const bool was_disturbed = node == suspect_ || contains(away, node);
    return std::pair(spares_leader && node == leader_, !was_disturbed);
  });
  if (one_in(5)) std::ranges::reverse(nodes);
  return split(nodes, majority()).first;
}

// A bare majority elects a leader and takes writes. All other nodes are cut off before the episode's faults heal.
void Generator::require_majority_serves(Obstacle obstacle) {
  const std::string old = leader_;
  const bool has_bridge = obstacle == Obstacle::bridge;
  const Names core = has_bridge ? split(shuffled(followers()), majority()).first : choose_majority();
  const Names outside = without(with_non_voters(voters_), core);
  Heal partition = outside.empty() ? Heal{} : cut(outside, split(core, has_bridge ? 1 : 0).second);
  if (has_bridge && outside.size() > 1)
    partition.names = joined(partition.names, cut(without(outside, {old}), {core.front(), old}).names);
  heal_everything();
  if (obstacle == Obstacle::restart) restart(core);
  absences_.push_back({outside, partition});
  if (contains(outside, old)) {
    send(old, Op::write, fresh_key());
    replace_leader();
  } else {
    await_leader();
    if (one_in(2)) invoke(leader_, Op::read);
  }
  commit();
  heal_everything();
  await_leader();
}

// The write is for servers that send their commit index only together with entries.
void Generator::require_catch_up() {
  has_new_member_ = false;
  if (reports(target_, "commit_index") && members().size() > 1) {
    const std::string committed = let(leader_ + ".commit_index");
    commit();
    Names conditions;
    for (const std::string& node : without(members(), {leader_}))
      conditions.push_back(node + ".commit_index >= " + committed);
    await_all(conditions, progress_bound());
  } else {
    commit();
    for (const std::string& node : followers()) add(script::Invoke{call(node, Op::read, "x")});
  }
  if (profile_.changes_members) add(script::Await{script::SameMembers{voters_}, progress_bound()});
}

// A chosen node becomes the leader, and serves. Raft lets a transfer fail. But a node must win the election of a bare
// majority in which it has the longest log.
void Generator::require_leadership() {
  if (voters_.size() < 2) return;
  if (target_.transfer && !one_in(6)) {
    const bool may_lead = !suspect_.empty() && removed_.empty() && learners_.empty();
    transfer(leader_, may_lead ? suspect_ : pick(followers()), timeouts(200));
    await_leader();
    return commit();
  }
  if (largest_minority() == 0) return;
  const auto [core, rest] = split(shuffled(followers()), majority());
  const Names outside = with_non_voters(joined(rest, {leader_}));
  absences_.push_back({outside, cut(outside, split(core, 1).second)});
  send(leader_, Op::write, fresh_key());
  wait(20ms, 20ms);
  absences_.push_back({outside, cut(outside, {core.front()})});
  await_leader();
  commit();
  heal_everything();
  await_leader();
}

// A follower can hide that its state is wrong, or that it can no longer lead.
void Generator::require_every_voter_leads() {
  for (const std::string& successor : followers()) {
    move_leadership(successor);
    commit();
  }
  await_leader();
}

void Generator::require_restart_changes_nothing() {
  add(script::CompareState{voters_, /*is_baseline=*/true});
  if (one_in(profile_.changes_members ? 2 : 6)) {
    require_majority_serves(Obstacle::restart);
  } else {
    restart(one_in(2) ? members() : Names{pick(voters_)});
    await_leader();
    invoke(leader_, Op::read);
  }
  require_catch_up();
  add(script::CompareState{voters_});
}

}  // namespace ordeal::harness::generate
