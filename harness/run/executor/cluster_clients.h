// The clients of a real cluster: the background load, and those that a script's steps name. Each group runs on an event
// loop with a thread of its own. One thread calls this class.

#pragma once

#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/run/cluster_session.h"
#include "harness/run/executor/bulk_clients.h"
#include "harness/run/executor/environment.h"
#include "harness/run/load/load.h"

namespace ordeal::harness {

class ClusterClients final : public Clients {
 public:
  ClusterClients(const script::Script& script, ClusterSession& session);  // the session must outlive it
  ~ClusterClients() override;                                             // waits for open operations

  std::future<checker::Event> send(const script::Call& call) override { return prepare(call)(); }
  std::function<std::future<checker::Event>()> prepare(const script::Call& call) override;
  std::future<BulkCounts> send_bulk(const script::Bulk& bulk, std::stop_token stop) override;
  bool switch_load(bool on) override;
  void expect_progress(const nemesis::Nodes& nodes) override;
  LoadProgress load_progress() const override { return load_ ? load_->progress() : LoadProgress(); }
  std::future<checker::Replica> read_replica(const nemesis::Node& node, const std::vector<std::string>& keys,
                                             bool is_local) override;
  std::vector<std::string> other_keys() const override;
  checker::GroupKeys keys_under_test() const override;
  std::uint64_t value_bytes(const std::string& key) const override;
  checker::Process auditor_process() override;
  bool has_running_load() const override;
  void hold_load(bool is_held) override;
  std::vector<checker::Quorum> other_quorums() const override;
  std::vector<GroupState> listed_groups() const override;
  std::future<checker::Event> send_to(const checker::Group& group, const script::Call& call) override;

  Load* load() { return load_.get(); }  // nullptr: the script has none

  // Call these when the load has stopped.
  workloads::Operation probe();                     // a read that shows whether a node serves
  std::vector<workloads::Operation> final_reads();  // of all keys, the newest first
  const AcknowledgedWrites& acknowledged() const { return acknowledged_; }
  checker::Process next_process() const;  // the first number that was never used

 private:
  struct StepClients;

  ClientOptions options_for(const script::Call& call) const;

  nemesis::Node entry_for(const nemesis::Node& node) const;
  void note_value_bytes(const std::string& key, std::uint64_t bytes);
  void track_leaders(const checker::Event& event);
  nemesis::Nodes leaders() const;

  ClusterSession& session_;
  const bool uses_only_leaders_;
  mutable std::mutex leaders_mutex_;
  nemesis::Nodes leaders_;  // whose last report was that they lead; guarded by the mutex
  std::unique_ptr<workloads::Generator> generator_;
  std::unique_ptr<Load> load_;
  std::unique_ptr<StepClients> steps_;
  std::unique_ptr<BulkClients> bulk_;  // nullptr: the script has no such step
  AcknowledgedWrites acknowledged_;
  const std::uint64_t load_value_bytes_;
  const bool has_other_keys_;

  mutable std::mutex mutex_;  // guards the rest
  // The keys of the steps' recorded calls and acknowledged bulk writes, each with the index of its last write.
  std::map<std::string, std::uint64_t> step_keys_;
  std::map<std::string, std::uint64_t> large_keys_;  // of steps, with the size of their values
  std::optional<checker::Process> auditor_process_;
  bool is_switched_off_ = false, is_held_ = false;
};

}  // namespace ordeal::harness
