// One server: connects the protocol core with disk, network and clients. One thread (that of the loop), except for the
// storage thread in LogWriter and the snapshot thread in SnapshotMaker.
//
//   HTTP --write, read--> Node --propose, read, tick, step--> raft::Raft
//                          |<------------- Effects ----------------|
//                          |--> Lanes --> LogWriter (disk), Peers (network), kv::Store --> answers to clients
//
// Everything that happens in one turn of the loop is collected and becomes one batch of effects at its end. So under
// load many requests share one AppendEntries, one fdatasync and one round of ReadIndex.
//
// node.cc: start, loop and applying entries; node_clients.cc: requests of clients; node_reports.cc: status and metrics;
// node_identity.cc: which cluster this is, and whether this server has lost its data.

#pragma once

#include <functional>
#include <memory>
#include <string>

#include "target-raftd/daemon/flags.h"
#include "target-raftd/daemon/lanes.h"
#include "target-raftd/daemon/log_writer.h"
#include "target-raftd/daemon/membership.h"
#include "target-raftd/daemon/metrics.h"
#include "target-raftd/daemon/proposals.h"
#include "target-raftd/daemon/reads.h"
#include "target-raftd/daemon/requests.h"
#include "target-raftd/daemon/snapshot_maker.h"
#include "target-raftd/daemon/transfers.h"
#include "target-raftd/daemon/watchers.h"
#include "target-raftd/net/peers.h"
#include "target-raftd/raft/event_reporter.h"

namespace raftd::daemon {

class Node {
 public:
  // Opens the data folder, listens for the other servers and takes part in the cluster. `on_failure` is called at most
  // once, from the loop, if the disk fails or has lost what this server had promised. After that no request may be
  // answered. Throws std::runtime_error if the server cannot start.
  Node(boost::asio::io_context& loop, const Flags& flags, std::function<void(std::string why)> on_failure);
  ~Node();
  Node(const Node&) = delete;
  Node& operator=(const Node&) = delete;

  // Each calls `done` exactly once, within the deadline, and possibly before it returns.
  void write(const kv::Command& command, Requests::Done done);
  void read(std::string key, ReadLevel level, Requests::Done done);
  using Respond = std::function<void(const HttpResponse&)>;
  void change(const raft::MembershipChange& change, Respond done);
  void transfer(raft::NodeId to, Respond done);

  // Returns what this server has applied, however old that is.
  Value read_local(std::string_view key) const { return store_.get(key); }

  // The stream of changes after that revision, as this server applies them; nullopt: after the newest one that it
  // knows.
  HttpResponse watch(std::optional<std::uint64_t> from);

  StatusReport status() const;
  MetricsReport metrics() const;

 private:
  struct Ticker;

  void start_threads();
  void start_network();
  Lanes::Duties duties();

  std::optional<Answer> refuse_again(const kv::Command& command) const;
  void propose(std::string command, RequestId request);
  void forward(raft::NodeId leader, std::string command, RequestId request);
  void on_forward(std::string command, std::function<void(net::Outcome)> reply);
  bool overloaded() const;
  bool removed() const;

  void on_tick();
  void schedule_pump();
  void pump();
  void apply(const raft::Entry& entry);
  void install(raft::LogPosition position, kv::Store store);
  void answer_reads();
  void refuse_reads(raft::ReadId id);
  void consider_snapshot();
  void on_snapshot_saved(raft::Snapshot snapshot);
  void identify_cluster();
  void learn_incarnation(std::uint64_t incarnation);
  void identified(std::uint64_t up_to);
  void on_lost_folder(raft::NodeId by, std::uint64_t incarnation);
  void note_changes();
  static void print_event(const std::string& object);
  void fail(const std::string& why);

  boost::asio::io_context& loop_;
  const Flags flags_;
  std::unique_ptr<storage::DataFolder> folder_;
  kv::Store store_;
  raft::Index applied_index_ = 0;
  raft::Term applied_term_ = 0;
  Requests requests_;
  Proposals proposals_;
  Reads reads_;
  Transfers transfers_;
  Watchers watchers_{[this] { schedule_pump(); }};
  SnapshotPolicy snapshot_policy_;
  bool making_snapshot_ = false;
  std::uint64_t incarnation_ = 0;  // as stored in the data folder, or being written to it
  std::uint64_t identifying_ = 0;  // the job that stores it; 0: none
  raft::Term identified_in_ = 0;   // the last term in which this server has proposed one

  std::unique_ptr<raft::Raft> raft_;
  raft::EventReporter events_;
  Lanes lanes_;
  Membership membership_;
  std::unique_ptr<net::Peers> peers_;
  std::unique_ptr<LogWriter> writer_;
  std::unique_ptr<SnapshotMaker> snapshot_maker_;
  std::unique_ptr<Ticker> ticker_;

  std::function<void(std::string)> on_failure_;
  bool pump_scheduled_ = false;
  bool failed_ = false;
  raft::Status noted_;
  Histogram fsync_;
  std::uint64_t leader_changes_ = 0;
  std::uint64_t snapshots_made_ = 0;
  // Tells posted functions, which may outlive this object, whether it still exists.
  std::shared_ptr<bool> alive_ = std::make_shared<bool>(true);
};

}  // namespace raftd::daemon
