// Episodes in which messages come late.

#include "harness/scenario/drawn/steps.h"

namespace ordeal::harness {

using namespace std::chrono_literals;

// What the followers say takes so long that the leader only just goes on leading. So it lives in the past: when it has
// handed over, it hears for a while what they said and asked while it still led.
void DrawnSteps::hear_late() {
  draw_.shuffle(followers_);
  const std::string old = leader_, late = name('l');
  replicate_a_write();
  const milliseconds lag = timeouts(draw_.between(50, 80));
  delay(late, followers_, {old}, lag);
  send(followers_.back(), /*reads=*/true);
  if (draw_.below(3) == 0) {
    const bool reads = draw_.heads();
    send(draw_.one_of(present()), reads);
  }
  wait(lag, 3 * lag);
  hand_over(followers_.front(), 20ms);
  overtake(old, await_election({old}, lag));
  wait(lag, lag);
  step("heal: {}", late);
}

// One follower lives in the past, while the others commit without it. It is asked before and after a write, and must
// not answer the second read by what it has found out for the first.
void DrawnSteps::follow_late() {
  const std::string follower = draw_.one_of(followers_), late = name('l');
  const milliseconds lag = timeouts(draw_.between(30, 70));
  delay(late, {leader_}, {follower}, lag);
  for (int left = 2; left > 0; --left) {
    read_in_all_modes(follower, key(/*reads=*/true));
    wait(lag / 8, lag / 3);
    overtake(follower, leader_);
    wait(2 * lag, 3 * lag);
  }
  step("heal: {}", late);
}

// What the followers say to the leader is under way for longer than an election takes. So when the leader, which was
// stopped meanwhile, goes on, it hears first what they answered while it still led, and may take that for the answer
// to the read that waits for it.
void DrawnSteps::answer_late() {
  const std::string old = leader_, late = name('l');
  delay(late, followers_, {old}, timeouts(draw_.between(300, 500)) + 200ms);
  wait(timeouts(30), timeouts(60));
  away_.push_back({.nodes = {old}, .back = stop({old}, Blow::pause)});
  look();
  overtake(old, leader_);
  bring_back(/*all=*/true);
  wait(timeouts(100) + 200ms, timeouts(300) + 200ms);
  step("heal: {}", late);
}

// Between the leader and one follower, messages arrive after those that were sent later, while clients write. Then the
// others go, so that nobody repairs what the last of them do to the receiver.
void DrawnSteps::reorder_messages() {
  draw_.shuffle(followers_);
  const std::string late = name('l');
  std::string sender = leader_, receiver = followers_.front();
  if (draw_.below(4) == 0) std::swap(sender, receiver);
  const milliseconds lag = timeouts(200);
  step("delay: {{as: {}, from: {}, to: {}, by: {}ms, reorder: yes}}", late, sender, receiver, lag.count());
  for (int left = 10; left > 0; --left) {
    invoke(leader_, /*reads=*/false);
    wait(lag / 30, lag / 15);
  }
  const std::string back = stop(all_but(present(), {receiver}), Blow::kill);
  wait(lag + 100ms, lag + 200ms);
  step("heal: {}", late);
  step("{}", back);
}

}  // namespace ordeal::harness
