// The membership changes of generated steps. A change is required to succeed only where a majority of both
// configurations is healthy. Elsewhere it is attempted once, and completed after the faults have healed.

#include "harness/spec/generate/episodes/generator.h"
#include "harness/spec/script/names.h"

namespace ordeal::harness::generate {

using namespace std::chrono_literals;

// The activity: a server joins, a learner is promoted, or servers are removed but keep running.
void Generator::change_members() {
  if (!profile_.changes_members) return replicate(Activity::replication);
  if (one_in(3)) add_server(/*may_reuse_address=*/false);
  if (has_new_member_) return run({Activity::membership_change, suspect_, [] {}});
  const std::string subject = pick(followers());
  // The leader alone gets the change, and loses its office before anybody else learns of it.
  const bool is_cut_off = absences_.empty() && one_in(largest_minority() == 0 ? 2 : 6);
  is_cut_off ? absences_.push_back(fail({leader_}, Failure::partition)) : degrade(subject);
  const auto request = [&] {
    if (!learners_.empty() && attempts_.empty())
      return attempt(one_in(4) ? Change::remove : Change::promote, learners_.front(), leader_);
    attempt_removals(leader_, voters_);
  };
  run({Activity::membership_change, subject, request, [&] { invoke(leader_, Op::write, fresh_key()); }});
  if (is_cut_off) wait(timeouts(100), timeouts(300));
}

// The absent nodes must learn of the change from the log or a snapshot, and may have to vote before that. One
// that was removed returns as if it were still a member.
void Generator::maybe_change_members_during_absence() {
  if (!profile_.changes_members || one_in(4)) return;
  if (!learners_.empty()) {
    const bool can_promote = nemesis::VotingGroup(members()).has_majority_in(without(members(), absent()));
    // Some systems promote only a learner that they can reach. A campaign then avoids the scripts that rely on it.
    if (can_promote && contains(absent(), learners_.front()) && one_in(2))
      return attempt(Change::promote, learners_.front(), leader_);
    complete(can_promote && !one_in(6) ? Change::promote : Change::remove, learners_.front());
  } else {
    if (voters_.size() <= profile_.min_voters) return;
    const nemesis::VotingGroup smaller(split(voters_, 1).second);
    const bool can_spare_one = present().size() - 1 >= smaller.majority();
    complete(Change::remove, random_.one_of(can_spare_one && !one_in(3) ? present() : absent()));
  }
  settle_membership();
}

// Some systems (etcd) accept only one learner, and no server while another is unreachable. A new server may
// take the address of a removed one only if all members know of the removal.
void Generator::add_server(bool may_reuse_address) {
  const std::size_t started = with_non_voters(voters_).size();
  const bool is_healthy = absences_.empty() && degradations_.empty() && attempts_.empty() && !has_new_member_;
  const bool has_spare = std::cmp_less(started, profile_.settings.nodes + profile_.settings.spares);
  const bool reuses = may_reuse_address && !removed_.empty() && !(has_spare && one_in(3));
  if (!is_healthy || !learners_.empty() || voters_.size() >= 5 || !(has_spare || reuses)) return;
  const int number = static_cast<int>(started) + 1;
  const std::string spare =
      target_.roles.empty() ? 'n' + std::to_string(number) : script::spare_name(number - profile_.settings.nodes);
  complete(Change::add, suspect_ = reuses ? random_.one_of(removed_) : spare);
  has_new_member_ = true;
}

void Generator::attempt(Change kind, const std::string& node, const std::string& at, milliseconds timeout) {
  const script::ChangeMember change{kind, node, at, script::Expect::any, timeout};
  if (!contains(doubtful(), node)) attempts_.push_back(change);
  add(change);
}

// A correct leader starts each change only when the previous one is committed.
void Generator::attempt_removals(const std::string& at, const Names& candidates) {
  int left = random_.between(1, 4);
  Names nodes = shuffled(without(candidates, doubtful()));
  if (contains(nodes, at) && one_in(3)) nodes = joined({at}, nodes);  // removing itself is the hardest case
  for (const std::string& node : nodes) {
    if (left-- > 0 && without(voters_, doubtful()).size() > profile_.min_voters) attempt(Change::remove, node, at);
  }
}

void Generator::complete(Change kind, const std::string& node, std::optional<Duration> within) {
  add(script::ChangeMember{kind, node, leader_, script::Expect::done, within});
  const Names changed{node};  // `node` may be an element of a list that changes
  for (Names* nodes : {&voters_, &learners_, &removed_}) *nodes = without(*nodes, changed);
  const bool is_learner = kind == Change::add && target_.members->promote;
  (kind == Change::remove ? removed_ : is_learner ? learners_ : voters_).push_back(changed.front());
}

// All faults must have healed.
void Generator::settle_attempts() {
  if (attempts_.empty()) return;
  commit();  // until then, a leader's member list may show a change that will be truncated
  // Now, because the next change would overwrite a wrong list.
  add(script::Await{script::SameMembers{without(voters_, doubtful())}, progress_bound()});
  add(script::Await{script::Leader{leader_ = name('L')}, 60s});
  for (const script::ChangeMember& change : std::exchange(attempts_, {})) complete(change.kind, change.node, 60s);
  settle_membership();
}

// After a restart, some servers (etcd) apply a membership change only if another entry follows it in the log. Until
// then, a majority of the remaining members may not be enough for them.
void Generator::settle_membership() {
  await_leader();
  for (int left = 2; left > 0; --left) commit();
}

Names Generator::doubtful() const {
  Names nodes;
  for (const script::ChangeMember& change : attempts_) nodes.push_back(change.node);
  return nodes;
}

}  // namespace ordeal::harness::generate
