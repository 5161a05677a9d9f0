// Episodes in which nodes miss what the others do, and return.

#include "harness/scenario/drawn/steps.h"
#include "harness/scenario/stage.h"

namespace ordeal::harness {

using namespace std::chrono_literals;

// The leader is left with the largest minority, or with less, and goes on taking writes that nobody may ever see. The
// others write fewer or more than that, and then its side must give up what it has, also across a restart.
void DrawnSteps::depose() {
  draw_.shuffle(followers_);
  const std::size_t loyal = draw_.heads() ? voters_ - majority() - 1 : 0;
  const auto border = followers_.begin() + static_cast<std::ptrdiff_t>(loyal);
  Names side(followers_.begin(), border);
  side.push_back(leader_);
  if (!learner_.empty()) side.push_back(learner_);
  const std::string old = leader_, cut = name('c');
  invoke(old, /*reads=*/false);
  separate(cut, side, {border, followers_.end()});
  for (int left = draw_.below(4) == 0 ? 3 : 20; left > 0; --left) send(old, /*reads=*/false);
  const std::string resume = draw_.heads() ? stop({old}, Blow::pause) : "";
  jump_clocks({old});
  away_.push_back({.nodes = side, .back = "heal: " + cut});
  look();
  overtake(old, leader_);
  if (!resume.empty()) step("{}", resume);
  let_status_be_seen(1);
  for (std::uint64_t left = draw_.below(8); left > 0; --left) invoke(leader_, /*reads=*/false);
  if (draw_.below(3) != 0) restart(side);  // or what was sent to them meanwhile may still arrive
  if (draw_.below(3) == 0) {
    rely_on_the_returning();
  } else {
    bring_back(/*all=*/true);
    if (scenarios_may_ask(target_, "commit_index")) {
      step("await: {{needs: {}.commit_index >= {}.commit_index, within: 1500ms}}", old, leader_);
    }
    let_status_be_seen(3);
    invoke(leader_, /*reads=*/false);
    if (draw_.heads()) restart(side);
    let_status_be_seen(2);
  }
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
  if (leaderless) {
    Names staying = present();
    std::erase_if(staying, [&](const std::string& node) { return std::ranges::count(leaving, node) > 0; });
    restart(staying);
  }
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
