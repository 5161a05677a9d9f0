// The disk of one simulated server: what is durable, and the batches on their way. One thread at a time.
//
// It performs the disk's lane of raft::Effects, duties 1 to 3. Batches are written in order, several may be under way,
// and a crash keeps any prefix of what was under way: nothing, all of it, or a batch of which only the first duties
// and some entries made it. Snapshots that the server makes itself are written beside that, whole or not at all, so a
// crash may find a snapshot that is ahead of the log, or a log that was not compacted yet.

#pragma once

#include <deque>
#include <vector>

#include "target-raftd/raft/raft.h"
#include "target-raftd/raft/simulation/dice.h"
#include "target-raftd/raft/simulation/options.h"

namespace raftd::simulation {

class Disk {
 public:
  struct Batch {
    raft::Effects effects;     // only what belongs to this lane, and the messages that leave at once
    std::uint64_t number = 0;  // from 1
    Time done_at = 0;
    bool planned = false;  // an event at done_at is planned already
  };

  // The disk of a new server, which knows this configuration before it has a log.
  explicit Disk(raft::Configuration bootstrap);

  // Accepts a batch at `now`; returns its number. It takes `duration`, beside earlier ones, but never ends before them.
  std::uint64_t write(raft::Effects effects, Time now, Time duration);

  // The first batch under way, if no event is planned for its end yet.
  const Batch* first_unplanned();

  // The first batch is durable. Returns what is left of it: its messages, and what to tell the server.
  raft::Effects finish_first();
  std::uint64_t last_finished() const { return finished_; }
  bool finished(std::uint64_t number) const { return number <= finished_; }

  // The messages that may leave at once: those before which no hard state is still under way.
  std::vector<raft::Envelope> take_messages_at_once();

  // save() keeps a snapshot unless a newer one is there; compact() drops the entries that it makes superfluous.
  void save(const raft::Snapshot& snapshot);
  void compact(raft::LogPosition base);

  // Loses what was not durable, or keeps some of it. True: a batch was torn.
  bool crash(Dice& dice);

  // Puts back an earlier copy of the log, from when it ended at `up_to`. False: not done, as a snapshot is newer.
  bool restore_copy(raft::Index up_to);

  // What storage finds at start: a log that does not fit the snapshot is dropped (§7).
  raft::Persisted recover();

  // What recover() would find.
  const raft::HardState& hard_state() const { return durable_.hard_state; }
  raft::LogPosition snapshot() const { return durable_.snapshot.meta.position; }
  raft::LogPosition last() const;
  bool holds(raft::LogPosition committed) const;
  const raft::Configuration& configuration() const;
  // The configuration that an earlier copy of the log, which ended at `up_to`, would put in force again.
  const raft::Configuration& configuration_at(raft::Index up_to) const;

 private:
  struct InForce {
    raft::Index index = 0;  // in force from this index on
    raft::Configuration configuration;
  };

  void drop_log();
  void write_entries(const std::vector<raft::Entry>& entries, std::size_t count);
  bool stores(raft::LogPosition position) const;
  bool log_fits() const { return stores(snapshot()); }

  raft::Persisted durable_;
  std::vector<InForce> configurations_;  // of the log behind its base
  std::deque<Batch> under_way_;
  std::uint64_t written_ = 0;
  std::uint64_t finished_ = 0;
};

}  // namespace raftd::simulation
