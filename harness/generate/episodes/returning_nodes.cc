// Episodes in which nodes miss what the others do, and then return.

#include "harness/generate/episodes/generator.h"

namespace ordeal::harness::generate {

using namespace std::chrono_literals;

// The leader is left alone or with the largest minority, and accepts writes that must never become visible. The others
// elect a new leader. Returns the minority, with the old leader last.
Names Generator::isolate_leader(int writes) {
  random_.shuffle(followers_);
  const std::string old = leader_;
  const auto [loyal, others] = split(followers_, one_in(2) ? voters_ - majority() - 1 : 0);
  Names minority = joined(joined(loyal, learners_), {old});
  invoke(old, Op::write);
  const Heal partition = cut(minority, others);
  for (int left = writes; left > 0; --left) send(old, Op::write);
  const Heal paused = one_in(2) ? pause({old}) : Heal{};
  maybe_jump_clocks({old});
  absences_.push_back({minority, partition});
  await_leader();
  provoke_stale_read(old, leader_);
  heal(paused);
  return minority;
}

void Generator::let_catch_up(const std::string& node) {
  end_absences();
  if (!reports(target_, "commit_index")) return;
  await_all({node + ".commit_index >= " + leader_ + ".commit_index"}, 1500ms, /*may_not_happen=*/true);
}

// The majority writes fewer or more entries than the old leader did. Then the minority must truncate its logs, and the
// truncation must survive a restart.
void Generator::depose_leader() {
  const Names minority = isolate_leader(/*writes=*/one_in(4) ? 3 : 20);
  wait_for_status_polls(1);
  for (std::uint64_t left = random_.below(8); left > 0; --left) invoke(leader_, Op::write);
  if (!one_in(3)) restart(minority);  // otherwise messages that were sent to them meanwhile may still arrive
  if (one_in(3)) return rely_on_returning_nodes(/*leaderless=*/one_in(6));
  let_catch_up(minority.back());
  wait_for_status_polls(3);
  invoke(leader_, Op::write);
  if (one_in(2)) restart(minority);
  wait_for_status_polls(2);
}

// A truncation must also reset what a server knows about its log: how far it is durable, which peer has which part, and
// which client waits for which entry. So the old leader leads again, without a restart that would clear its memory, and
// writes at the truncated indexes. Then that write depends on its disk alone.
void Generator::reelect_leader() {
  const std::string old = isolate_leader(/*writes=*/20).back();
  let_catch_up(old);
  transfer(leader_, old, 500ms);
  await_leader();
  const auto [holders, partition] = cut_to_bare_majority();
  rely_on_one_disk(partition, holders, slow_disks({leader_}, 300ms));
}

// The leader reaches only one node of a bare majority. It cannot commit, and the majority needs the vote of that node,
// which still receives heartbeats. The majority is fully connected, so it must make progress.
void Generator::bridge_partition() {
  if (voters_ < 4) return depose_leader();  // the leader and the bridge would be a majority
  random_.shuffle(followers_);
  const auto [quorum, rest] = split(followers_, majority());
  if (!rest.empty()) absences_.push_back({rest, kill(rest)});
  const std::string old = leader_;
  absences_.push_back({{old}, cut({old}, split(quorum, 1).second)});
  send(old, Op::write);
  await_leader();
  provoke_stale_read(old, leader_);
  wait_briefly();
  commit();
}

// The successor is down, or behind a one-way partition. The others must make progress without it, and later with it.
void Generator::failed_transfer() {
  const Names successor{take_follower()};
  const bool is_down = one_in(2);
  if (is_down) {
    absences_.push_back({successor, one_in(2) ? kill(successor) : pause(successor)});
  } else {
    absences_.push_back({successor, one_in(4) ? drop({leader_}, successor) : drop(successor, present())});
  }
  transfer(leader_, successor.front(), 100ms);
  if (is_down) commit();  // Raft allows a node that keeps starting elections to block writes
  wait(timeouts(30), timeouts(250));
  invoke(leader_, Op::write);
  rely_on_returning_nodes(/*leaderless=*/!one_in(3));  // the terms differ now, which matters only in an election
}

// A follower misses so much that it needs many messages or a snapshot. While these cross a slow link, another node
// becomes the leader, and has different data to send.
void Generator::catch_up_under_two_leaders() {
  const Names behind{take_follower()};
  const Heal crash = kill(behind);
  write_large(leader_, 3 + random_.below(2), /*fresh_keys=*/true);  // so that the snapshot grows
  write_many();
  for (int left = 6; left > 0; --left) invoke(leader_, Op::write);
  const milliseconds lag = one_in(2) ? 5ms : 15ms;
  absences_.push_back({behind, delay(present(), behind, lag)});
  heal(crash);
  for (int left = 3; left > 0; --left) {
    wait(4 * lag, 20 * lag);
    const bool transfers = target_.transfer && !one_in(4);
    transfers ? transfer(leader_, followers_.front(), 200ms) : restart({leader_});
    // No leader is required here: the follower may have caught up, and be the leader by now.
    const std::string elected = await_election(behind, timeouts(400));
    for (int writes = 6; writes > 0; --writes) invoke(elected, Op::write);
    if (transfers) std::swap(leader_, followers_.front());
  }
}

// A majority hides the mistakes of one node. So when the absent nodes return, as many others as possible are killed.
// The cluster then depends on the logs of the returning nodes: while they catch up, or after that and a restart; as
// followers, or with one of them as the leader. `leaderless`: the remaining nodes must also hold an election.
void Generator::rely_on_returning_nodes(bool leaderless) {
  const Names returning = without(absent(), learners_);
  if (returning.empty()) return;
  Names leaving = present();
  random_.shuffle(leaving);
  leaving.resize(voters_ - majority());
  leaving = joined(leaving, without(learners_, absent()));
  const Heal slow = one_in(4) ? delay(returning, present(), 60ms) : Heal{};
  const std::string successor = random_.one_of(returning);
  const bool kills_first = leaderless || one_in(5);
  const Heal early_crash = kills_first ? kill(leaving) : Heal{};
  if (leaderless) restart(without(present(), leaving));
  end_absences();
  wait(50ms, 300ms + timeouts(150));
  if (one_in(2)) restart(returning);
  absences_.push_back({leaving, kills_first ? early_crash : kill(leaving)});
  heal(slow);
  await_leader();
  commit();
  if (!target_.transfer || one_in(2)) return;
  transfer(leader_, successor, 500ms);
  invoke(successor, Op::read);
  await_leader();
  commit();
}

}  // namespace ordeal::harness::generate
