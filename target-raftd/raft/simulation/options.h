// The parameters of one simulation, drawn from its seed, so that every seed tests another mixture ("swarm testing": a
// fault that is switched off in some runs lets them reach states that it would otherwise mask). Plain values.

#pragma once

#include <cstdint>
#include <string>

namespace raftd::simulation {

// Simulated time. A server's clock ticks about every `tick_length` units.
using Time = std::uint64_t;
inline constexpr Time tick_length = 1000;

struct Options {
  std::uint64_t seed = 0;
  std::uint64_t servers = 3;   // voters at the start
  std::uint64_t learners = 0;  // learners at the start
  std::uint64_t clients = 3;
  Time duration = 0;  // how long faults happen

  int heartbeat_ticks = 1;
  int election_timeout_ticks = 10;
  std::size_t max_batch_bytes = 0;
  int max_inflight = 0;
  bool pre_vote = true;
  bool check_quorum = true;
  bool lease = false;       // leases last as long as the drift allows; only with check_quorum
  std::uint64_t drift = 0;  // by how many per mille a clock is too fast or too slow, at most

  std::uint64_t snapshot_every = 0;  // entries; 0: never
  std::uint64_t snapshot_tail = 0;   // entries that stay in the log behind a snapshot
  std::size_t snapshot_chunk_bytes = 0;
  Time snapshot_time = 0;  // longest time to write a snapshot
  std::uint64_t promotion_lag = 0;

  Time delay = 0;              // longest delay of an ordinary message
  std::uint64_t lost = 0;      // per mille of messages that are lost
  std::uint64_t late = 0;      // per mille of messages that take up to 50 times as long, and so overtake each other
  std::uint64_t repeated = 0;  // per mille of messages that arrive twice
  std::uint64_t kept = 0;      // per mille of messages that are kept, and may arrive again much later
  Time disk = 0;               // longest time to write one batch
  std::uint64_t joined_inputs = 0;  // per mille of inputs whose effects are taken later, together with those of others
  Time apply = 0;                   // longest time until committed entries are applied and reads are answered
  std::uint64_t after_disk = 0;     // per mille of batches whose committed entries wait for this server's own disk

  // Mean time between faults of each kind; 0: never.
  Time crash_every = 0;
  Time partition_every = 0;
  Time pause_every = 0;
  Time usurp_every = 0;  // a leader is cut off while another server is about to take its place
  Time disk_fault_every = 0;
  Time disk_loss_every = 0;         // a disk is gone for ever
  Time mistype_every = 0;           // a server is started with an empty folder, for a while
  Time old_copy_every = 0;          // a follower's log is put back from a copy
  std::uint64_t late_starts = 0;    // per mille of servers that start late
  std::uint64_t aim_at_leader = 0;  // per mille of faults that hit a leader

  // Mean time between requests of the operator; 0: never.
  Time change_every = 0;
  Time transfer_every = 0;

  bool quiet_topology = false;  // after the faults, a lasting partition in which some majority is connected

  std::uint64_t reads = 0;         // per mille of a client's operations that are reads
  std::uint64_t lease_reads = 0;   // per mille of reads that a lease may confirm
  std::uint64_t answers_lost = 0;  // per mille of answers that never reach the client, which then retries
  int patience_doublings = 5;      // how often a client doubles its timeout when attempts fail

  Time election_timeout() const { return static_cast<Time>(election_timeout_ticks) * tick_length; }
};

Options draw_options(std::uint64_t seed);
std::string describe(const Options& options);

}  // namespace raftd::simulation
