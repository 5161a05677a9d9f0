// The episodes of a drawn scenario that change the members.

#include "harness/scenario/drawn/steps.h"

namespace ordeal::harness {

using namespace std::chrono_literals;

// A server joins, a learner is promoted, or a server is removed without being told to stop. Then the cluster must do
// with the fewest nodes that its new members allow.
void DrawnSteps::change_members() {
  if (voters_ > 3 && learner_.empty() && draw_.below(3) != 0) return change_in_trouble();
  if (known_ == nodes_) {
    add_the_spare();
  } else if (!learner_.empty() || voters_ > 3) {
    change_in_absence();
  }
  do_with_a_bare_majority();
}

void DrawnSteps::add_the_spare() {
  const std::string joins = fmt::format("n{}", ++known_);
  step("member: {{add: {}, at: {}}}", joins, leader_);
  if (target_.members->promote) {
    learner_ = joins;
    if (draw_.below(4) == 0) promote_the_learner();
  } else {
    ++voters_;
  }
  let_members_be_known();
}

void DrawnSteps::promote_the_learner() {
  step("member: {{promote: {}, at: {}}}", std::exchange(learner_, ""), leader_);
  ++voters_;
}

// A node is down during a change. It must learn of it from the log or from a snapshot, and all must still know it after
// a restart.
void DrawnSteps::change_in_absence() {
  draw_.shuffle(followers_);
  const Names absent{followers_.back()};
  followers_.pop_back();
  away_.push_back({.nodes = absent, .back = stop(absent, Blow::kill)});
  if (learner_.empty()) {
    remove(draw_.one_of(present()));
    --voters_;
  } else {
    promote_the_learner();
  }
  let_members_be_known();
  write_much();
  come_together();
  let_all_catch_up();
  compare_members_of(present());
  if (draw_.heads()) return;
  restart(present());
  look();
  commit(leader_);
  compare_members_of(present());
}

// Whoever counts a learner or a removed server among the voters has no majority now.
void DrawnSteps::do_with_a_bare_majority() {
  let_all_catch_up();
  Names leaving = present();
  draw_.shuffle(leaving);
  leaving.resize(voters_ - majority());
  if (!learner_.empty()) leaving.push_back(learner_);
  const std::string cut = name('c');
  separate(cut, outsiders(leaving), all_but(present(), leaving));
  away_.push_back({.nodes = leaving, .back = "heal: " + cut});
  look();
  commit(leader_);
}

void DrawnSteps::compare_members_of(const Names& nodes) {
  step("await: {{same-members: {}, within: {}ms}}", list(nodes), patience().count());
}

// After a restart some servers (etcd's) know of a change of members only if another entry follows it in the log. Until
// then a majority of the members that are left may not be enough for them.
void DrawnSteps::let_members_be_known() {
  look();
  for (int left = 2; left > 0; --left) {
    invoke(leader_, /*reads=*/false);
    look();
  }
}

// Removes servers while some nodes do not hear of it and others may be elected, so that the outcome is unknown.
// Afterwards the removal is requested again until it is done.
void DrawnSteps::change_in_trouble() {
  draw_.shuffle(followers_);
  const Names gone(followers_.begin(), followers_.begin() + (voters_ > 4 && draw_.below(4) != 0 ? 2 : 1));
  Names side{leader_}, others;
  // Mostly the leader keeps the largest minority, and removes servers beyond it: that brings it closest to a majority.
  const bool keeps_a_minority = draw_.below(3) != 0;
  for (std::size_t i = 0; i < followers_.size(); ++i) {
    const bool is_loyal = keeps_a_minority ? i >= majority() : draw_.heads();
    (is_loyal ? side : others).push_back(followers_[i]);
  }
  const std::string cut = others.empty() ? "" : name('c');
  if (!cut.empty()) separate(cut, side, others);
  for (const std::string& node : gone) ask_to_remove(node, leader_);
  send(leader_, /*reads=*/false, name('k'));
  const bool dies = draw_.below(3) == 0;
  if (dies) step("kill: {}", leader_);
  pass_time();
  for (const std::string& node : others) {
    if (draw_.heads()) ask_to_remove(gone.front(), node);
    if (draw_.heads()) send(node, draw_.heads());
  }
  if (others.size() >= majority()) {
    invoke(await_election(side, 500ms + timeouts(400)), /*reads=*/false);
  } else {
    pass_time();
  }
  if (dies) step("start: {}", leader_);
  if (!cut.empty()) step("heal: {}", cut);
  finish_removing(gone);
}

void DrawnSteps::ask_to_remove(const std::string& node, const std::string& asked) {
  step("member: {{remove: {}, at: {}, expect: any, within: 100ms}}", node, asked);
}

// All must have healed.
void DrawnSteps::finish_removing(const Names& gone) {
  commit(leader_);  // until then a leader's list of members may show a removal that will be truncated
  compare_members_of(all_but(present(), gone));  // now, since the next change would replace what a node has got wrong
  const std::string leads = name('L');
  step("await: {{leader: {}, within: 60s}}", leads);
  for (const std::string& node : gone) {
    step("member: {{remove: {}, at: {}, within: 60s}}", node, leads);
    removed_.push_back(node);
    --voters_;
  }
  let_members_be_known();
}

}  // namespace ordeal::harness
