// One simulated machine: a raft server with its disk, its clock and its key-value store. It does what the shell does in
// a real daemon: it performs the effects of the protocol, in the two lanes that raft::Effects describes. One thread.

#pragma once

#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "target-raftd/kv/store.h"
#include "target-raftd/raft/acquaintances.h"
#include "target-raftd/raft/event_reporter.h"
#include "target-raftd/raft/raft.h"
#include "target-raftd/raft/simulation/clock.h"
#include "target-raftd/raft/simulation/disk.h"
#include "target-raftd/raft/simulation/invariants.h"
#include "target-raftd/raft/simulation/lease_watch.h"
#include "target-raftd/raft/simulation/network.h"
#include "target-raftd/raft/simulation/world.h"

namespace raftd::simulation {

class Machine {
 public:
  Machine(World& world, Network& network, Invariants& invariants, raft::NodeId id, raft::Configuration bootstrap);

  void start();
  void crash();  // does nothing if it is down
  void pause(Time duration) { paused_until_ = world_.timeline.now() + duration; }
  // The next write to the disk fails, and `stop` is called, which has to crash the machine.
  void fail_disk(std::function<void()> stop) { disk_fails_ = std::move(stop); }
  // It will never start again, and nobody will ever read its disk.
  void lose_disk();
  // mistype_folder(): the operator starts the server with the path of an empty folder. correct_folder(): the operator
  // has noticed, and starts it with its own folder.
  void mistype_folder();
  void correct_folder();
  // While the machine is down, the end of its log is cut off at `up_to`. False: not possible, because of a snapshot.
  bool restore_copy(raft::Index up_to);

  // meets(): whether this machine accepts `other` as the server that it knows. give_up(): what a refused server does.
  bool meets(const Machine& other);
  void give_up();

  raft::NodeId id() const { return id_; }
  bool up() const { return raft_.has_value(); }
  bool lost() const { return lost_; }
  bool leads() const { return up() && raft_->status().role == raft::Role::leader; }
  const raft::Raft& raft() const { return *raft_; }
  raft::Status status() const { return raft_->status(); }
  raft::Index applied() const { return applied_; }
  const Disk& disk() const { return folder().disk; }
  bool mistyped() const { return mistyped_ != nullptr; }
  bool knows(const Machine& other) const { return own_.acquaintances.met().contains(other.id_); }

  // Calls `event` after `delay`, unless the machine has crashed by then; if it is paused, it calls it later.
  void after(Time delay, std::function<void()> event);

  void receive(const raft::Envelope& envelope);

  // nullopt: another command was committed in its place, or this machine does not know the outcome. If the machine
  // crashes first, WriteDone is never called.
  using WriteDone = std::function<void(std::optional<kv::Result>)>;
  raft::Proposal write(const kv::Command& command, WriteDone done);

  // The read was answered from the state up to `shown`, for the index `read_index`; nullopt: it was refused.
  struct Shown {
    raft::Index read_index = 0;
    raft::Index shown = 0;
  };
  using ReadDone = std::function<void(std::optional<Shown>)>;
  void read(raft::ReadId id, raft::ReadMode mode, ReadDone done);

  // The requests of an operator.
  std::variant<raft::Accepted, raft::ChangeRefusal> change(const raft::MembershipChange& change);
  std::optional<raft::TransferRefusal> transfer(raft::NodeId server);

 private:
  struct Folder {
    Disk disk;
    raft::Acquaintances acquaintances{0, {}};  // counts as durable at once
  };
  // The empty folder, with its own Invariants. What a server does with it must not count for the cluster, so the
  // invariants of the cluster go on looking at the real folder.
  struct Mistyped {
    Mistyped(const raft::Configuration& bootstrap, raft::NodeId id)
        : folder{.disk = Disk(bootstrap)}, invariants(statistics, bootstrap) {
      invariants.watch(id, folder.disk);
    }
    Folder folder;
    Statistics statistics;
    Invariants invariants;
  };
  struct PendingWrite {
    raft::Term term = 0;
    WriteDone done;
  };
  struct PendingRead {
    std::optional<raft::Index> index;  // set when the protocol has confirmed the read
    ReadDone done;
    raft::Index committed_before = 0;
    bool by_lease = false;
  };
  // The duties of the lane that does not wait for this server's disk.
  struct Duties {
    std::optional<raft::Snapshot> install;
    std::vector<raft::Entry> committed;
    std::vector<raft::ReadyRead> ready_reads;
    std::vector<raft::ReadId> refused_reads;
    std::uint64_t batch = 0;  // the disk's batch that has to be durable first; 0: none
    Time not_before = 0;
  };

  Folder& folder() { return mistyped_ ? mistyped_->folder : own_; }
  const Folder& folder() const { return mistyped_ ? mistyped_->folder : own_; }
  Disk& storage() { return folder().disk; }
  Invariants& judge() { return mistyped_ ? mistyped_->invariants : invariants_; }

  raft::Config config();
  void tick();
  void changed();
  void take();
  void trace_effects(const raft::Effects& effects);
  void send(const std::vector<raft::Envelope>& messages);
  void plan_disk();
  void disk_done();

  // --- machine_state.cc: the state machine and its snapshots
  void restore(const raft::Snapshot& snapshot);
  void plan_duties(Duties duties);
  void perform_duties();
  void perform(const Duties& duties);
  void apply(const raft::Entry& entry);
  void ready(const raft::ReadyRead& read);
  void answer_reads();
  void make_snapshot();
  void snapshot_saved(const raft::Snapshot& snapshot);

  World& world_;
  Network& network_;
  Invariants& invariants_;
  const raft::NodeId id_;
  const raft::Configuration bootstrap_;

  Folder own_;
  std::unique_ptr<Mistyped> mistyped_;  // null: the server runs with its own folder
  Clock clock_;
  std::uint64_t starts_ = 0;  // how often the machine has started; events of an earlier start are ignored
  Time paused_until_ = 0;
  std::function<void()> disk_fails_;
  bool lost_ = false;

  std::optional<raft::Raft> raft_;
  raft::EventReporter events_;
  raft::Role role_ = raft::Role::follower;
  int ticks_handing_over_ = 0;
  LeaseWatch lease_watch_;
  std::uint64_t log_losses_ = 0;
  bool take_is_planned_ = false;

  kv::Store store_;
  raft::Index applied_ = 0;
  std::deque<Duties> duties_;
  bool duties_are_planned_ = false;
  bool making_snapshot_ = false;
  std::map<raft::Index, PendingWrite> writes_;
  std::map<raft::ReadId, PendingRead> reads_;
};

}  // namespace raftd::simulation
