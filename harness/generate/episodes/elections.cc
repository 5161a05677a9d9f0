// Episodes that inject faults between the phases of an election.

#include "harness/generate/episodes/generator.h"

#include <fmt/format.h>

namespace ordeal::harness::generate {

using namespace std::chrono_literals;

// Messages to the followers are slow when the leader is cut off. So several are candidates at the same time, votes
// arrive in later terms, and the new leader receives reads before it has committed anything.
void Generator::slow_election() {
  const std::string key = random_key(Op::write);
  const Heal slow = delay(present(), followers_, timeouts(random_.between(10, 30)));
  invoke(leader_, Op::write, key);
  const Heal partition = cut({leader_}, followers_);
  if (!one_in(4)) read_in_all_modes(await_election({leader_}, 500ms + timeouts(600)), key);
  for (int left = 3; left > 0; --left) {
    wait(timeouts(20), timeouts(120));
    for (const std::string& node : random_subset(followers_)) send(node, Op::read, key);
  }
  heal(slow);
  heal(partition);
}

// Leadership is transferred to a node whose messages are slow, and all others restart between their votes and its first
// entry. Only their votes record its term. Nodes whose votes it does not need may receive nothing, and campaign in the
// same term. The others continue without the elected node, which later leads again.
void Generator::restart_voters() {
  const std::string elected = take_follower(), key = fresh_key();
  const Names voters = present();
  followers_.push_back(elected);
  const milliseconds lag = timeouts(random_.between(30, 60));
  replicate_write();
  const auto [unaware, aware] = split(present(), voters_ - majority());
  const Heal slow = delay({elected}, voters, lag), one_way = one_in(3) ? Heal{} : drop(aware, unaware);
  const std::string requested = let("now");
  transfer(leader_, elected, lag);
  // Some servers open a connection for their vote request, which takes one more delay.
  await_all({fmt::format("now > {} + {}", requested, (lag / 3 + (one_in(4) ? 2 : 1) * lag).count())}, std::nullopt);
  send(elected, Op::write, key);
  const Heal crash = stop(voters, Failure::restart);
  absences_.push_back({{elected}, cut({elected}, voters)});
  for (const Heal& fault : {slow, one_way, crash}) heal(fault);
  await_leader();
  invoke(leader_, Op::write, key);
  end_absences();
  wait(timeouts(60), timeouts(200));
  await_leader();
  transfer(leader_, elected, 500ms);
  wait_briefly();
  invoke(elected, Op::read, key);
}

// The votes for a candidate take so long that they may arrive during its next candidacy. By then the voters no longer
// receive from it, and have held an election of their own.
void Generator::delayed_votes() {
  const std::string candidate = take_follower();
  replicate_write();
  const milliseconds lag = timeouts(random_.between(150, 250));
  // The leader's request for the transfer must not be delayed, so its vote is prevented instead.
  const Heal slow = delay(followers_, {candidate}, lag), to_leader = drop({candidate}, {leader_});
  transfer(leader_, candidate, 20ms);
  const Heal to_followers = drop({candidate}, followers_), from_leader = drop({leader_}, {candidate});
  send(candidate, Op::write);
  wait(lag, lag + timeouts(100));
  wait_for_status_polls(1);
  heal({to_followers, to_leader, from_leader, slow});
}

// Only two nodes can be elected. They cannot reach each other, and need the same votes. One receives its responses
// later than the other, so its requests reach the voters in any phase: before they vote, after that, or when they
// already follow the winner.
void Generator::competing_candidates() {
  if (voters_ < 5) return slow_election();  // without the leader and its rival, neither would have a majority
  random_.shuffle(followers_);
  const auto [rivals, voters] = split(followers_, 2);
  const Heal apart = cut({rivals.front()}, {rivals.back()});
  const Heal slow = delay(voters, {rivals.front()}, timeouts(random_.between(25, 45)));
  const Heal slower = delay(voters, {rivals.back()}, timeouts(random_.between(60, 90)));
  const Heal behind = cut({leader_}, voters);
  replicate_write();
  const Heal paused = pause({leader_});
  await_election({leader_}, timeouts(500));
  wait(timeouts(150), timeouts(150));
  for (const std::string& rival : rivals) send(rival, Op::write);
  wait_for_status_polls(1);
  heal({apart, behind, slow, slower});
  heal(paused);
}

// One follower loses the leader and becomes a candidate, while the others still receive heartbeats. If they elect the
// candidate, the leader finds out late, and must not trust its lease meanwhile.
void Generator::disruptive_candidate() {
  random_.shuffle(followers_);
  const Names candidate{followers_.back()};
  replicate_write();
  const Heal slow = delay(followers_, {leader_}, timeouts(random_.between(25, 45)));
  const Heal partition = cut({leader_}, candidate);
  provoke_stale_read(leader_, await_election(without(present(), candidate), timeouts(230)));
  wait(timeouts(30), timeouts(30));
  heal({slow, partition});
}

}  // namespace ordeal::harness::generate
