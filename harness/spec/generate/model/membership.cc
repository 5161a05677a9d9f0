// The membership changes of generated steps. A change is required to succeed only where a majority of both
// configurations is healthy. Elsewhere it is attempted once, and completed after the faults have healed.

#include "harness/spec/generate/model/cluster_model.h"
#include "harness/spec/script/names.h"

namespace ordeal::harness::generate {

using namespace std::chrono_literals;

// The absent nodes must learn of the change from the log or a snapshot, and may have to vote before that. One
// that was removed returns as if it were still a member.
void ClusterModel::maybe_change_members_during_absence() {
  if (!profile.changes_members || one_in(4)) return;
  if (!learners.empty()) {
    const bool can_promote = nemesis::VotingGroup(members()).has_majority_in(without(members(), absent()));
    // Some systems promote only a learner that they can reach. A campaign then avoids the scripts that rely on it.
    if (can_promote && contains(absent(), learners.front()) && one_in(2))
      return attempt(Change::promote, learners.front(), leader);
    complete(can_promote && !one_in(6) ? Change::promote : Change::remove, learners.front());
  } else {
    if (voters.size() <= profile.min_voters) return;
    const nemesis::VotingGroup smaller(split(voters, 1).second);
    const bool can_spare_one = present().size() - 1 >= smaller.majority();
    complete(Change::remove, random.one_of(can_spare_one && !one_in(3) ? present() : absent()));
  }
  settle_membership();
}

// Some systems (etcd) accept only one learner, and no server while another is unreachable. A new server may
// take the address of a removed one only if all members know of the removal.
void ClusterModel::add_server(bool may_reuse_address) {
  const std::size_t started = with_non_voters(voters).size();
  const bool is_healthy = absences.empty() && degradations.empty() && attempts.empty() && !has_new_member;
  const bool has_spare = std::cmp_less(started, profile.settings.nodes + profile.settings.spares);
  const bool reuses = may_reuse_address && !removed.empty() && !(has_spare && one_in(3));
  if (!is_healthy || !learners.empty() || voters.size() >= 5 || !(has_spare || reuses)) return;
  complete(Change::add, suspect = reuses ? random.one_of(removed) : next_spare());
  has_new_member = true;
}

std::string ClusterModel::next_spare() const {
  const int number = static_cast<int>(with_non_voters(voters).size()) + 1;
  return target.roles.empty() ? 'n' + std::to_string(number) : script::spare_name(number - profile.settings.nodes);
}

void ClusterModel::become(const Names& new_voters, const Names& lost) {
  removed = lost;
  voters = new_voters;
  leader = suspect = voters.front();
  learners.clear();
  absences.clear();
  degradations.clear();
  lag = 0ms;
  has_new_member = false;
}

void ClusterModel::attempt(Change kind, const std::string& node, const std::string& at, milliseconds timeout) {
  const script::ChangeMember change{kind, node, at, script::Expect::any, timeout};
  if (!contains(doubtful(), node)) attempts.push_back(change);
  add(change);
}

// A correct leader starts each change only when the previous one is committed.
void ClusterModel::attempt_removals(const std::string& at, const Names& candidates) {
  int left = random.between(1, 4);
  Names nodes = shuffled(without(candidates, doubtful()));
  if (contains(nodes, at) && one_in(3)) nodes = joined({at}, nodes);  // removing itself is the hardest case
  for (const std::string& node : nodes) {
    if (left-- > 0 && without(voters, doubtful()).size() > profile.min_voters) attempt(Change::remove, node, at);
  }
}

void ClusterModel::complete(Change kind, const std::string& node, std::optional<Duration> within) {
  add(script::ChangeMember{kind, node, leader, script::Expect::done, within});
  const Names changed{node};  // `node` may be an element of a list that changes
  for (Names* nodes : {&voters, &learners, &removed}) *nodes = without(*nodes, changed);
  const bool is_learner = kind == Change::add && target.members->promote;
  (kind == Change::remove ? removed : is_learner ? learners : voters).push_back(changed.front());
}

// All faults must have healed.
void ClusterModel::settle_attempts() {
  if (attempts.empty()) return;
  commit();  // until then, a leader's member list may show a change that will be truncated
  // Now, because the next change would overwrite a wrong list.
  add(script::Await{script::SameMembers{without(voters, doubtful())}, progress_bound()});
  add(script::Await{script::Leader{leader = name('L')}, 60s});
  for (const script::ChangeMember& change : std::exchange(attempts, {})) complete(change.kind, change.node, 60s);
  settle_membership();
}

// After a restart, some servers (etcd) apply a membership change only if another entry follows it in the log. Until
// then, a majority of the remaining members may not be enough for them.
void ClusterModel::settle_membership() {
  await_leader();
  for (int left = 2; left > 0; --left) commit();
}

Names ClusterModel::doubtful() const {
  Names nodes;
  for (const script::ChangeMember& change : attempts) nodes.push_back(change.node);
  return nodes;
}

}  // namespace ordeal::harness::generate
