// The seam between a script and the outside world. The executor, the fault driver and the triggers reach time,
// processes and the network only through these interfaces. run_script.cc connects them to a real cluster, and
// run/testing/fake_environment.h to a model in virtual time.

#pragma once

#include <functional>
#include <future>
#include <map>
#include <stop_token>
#include <string>
#include <vector>

#include "checker/audit/events.h"
#include "checker/groups/topology.h"
#include "harness/cluster/clients/client.h"
#include "harness/cluster/groups/group_watch.h"
#include "harness/cluster/probes/resource_usage.h"
#include "harness/record/events/recorder.h"
#include "harness/run/executor/scheduler.h"
#include "harness/run/load/client_progress.h"
#include "harness/spec/script/cluster_status.h"
#include "harness/spec/script/script.h"
#include "nemesis/inject/control.h"
#include "nemesis/inject/injector.h"
#include "nemesis/inject/point.h"

namespace ordeal::nemesis {
class UndoLog;
}

namespace ordeal::harness {

// Everything in it must outlive its users.
struct Environment {
  Scheduler& scheduler;
  nemesis::Cluster& cluster;
  nemesis::Injector& injector;
  nemesis::Control& control;
  ClusterStatus& status;
  Recorder& recorder;
  std::function<void(const std::string&)> log = [](const std::string&) {};  // any thread
  std::function<ResourceUsage(const nemesis::Node&)> resources{};
  std::function<void(const std::vector<nemesis::Point>&)> save_points = [](const auto&) {};  // as in points_file.h
  // Called for each of those points that is a file operation, while it waits. Any thread, but one at a time.
  std::function<void(const nemesis::Node&, const nemesis::Point&, const nemesis::UndoLog&)> before_file_operation =
      [](const auto&, const auto&, const auto&) {};
  std::function<void()> before_corruption = [] {};                    // any thread
  std::function<bool()> faults_are_suspended = [] { return false; };  // any thread
  // Called every now and then, while no fault begins or ends, with the nodes whose processes or disks a fault affects.
  std::function<void(const nemesis::Nodes& affected)> restart_nodes{};
};

struct BulkCounts {
  std::uint64_t ok = 0, fail = 0, info = 0;
  std::string last_error{};
};

// The clients of a script. Only the executor's thread calls them, except for send() and the functions for audits.
class Clients {
 public:
  virtual ~Clients() = default;
  // The call names its nodes as n1, n2, ... The completion arrives within the time that Client::invoke guarantees.
  // If a call that is not recorded fails, its value is the text of the last response, if there was one.
  virtual std::future<checker::Event> send(const script::Call& call) = 0;
  // Returns a function that sends the call. Any thread may call it, once.
  virtual std::function<std::future<checker::Event>()> prepare(const script::Call& call) {
    return [this, call] { return send(call); };
  }
  // Like send(). No request starts after a stop was requested, and the result arrives when the last one has completed.
  virtual std::future<BulkCounts> send_bulk(const script::Bulk& bulk, std::stop_token stop) = 0;
  // Pauses or resumes the background load. False: operations from before the pause are still open.
  virtual bool switch_load(bool on) = 0;
  // As in run/load/load.h. Without a load, nobody waits.
  virtual void expect_progress(const nemesis::Nodes& nodes) = 0;
  virtual LoadProgress load_progress() const = 0;

  // What a write of the probe key needs besides a majority of the group under test.
  virtual std::vector<checker::Quorum> other_quorums() const { return {}; }
  virtual std::vector<GroupState> listed_groups() const { return {}; }
  // Like send() for a call that is not recorded, but with its key moved into this group instead of that under test.
  virtual std::future<checker::Event> send_to(const checker::Group&, const script::Call& call) { return send(call); }
  // For audits; any thread.
  // Reads the keys in their order. Follows no redirect, and records nothing.
  virtual std::future<checker::Replica> read_replica(const nemesis::Node& node, const std::vector<std::string>& keys,
                                                     bool is_local) = 0;
  virtual std::vector<std::string> other_keys() const { return {}; }  // of the load, if they are no registers
  virtual checker::GroupKeys keys_under_test() const { return {}; }
  virtual std::uint64_t value_bytes(const std::string& /*key*/) const { return 0; }  // the largest that it was given
  virtual checker::Process auditor_process() { return 0; }
  virtual bool has_running_load() const { return false; }
  virtual void hold_load(bool /*is_held*/) {}  // like switch_load(), and independent of it; never blocks
};

}  // namespace ordeal::harness
