// The episodes of a drawn scenario that change the members.

#include "harness/scenario/drawn/steps.h"

namespace ordeal::harness {

using namespace std::chrono_literals;

// Either a server joins, in half of the cases as a permanent learner; or one is removed without being told to stop.
void DrawnSteps::change_members() {
  if (voters_ > 3 && learner_.empty() && draw_.below(3) != 0) return change_in_trouble();
  if (known_ == nodes_) {
    const std::string joins = fmt::format("n{}", ++known_);
    step("member: {{add: {}, ask: {}}}", joins, leader_);
    if (target_.members->promote && draw_.heads()) {
      learner_ = joins;
    } else {
      if (target_.members->promote) step("member: {{promote: {}, ask: {}}}", joins, leader_);
      ++voters_;
    }
  } else if (voters_ > 3) {
    remove(draw_.below(4) == 0 ? leader_ : followers_[draw_.below(followers_.size())]);
    --voters_;
  }
  let_members_be_known();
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
  step("member: {{remove: {}, ask: {}, expect: any, within: 100ms}}", node, asked);
}

// All must have healed.
void DrawnSteps::finish_removing(const Names& gone) {
  commit(leader_);  // until then a leader's list of members may show a removal that will be truncated
  Names staying = present();
  std::erase_if(staying, [&](const std::string& node) { return std::ranges::count(gone, node) > 0; });
  // Now, since the next change would replace what a node has got wrong.
  step("await: {{same_members: {}, within: {}ms}}", list(staying), patience().count());
  const std::string leads = name('L');
  step("await: {{leader: {}, within: 60s}}", leads);
  for (const std::string& node : gone) {
    step("member: {{remove: {}, ask: {}, within: 60s}}", node, leads);
    removed_.push_back(node);
    --voters_;
  }
  let_members_be_known();
}

}  // namespace ordeal::harness
