#include "target-raftd/raft/simulation/options.h"

#include <fmt/core.h>

#include "target-raftd/raft/simulation/dice.h"

namespace raftd::simulation {
namespace {

constexpr Time ticks(std::uint64_t count) {
  return count * tick_length;
}

using PerMille = std::uint64_t;

void draw_protocol(Options& o, Dice& dice) {
  o.heartbeat_ticks = static_cast<int>(dice.between(1, 2));
  // Long enough that healthy servers do not suspect a healthy leader.
  o.election_timeout_ticks = 2 * o.heartbeat_ticks + 1 + static_cast<int>(dice.below(7));
  o.max_batch_bytes = dice.one_of<std::size_t>({1, 64, 200, 1 << 20});
  o.max_inflight = dice.one_of<int>({1, 2, 4, 16});
  o.pre_vote = dice.chance(800);
  o.check_quorum = dice.chance(800);
  o.lease = o.check_quorum && dice.chance(700);
  o.drift = dice.one_of<PerMille>({0, 50, 200});
  o.snapshot_every = dice.one_of<std::uint64_t>({0, 4, 15, 50});
  o.snapshot_tail = dice.one_of<std::uint64_t>({0, 3, 20});
  o.snapshot_chunk_bytes = dice.one_of<std::size_t>({100, 300, 1 << 20});
  o.promotion_lag = dice.one_of<std::uint64_t>({2, 20, 1000});
}

void draw_faults(Options& o, Dice& dice) {
  o.delay = dice.between(1, tick_length);
  o.lost = dice.one_of<PerMille>({0, 0, 20, 100, 300});
  o.late = dice.one_of<PerMille>({0, 20, 100, 300});
  o.repeated = dice.one_of<PerMille>({0, 20, 100, 300});
  o.kept = dice.one_of<PerMille>({0, 100, 400});
  o.disk = dice.one_of<Time>({1, tick_length / 2, tick_length, 4 * tick_length});
  o.snapshot_time = dice.one_of<Time>({1, ticks(1), ticks(8)});
  o.joined_inputs = dice.one_of<PerMille>({0, 200, 700});
  o.apply = dice.one_of<Time>({0, 0, tick_length, 5 * tick_length});
  o.after_disk = dice.one_of<PerMille>({0, 500, 1000});
  o.crash_every = dice.one_of<Time>({0, ticks(8), ticks(15), ticks(30), ticks(80)});
  o.partition_every = dice.one_of<Time>({0, ticks(10), ticks(20), ticks(40), ticks(80)});
  o.pause_every = dice.one_of<Time>({0, 0, ticks(20), ticks(40)});
  o.usurp_every = dice.one_of<Time>({0, 0, ticks(25)});
  o.disk_fault_every = dice.one_of<Time>({0, 0, ticks(40)});
  o.disk_loss_every = dice.one_of<Time>({0, 0, ticks(100)});
  o.aim_at_leader = dice.one_of<PerMille>({0, 500, 900});
  o.change_every = dice.one_of<Time>({0, ticks(8), ticks(20), ticks(60)});
  o.transfer_every = dice.one_of<Time>({0, 0, ticks(15), ticks(50)});
  o.quiet_topology = dice.chance(400);
}

// The mistakes of an operator.
void draw_slips(Options& o, Dice& dice) {
  o.late_starts = dice.one_of<PerMille>({0, 0, 0, 300});
  o.mistype_every = dice.one_of<Time>({0, 0, ticks(30), ticks(80)});
  o.old_copy_every = dice.one_of<Time>({0, 0, ticks(20), ticks(60)});
}

}  // namespace

Options draw_options(std::uint64_t seed) {
  // Not the generator that the run itself uses, so that a new option does not change what a run does with the others.
  Dice dice(seed ^ 0x6f7074696f6e73);
  Options o;
  o.seed = seed;
  o.servers = dice.one_of<std::uint64_t>({1, 2, 3, 3, 3, 3, 4, 5, 5, 7});
  o.learners = dice.one_of<std::uint64_t>({0, 0, 0, 0, 1, 2});
  o.clients = dice.between(1, 6);
  o.duration = ticks(dice.between(100, 300));
  draw_protocol(o, dice);
  draw_faults(o, dice);
  o.reads = dice.one_of<PerMille>({100, 400, 700});
  o.lease_reads = dice.one_of<PerMille>({0, 500, 1000});
  o.answers_lost = dice.one_of<PerMille>({0, 50, 200});
  draw_slips(o, dice);
  return o;
}

std::string describe(const Options& o) {
  std::string text = fmt::format(
      "seed {}: {} voters, {} learners, {} clients, {} ticks; heartbeat {}, election timeout {}, pre-vote {}, check "
      "quorum {}, lease {}, drift {}; batch {} bytes, {} in flight; snapshot every {}, tail {}, chunk {}, time {}, "
      "promotion lag {}; ",
      o.seed, o.servers, o.learners, o.clients, o.duration / tick_length, o.heartbeat_ticks, o.election_timeout_ticks,
      o.pre_vote, o.check_quorum, o.lease, o.drift, o.max_batch_bytes, o.max_inflight, o.snapshot_every,
      o.snapshot_tail, o.snapshot_chunk_bytes, o.snapshot_time, o.promotion_lag);
  return text + fmt::format(
                    "delay {}, lost {}, late {}, repeated {}, kept {}; disk {}, joined inputs {}, apply {}, after disk "
                    "{}; every: crash {}, partition {}, pause {}, usurp {}, disk fault {}, disk loss {}, change {}, "
                    "transfer {}; "
                    "mistyped directory {}, old copy {}; late starts {}; "
                    "aimed at the leader {}, quiet topology {}; reads {}, by lease {}, responses lost {}",
                    o.delay, o.lost, o.late, o.repeated, o.kept, o.disk, o.joined_inputs, o.apply, o.after_disk,
                    o.crash_every, o.partition_every, o.pause_every, o.usurp_every, o.disk_fault_every,
                    o.disk_loss_every, o.change_every, o.transfer_every, o.mistype_every, o.old_copy_every,
                    o.late_starts, o.aim_at_leader, o.quiet_topology, o.reads, o.lease_reads, o.answers_lost);
}

}  // namespace raftd::simulation
