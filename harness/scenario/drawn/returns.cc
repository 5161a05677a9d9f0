// Episodes in which nodes miss what the others do, and return.

#include "harness/scenario/drawn/steps.h"
#include "harness/scenario/stage.h"

namespace ordeal::harness {

using namespace std::chrono_literals;

// The leader is left with the largest minority, or with less, and goes on taking writes that nobody may ever see. The
// others elect another one. Returns the nodes that are left behind, with the old leader as their last.
Names DrawnSteps::leave_the_leader_behind(int writes) {
  draw_.shuffle(followers_);
  const std::size_t loyal = draw_.heads() ? voters_ - majority() - 1 : 0;
  const auto border = followers_.begin() + static_cast<std::ptrdiff_t>(loyal);
  Names side(followers_.begin(), border);
  if (!learner_.empty()) side.push_back(learner_);
  side.push_back(leader_);
  const std::string old = leader_, cut = name('c');
  invoke(old, /*reads=*/false);
  separate(cut, side, {border, followers_.end()});
  for (int left = writes; left > 0; --left) send(old, /*reads=*/false);
  const std::string resume = draw_.heads() ? stop({old}, Blow::pause) : "";
  jump_clocks({old});
  away_.push_back({.nodes = side, .back = "heal: " + cut});
  look();
  overtake(old, leader_);
  if (!resume.empty()) step("{}", resume);
  return side;
}

void DrawnSteps::let_it_catch_up(const std::string& node) {
  bring_back(/*all=*/true);
  if (!scenarios_may_ask(target_, "commit_index")) return;
  step("await: {{needs: {}.commit_index >= {}.commit_index, within: 1500ms}}", node, leader_);
}

// The others write fewer or more entries than the old leader did, and then its side must give up what it has, also
// across a restart.
void DrawnSteps::depose() {
  const Names side = leave_the_leader_behind(/*writes=*/draw_.below(4) == 0 ? 3 : 20);
  let_status_be_seen(1);
  for (std::uint64_t left = draw_.below(8); left > 0; --left) invoke(leader_, /*reads=*/false);
  if (draw_.below(3) != 0) restart(side);  // or what was sent to them meanwhile may still arrive
  if (draw_.below(3) == 0) {
    rely_on_the_returning();
  } else {
    let_it_catch_up(side.back());
    let_status_be_seen(3);
    invoke(leader_, /*reads=*/false);
    if (draw_.heads()) restart(side);
    let_status_be_seen(2);
  }
}

// A server knows more of its log than the entries: how far it is durable, who has which part, who waits for which. All
// of that must go with a truncation. So the old leader leads again at once, with no restart that would clear its
// memory, and writes where the lost entries stood. Then that write rests on it.
void DrawnSteps::lead_again() {
  const std::string old = leave_the_leader_behind(/*writes=*/20).back();
  let_it_catch_up(old);
  hand_over(old, 500ms);
  look();
  const std::string cut = name('c');
  const Names holders = narrow_the_majority(cut);
  rest_on_one(cut, holders, slow_down_disks({leader_}, 300ms));
}

// The leader keeps a link to one node of the smallest majority, and no other. It can commit nothing, and the others can
// elect nobody without that node, which still hears it. Since they all hear each other, they must go on.
void DrawnSteps::depose_over_a_bridge() {
  if (voters_ < 4) return depose();  // the leader and the bridge would be a majority
  draw_.shuffle(followers_);
  const auto border = followers_.begin() + static_cast<std::ptrdiff_t>(majority());
  const Names rest(border, followers_.end());
  if (!rest.empty()) away_.push_back({.nodes = rest, .back = stop(rest, Blow::kill)});
  const std::string old = leader_, cut = name('c');
  separate(cut, {old}, {followers_.begin() + 1, border});
  send(old, /*reads=*/false);
  away_.push_back({.nodes = {old}, .back = "heal: " + cut});
  look();
  overtake(old, leader_);
  pass_time();
  commit(leader_);
}

// The successor does not hear the leader, is not heard, or is gone. The others must go on without it, and later with
// it.
void DrawnSteps::fail_to_hand_over() {
  draw_.shuffle(followers_);
  const std::string successor = followers_.back();
  followers_.pop_back();
  const bool is_gone = draw_.heads();
  if (is_gone) {
    away_.push_back({.nodes = {successor}, .back = stop({successor}, draw_.heads() ? Blow::kill : Blow::pause)});
  } else {
    const std::string one_way = name('c');
    const bool mute = draw_.below(4) != 0;
    step("drop: {{as: {}, from: {}, to: {}}}", one_way, mute ? successor : leader_, mute ? list(present()) : successor);
    away_.push_back({.nodes = {successor}, .back = "heal: " + one_way});
  }
  hand_over(successor, 100ms);
  // One that stands for election again and again may keep the others from writing, which Raft allows.
  if (is_gone) commit(leader_);
  wait(timeouts(30), timeouts(250));
  invoke(leader_, /*reads=*/false);
  rely_on_the_returning(/*leaderless=*/draw_.below(3) != 0);  // terms differ now, and only an election minds that
}

// Followers miss so much that they need many messages or a snapshot. While that is under way on a slow link, another
// node becomes the leader, and has other things to send.
void DrawnSteps::catch_up_under_two_leaders() {
  draw_.shuffle(followers_);
  const Names behind{followers_.back()};
  followers_.pop_back();
  const std::string back = stop(behind, Blow::kill), slow = name('l');
  write_long(leader_, 3 + draw_.below(2), /*once=*/true);
  write_much();
  for (int left = 6; left > 0; --left) invoke(leader_, /*reads=*/false);
  const milliseconds lag = draw_.heads() ? 5ms : 15ms;
  delay(slow, present(), behind, lag);
  step("{}", back);
  away_.push_back({.nodes = behind, .back = "heal: " + slow});
  for (int left = 3; left > 0; --left) {
    wait(4 * lag, 20 * lag);
    const bool hands_over = target_.transfer && draw_.below(4) != 0;
    hands_over ? hand_over(followers_.front(), 200ms) : restart({leader_});
    // The one that is behind may have caught up, and lead by now.
    const std::string elected = await_election(behind, timeouts(400));
    for (int writes = 6; writes > 0; --writes) invoke(elected, /*reads=*/false);
    if (hands_over) std::swap(leader_, followers_.front());
  }
}

// A majority hides what one of its nodes has got wrong. So when those that were away return, as many others go as may,
// and the cluster depends on what they have made of their logs: while they catch up, or after it and a restart; as
// followers, or with one of them as the leader. `leaderless`: they must find a leader among themselves.
void DrawnSteps::rely_on_the_returning(bool leaderless) {
  Names returning = away(), leaving = present();
  const bool learner_is_here = std::erase(returning, learner_) == 0 && !learner_.empty();
  if (returning.empty()) return;
  draw_.shuffle(leaving);
  leaving.resize(voters_ - majority());
  if (learner_is_here) leaving.push_back(learner_);
  const std::string slow = draw_.below(4) == 0 ? name('l') : "", one = draw_.one_of(returning);
  if (!slow.empty()) delay(slow, returning, present(), 60ms);
  const bool others_go_first = leaderless || draw_.below(5) == 0;
  std::string back = others_go_first ? stop(leaving, Blow::kill) : "";
  if (leaderless) restart(all_but(present(), leaving));
  bring_back(/*all=*/true);
  wait(50ms, 300ms + timeouts(150));
  if (draw_.heads()) restart(returning);
  if (!others_go_first) back = stop(leaving, Blow::kill);
  if (!slow.empty()) step("heal: {}", slow);
  away_.push_back({.nodes = leaving, .back = back});
  look();
  commit(leader_);
  if (!target_.transfer || draw_.heads()) return;
  hand_over(one, 500ms);
  invoke(one, /*reads=*/true);
  look();
  commit(leader_);
}

}  // namespace ordeal::harness
