// Fixed sequences of faults, for races that the grammar composes too rarely. They start on an idle, healthy cluster
// with at least three voters.

#include <fmt/format.h>

#include "harness/spec/generate/episodes/generator.h"

namespace ordeal::harness::generate {

using namespace std::chrono_literals;

void Generator::themed_episode(Theme::Kind kind) {
  using G = Generator;
  constexpr void (G::* by_kind[])(){&G::alternating_majorities, &G::restart_voters,       &G::delayed_votes,
                                    &G::competing_candidates,   &G::disruptive_candidate, &G::lagging_leader,
                                    &G::reordered_messages,     &G::failed_transfer};
  random_.shuffle(voters_);
  (this->*by_kind[static_cast<std::size_t>(kind)])();
  verify();
}

// Gives the reachable followers the time to receive the write, so that any of them can be elected.
void Generator::replicate_write() {
  invoke(leader_, Op::write);
  wait(20ms, 40ms);
}

// Leadership is transferred to a node whose messages are slow, and all others restart between their votes and its first
// entry. Only their votes record its term. Nodes whose votes it does not need may receive nothing, and campaign in the
// same term. The others continue without the elected node, which later leads again.
void Generator::restart_voters() {
  const std::string elected = pick(followers()), key = fresh_key();
  const Names voters = without(present(), {elected});
  const milliseconds lag = timeouts(random_.between(30, 60));
  replicate_write();
  const auto [unaware, aware] = split(joined(joined({leader_}, voters), {elected}), largest_minority());
  const Heal slow = delay({elected}, voters, lag), one_way = one_in(3) ? Heal{} : drop(aware, unaware);
  const std::string requested = let("now");
  transfer(leader_, elected, lag);
  // Some servers open a connection for their vote request, which takes one more delay.
  await_all({fmt::format("now > {} + {}", requested, (lag / 3 + (one_in(4) ? 2 : 1) * lag).count())}, std::nullopt);
  send(elected, Op::write, key);
  const Heal down = crash(voters);
  absences_.push_back({{elected}, cut({elected}, voters)});
  for (const Heal& fault : {slow, one_way, down}) heal(fault);
  await_leader();
  invoke(leader_, Op::write, key);
  heal_everything();
  wait(timeouts(60), timeouts(200));
  await_leader();
  transfer(leader_, elected, 500ms);
  wait(timeouts(10), timeouts(200));
  invoke(elected, Op::read, key);
}

// The votes for a candidate take so long that they may arrive during its next candidacy. By then the voters no longer
// receive from it, and have held an election of their own.
void Generator::delayed_votes() {
  const std::string candidate = pick(followers());
  const Names voters = without(followers(), {candidate});
  replicate_write();
  const milliseconds lag = timeouts(random_.between(150, 250));
  // The leader's request for the transfer must not be delayed, so its vote is prevented instead.
  const Heal slow = delay(voters, {candidate}, lag), to_leader = drop({candidate}, {leader_});
  transfer(leader_, candidate, 20ms);
  wait(timeouts(10), timeouts(10));  // some servers respond before the candidate has sent its requests
  const Heal to_followers = drop({candidate}, voters), from_leader = drop({leader_}, {candidate});
  send(candidate, Op::write);
  wait(lag, lag + timeouts(100));
  wait_for_status_polls(1);
  heal({to_followers, to_leader, from_leader, slow});
}

// Only two nodes can be elected. They cannot reach each other, and need the same votes. One receives its responses
// later than the other, so its requests reach the voters in any phase: before they vote, after that, or when they
// already follow the winner.
void Generator::competing_candidates() {
  if (voters_.size() < 5) return elect();  // without the leader and its rival, neither would have a majority
  const auto [rivals, voters] = split(followers(), 2);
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
  const Names candidate{followers().back()};
  replicate_write();
  const Heal slow = delay(followers(), {leader_}, timeouts(random_.between(25, 45)));
  const Heal partition = cut({leader_}, candidate);
  provoke_stale_reads({leader_}, await_election(without(present(), candidate), timeouts(230)));
  wait(timeouts(30), timeouts(30));
  heal({slow, partition});
}

// The followers' messages take so long that the leader barely stays in office. After a leadership transfer, it keeps
// receiving the responses and requests that they sent while it was the leader.
void Generator::lagging_leader() {
  replicate_write();
  const milliseconds lag = timeouts(random_.between(50, 80));
  const Heal slow = delay(followers(), {leader_}, lag);
  send(followers().back(), Op::read);
  wait(lag, 3 * lag);
  transfer(leader_, followers().front(), 20ms);
  provoke_stale_reads({leader_}, await_election({leader_}, lag));
  wait(lag, lag);
  heal(slow);
}

// Messages between the leader and one follower arrive out of order while clients write. Then the other nodes are
// killed, so that nobody repairs what the last messages do to the receiver.
void Generator::reordered_messages() {
  Names sender{leader_}, receiver{followers().front()};
  if (one_in(4)) std::swap(sender, receiver);
  const milliseconds lag = timeouts(200);
  const Heal reordering = delay(sender, receiver, lag, /*reorder=*/true);
  const Heal of_responses = one_in(2) ? delay(receiver, sender, lag / 2, /*reorder=*/true) : Heal{};
  for (int left = 10; left > 0; --left) {
    invoke(leader_, Op::write);
    wait(lag / 30, lag / 15);
  }
  const Heal down = crash(without(present(), receiver));
  wait(lag + 100ms, lag + 200ms);
  heal({reordering, of_responses});
  heal(down);
}

// The successor starts a term of which nobody hears, and falls behind. The next election needs its vote.
void Generator::failed_transfer() {
  const Names successor{pick(followers())}, others = without(voters_, successor);
  const Heal one_way = drop(successor, others);
  transfer(leader_, successor.front(), 100ms);
  wait(timeouts(120), timeouts(250));
  invoke(leader_, Op::write);
  const auto [leaving, staying] = split(shuffled(others), largest_minority());
  absences_.push_back({leaving, crash(leaving)});
  restart(one_in(3) ? staying : joined(staying, successor));  // discards the messages that wait to be sent
  heal(one_way);
  await_leader();
  commit();
}

}  // namespace ordeal::harness::generate
