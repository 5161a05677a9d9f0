// Episodes that strike between the stages of an election.

#include "harness/scenario/drawn/steps.h"

namespace ordeal::harness {

using namespace std::chrono_literals;

// All messages between the followers take long when the leader goes. So they are candidates at the same time, votes
// come in later terms, and the new leader is asked before it has committed anything.
void DrawnSteps::elect_slowly() {
  const std::string slow = name('l'), written = key(/*reads=*/false);
  delay(slow, present(), followers_, timeouts(draw_.between(10, 30)));
  invoke(leader_, /*reads=*/false, written);
  const std::string unheard = name('c');
  separate(unheard, {leader_}, followers_);
  if (draw_.below(4) != 0) read_in_all_modes(await_election({leader_}, 500ms + timeouts(600)), written);
  for (int left = 3; left > 0; --left) {
    wait(timeouts(20), timeouts(120));
    for (const std::string& node : some_of(followers_)) send(node, /*reads=*/true, written);
  }
  step("heal: {}", slow);
  step("heal: {}", unheard);
}

// The leader hands over to a node whose messages are slow, and all others restart between their votes and its first
// entry. Nothing but their votes tells them of its term, and those whose votes it does not need may hear nothing at
// all, and stand in the same term. They go on without it, and then it gets another turn.
void DrawnSteps::elect_unheard() {
  draw_.shuffle(followers_);
  Names voters = present();
  const std::string elected = voters.back(), slow = name('l'), cut = name('c'), asked = name('t'), written = name('k');
  voters.pop_back();
  const milliseconds lag = timeouts(draw_.between(30, 60));
  replicate_a_write();
  delay(slow, {elected}, voters, lag);
  const std::string apart = draw_.below(3) == 0 ? "" : name('c');
  if (!apart.empty()) {
    const Names all = present();
    const auto aware = all.end() - static_cast<std::ptrdiff_t>(majority());
    step("drop: {{as: {}, from: {}, to: {}}}", apart, list({aware, all.end()}), list({all.begin(), aware}));
  }
  step("note: {{{}: now}}", asked);
  hand_over(elected, lag);
  // Some servers make a connection for their request, which takes one delay more.
  step("await: now > {} + {}", asked, (lag / 3 + (draw_.below(4) == 0 ? 2 : 1) * lag).count());
  send(elected, /*reads=*/false, written);
  const std::string back = stop(voters, Blow::restart);
  separate(cut, {elected}, voters);
  step("heal: {}", slow);
  if (!apart.empty()) step("heal: {}", apart);
  step("{}", back);
  away_.push_back({.nodes = {elected}, .back = "heal: " + cut});
  look();
  invoke(leader_, /*reads=*/false, written);
  bring_back(/*all=*/true);
  wait(timeouts(60), timeouts(200));
  look();
  hand_over(elected, 500ms);
  pass_time();
  invoke(elected, /*reads=*/true, written);
}

// A node stands for election, and what the others answer takes so long that it may have stood again when that comes.
// By then they no longer hear it, and have had an election of their own.
void DrawnSteps::vote_late() {
  draw_.shuffle(followers_);
  const std::string candidate = followers_.back(), late = name('l'), deaf = name('c'), mute = name('c');
  followers_.pop_back();
  replicate_a_write();
  const milliseconds lag = timeouts(draw_.between(150, 250));
  // The leader must be heard when it hands over, so its own vote is lost instead.
  delay(late, followers_, {candidate}, lag);
  step("drop: {{as: {}, from: {}, to: {}}}", deaf, candidate, leader_);
  hand_over(candidate, 20ms);
  const std::string untold = name('c');
  step("drop: {{as: {}, from: {}, to: {}}}", mute, candidate, list(followers_));
  step("drop: {{as: {}, from: {}, to: {}}}", untold, leader_, candidate);
  send(candidate, /*reads=*/false);
  wait(lag, lag + timeouts(100));
  let_status_be_seen(1);
  step("heal: [{}, {}, {}, {}]", mute, deaf, untold, late);
}

// Two nodes that do not hear each other are the only ones that can be elected, and need the same votes. One gets its
// answers later than the other, so its requests meet the voters at any stage: before they vote, after it, or when they
// already follow the winner.
void DrawnSteps::elect_among_rivals() {
  if (voters_ < 5) return elect_slowly();  // without the leader and its rival, neither would have a majority
  draw_.shuffle(followers_);
  const Names rivals(followers_.begin(), followers_.begin() + 2), voters = all_but(followers_, rivals);
  const std::string apart = name('c'), behind = name('c'), slow = name('l'), slower = name('l');
  separate(apart, {rivals.front()}, {rivals.back()});
  delay(slow, voters, {rivals.front()}, timeouts(draw_.between(25, 45)));
  delay(slower, voters, {rivals.back()}, timeouts(draw_.between(60, 90)));
  separate(behind, {leader_}, voters);
  replicate_a_write();
  const std::string back = stop({leader_}, Blow::pause);
  await_election({leader_}, timeouts(500));
  wait(timeouts(150), timeouts(150));
  for (const std::string& rival : rivals) send(rival, /*reads=*/false);
  let_status_be_seen(1);
  step("heal: [{}, {}, {}, {}]", apart, behind, slow, slower);
  step("{}", back);
}

// One follower loses the leader and stands for election, while the others still hear it. If they elect that one, the
// leader learns of it late, and must not trust a lease meanwhile.
void DrawnSteps::challenge_the_leader() {
  draw_.shuffle(followers_);
  const std::string challenger = followers_.back(), late = name('l'), cut = name('c');
  replicate_a_write();
  delay(late, followers_, {leader_}, timeouts(draw_.between(25, 45)));
  separate(cut, {leader_}, {challenger});
  overtake(leader_, await_election(all_but(present(), {challenger}), timeouts(230)));
  wait(timeouts(30), timeouts(30));
  step("heal: [{}, {}]", late, cut);
}

}  // namespace ordeal::harness
