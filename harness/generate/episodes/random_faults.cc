// The episode in which everything is random: which nodes the leader reaches, what is slow, and which nodes fail.

#include "harness/generate/episodes/generator.h"

#include <array>

namespace ordeal::harness::generate {

using namespace std::chrono_literals;

// Some nodes may remain absent, so that the next faults meet a cluster that is already degraded.
void Generator::random_faults() {
  invoke_some(1);
  inject_random_faults();
  await_leader();
  invoke_some(2);
  for (const Absence& absence : absences_) {
    if (absence.responds && one_in(2)) provoke_stale_read(random_.one_of(absence.nodes), leader_);
  }
  if (!absences_.empty() && one_in(3)) write_many();
  if (!absences_.empty() && one_in(2)) rely_on_returning_nodes(/*leaderless=*/one_in(6));
  end_absences(/*all=*/one_in(2));
  if (one_in(2)) wait_briefly();
  await_leader();
}

void Generator::inject_random_faults() {
  random_.shuffle(followers_);
  auto [near, far] = split(followers_, random_.below(followers_.size() + 1));  // as seen from the leader
  near.push_back(leader_);
  for (const std::string& learner : learners_) (far.empty() || !one_in(4) ? near : far).push_back(learner);

  Heal slow_disk, slow_link, partition, one_way, bridge;
  if (!followers_.empty() && one_in(4)) {  // delayed packets may arrive after the next election
    const milliseconds lag = timeouts(random_.one_of(std::array{10, 40, 120, 350}));
    const Names some = split(followers_, 1 + random_.below(followers_.size())).first;
    slow_link = one_in(2) ? delay({leader_}, some, lag) : delay(some, {leader_}, lag);
  }
  if (uses_disk_faults_ && one_in(4)) {
    const milliseconds lag = random_.one_of(std::array{20ms, 60ms, 200ms});
    slow_disk = slow_disks(one_in(2) ? near : followers_, lag);
  }
  if (!far.empty() && !one_in(4)) {
    if (one_in(4)) {
      one_way = drop({leader_}, far);
    } else if (far.size() > 1 && one_in(3)) {  // one node reaches both sides, and may vote for both
      bridge = cut(near, without(far, {far.back()}));
    } else {
      partition = cut(near, far);
    }
  }
  maybe_jump_clocks(near);
  for (std::uint64_t left = 1 + random_.below(4); left > 0; --left) {
    const Op op = one_in(6) ? Op::read : Op::write;
    send(one_in(4) ? random_.one_of(present()) : leader_, op);
  }
  if (one_in(8)) write_many();
  if (!one_in(4)) wait_briefly();

  constexpr std::array weighted{Failure::none,        Failure::kill,          Failure::kill,    Failure::pause,
                                Failure::pause,       Failure::power_failure, Failure::restart, Failure::restart,
                                Failure::restart_all, Failure::transfer};
  fail_nodes(slow_disk.names.empty() || one_in(2) ? random_.one_of(weighted) : Failure::power_failure);
  if (!bridge.names.empty()) {
    wait_briefly();
    invoke_some(3);
  }
  for (const Heal& fault : {slow_disk, slow_link, one_way, bridge}) heal(fault);
  leave_a_majority(partition, near, far);
}

void Generator::fail_nodes(Failure failure) {
  if (failure == Failure::transfer && target_.transfer && !followers_.empty()) {
    transfer(leader_, followers_.front(), 500ms);
    provoke_stale_read(leader_, followers_.front());
  }
  const Names victims = victims_of(failure);
  if (victims.empty()) return;
  if (failure == Failure::restart || failure == Failure::restart_all) {
    restart(victims);
  } else {
    absences_.push_back({.nodes = victims, .fault = stop(victims, failure), .responds = failure == Failure::pause});
    if (failure == Failure::pause) send(leader_, Op::read);  // the node serves this read when it resumes
  }
  // Some nodes that are voting, or have just voted, lose what they have not synced.
  const Names voters = one_in(3) ? random_subset(without(followers_, victims)) : Names{};
  if (voters.empty()) return;
  wait_briefly();
  restart(voters);
}

Names Generator::victims_of(Failure failure) {
  const Names some = random_subset(followers_);
  if (failure == Failure::none || failure == Failure::transfer) return {};
  if (failure == Failure::restart_all) return present();
  if (failure == Failure::restart) return one_in(2) || some.empty() ? joined(some, {leader_}) : some;
  return one_in(3) ? joined(some, {leader_}) : Names{leader_};
}

// If one side of the partition is a majority, it continues alone. Otherwise the partition heals, and if that is not
// enough, all nodes return.
void Generator::leave_a_majority(const Heal& partition, const Names& near, const Names& far) {
  const auto is_majority = [&](const Names& nodes) {
    return without(nodes, with_non_voters(absent())).size() >= majority();
  };
  if (!partition.names.empty() && (is_majority(far) || is_majority(near))) {
    if (is_majority(far) && one_in(2)) send(leader_, Op::read);
    absences_.push_back({.nodes = is_majority(far) ? near : far, .fault = partition, .responds = true});
    return;
  }
  heal(partition);
  if (!is_majority(joined(near, far))) end_absences();
}

}  // namespace ordeal::harness::generate
