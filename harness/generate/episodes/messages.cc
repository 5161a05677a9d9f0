// Episodes in which messages arrive late.

#include "harness/generate/episodes/generator.h"

namespace ordeal::harness::generate {

using namespace std::chrono_literals;

// The followers' messages take so long that the leader barely stays in office. After a leadership transfer, it keeps
// receiving the responses and requests that they sent while it was the leader.
void Generator::lagging_leader() {
  random_.shuffle(followers_);
  replicate_write();
  const milliseconds lag = timeouts(random_.between(50, 80));
  const Heal slow = delay(followers_, {leader_}, lag);
  send(followers_.back(), Op::read);
  if (one_in(3)) {
    const Op op = any_op();
    send(random_.one_of(present()), op);
  }
  wait(lag, 3 * lag);
  transfer(leader_, followers_.front(), 20ms);
  provoke_stale_read(leader_, await_election({leader_}, lag));
  wait(lag, lag);
  heal(slow);
}

// One follower lags while the others commit. It receives a read before and after a write, and must not serve the second
// read with the read index of the first.
void Generator::lagging_follower() {
  const std::string follower = random_.one_of(followers_);
  const milliseconds lag = timeouts(random_.between(30, 70));
  const Heal slow = delay({leader_}, {follower}, lag);
  for (int left = 2; left > 0; --left) {
    read_in_all_modes(follower, random_key(Op::read));
    wait(lag / 8, lag / 3);
    provoke_stale_read(follower, leader_);
    wait(2 * lag, 3 * lag);
  }
  heal(slow);
}

// The followers' responses take longer than an election, and the leader is paused meanwhile. When it resumes, it first
// receives responses from its own term, and may mistake them for the confirmation of a pending read.
void Generator::delayed_heartbeat_responses() {
  const std::string old = leader_;
  const Heal slow = delay(followers_, {old}, timeouts(random_.between(300, 500)) + 200ms);
  wait(timeouts(30), timeouts(60));
  absences_.push_back({{old}, pause({old})});
  await_leader();
  provoke_stale_read(old, leader_);
  end_absences();
  wait(timeouts(100) + 200ms, timeouts(300) + 200ms);
  heal(slow);
}

// Messages between the leader and one follower arrive out of order while clients write. Then the other nodes are
// killed, so that nobody repairs what the last messages do to the receiver.
void Generator::reordered_messages() {
  random_.shuffle(followers_);
  Names sender{leader_}, receiver{followers_.front()};
  if (one_in(4)) std::swap(sender, receiver);
  const milliseconds lag = timeouts(200);
  const Heal reordering = delay(sender, receiver, lag, /*reorder=*/true);
  for (int left = 10; left > 0; --left) {
    invoke(leader_, Op::write);
    wait(lag / 30, lag / 15);
  }
  const Heal crash = kill(without(present(), receiver));
  wait(lag + 100ms, lag + 200ms);
  heal(reordering);
  heal(crash);
}

}  // namespace ordeal::harness::generate
