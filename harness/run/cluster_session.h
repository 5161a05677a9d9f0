// A cluster under test from its start to its end, whether a plan or a scenario torments it. Starts and watches the
// nodes, asks them after healing whether they serve again, reads all keys for the last time, and stops them. All of it
// is recorded, so that the run can be judged by its folder alone.
//
//   start()  ->  whatever the owner does to the nodes  ->  restart_ended_nodes()  ->  await_recovery()
//            ->  read_at_the_end()  ->  end_history()  ->  stop()
//
// Must be made in the sandbox (run_in_sandbox_with_log() in run_life.h). Only one thread may call it, except for say(),
// which any thread may call. If a thread that the session owns fails, for example because the disk is full, the next of
// these functions throws its exception.

#pragma once

#include <atomic>
#include <exception>
#include <filesystem>
#include <functional>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include "harness/cluster/hosts/hosts.h"
#include "harness/cluster/nodes/node_processes.h"
#include "harness/cluster/probes/target_control.h"
#include "harness/cluster/sandbox/sandbox.h"
#include "harness/record/directory/run_directory.h"
#include "harness/record/events/recorder.h"
#include "harness/run/before_start.h"
#include "harness/run/load/read_back.h"
#include "harness/run/machine/machine_watch.h"
#include "harness/spec/plan/plan.h"
#include "harness/spec/target/target.h"
#include "nemesis/inject/injector.h"

namespace ordeal::harness {

class HistoryDigest;
class PacketRecorder;
class RunSampler;

// What a run takes from the world outside. A deterministic run must know it before the simulation starts.
struct RunOrigin {
  std::string command;  // that repeats the run
  std::string started;  // UTC
  Build build;
  bool records_packets;
  std::vector<std::string> missing{};  // as in Results
};
RunOrigin origin_of(const Target& target, const std::filesystem::path& binary, const std::string& command);

struct SessionOptions {
  const Plan& plan;  // including its seed; all references must outlive the session
  const Target& target;
  const std::filesystem::path& binary;  // the target's program
  const RunDirectory& folder;
  RunOrigin origin;
  Mechanisms mechanisms;  // the nodes are prepared for these
  bool uses_firewall = false;
  // Prints a line for the terminal, with its time; called from any thread.
  std::function<void(const std::string&)> print;
  const Hosts* hosts = nullptr;  // the machines of the nodes; nullptr: they run in the sandbox
  bool corrupts_files = false;
  bool is_search = false;  // one of many runs, so it saves time on samples and on stopping the nodes
};

class ClusterSession {
 public:
  explicit ClusterSession(SessionOptions options);
  ~ClusterSession();
  ClusterSession(const ClusterSession&) = delete;
  ClusterSession& operator=(const ClusterSession&) = delete;

  // True: all nodes are ready. False: a node crashed during setup; the cluster is stopped, and only the verdict
  // remains. Throws ClusterError if the cluster does not come up for another reason, unless the disk is to blame.
  [[nodiscard]] bool start();
  // Without sending an operation, waits until the nodes are ready and have a leader, or until the recovery bound.
  // False: no leader was seen.
  bool await_readiness();
  // Call it when all faults are healed. Also starts nodes again that ended by themselves.
  void restart_ended_nodes();
  void start_nodes_that_are_down();  // likewise, without marking the end of the faults
  // As a supervisor would, restarts the nodes that have exited with one of the target's `exit-messages`. Any thread.
  void restart_declared_exits(const nemesis::Nodes& except);
  // Reads `probe` at every node until it answers. Process numbers from `first_process` on must be unused.
  // False: a node did not recover.
  bool await_recovery(const workloads::Operation& probe, checker::Process first_process,
                      std::chrono::nanoseconds within);
  // To be called instead after a violation. Recovery is not judged then; only the last reads need nodes that answer.
  void await_majority(const workloads::Operation& probe, checker::Process first_process);
  // Asks the nodes that serve again.
  void read_at_the_end(const std::vector<workloads::Operation>& reads, const ReadBackOptions& options);
  void end_history();
  void stop();
  // After the checks: keeps samples.csv only if the run failed or its checks need it, and writes failure.pcap if it was
  // requested.
  void save_observations(const RunDirectory& folder, const Results& results, const HistoryDigest& history);

  // Writes a line to ordeal.log and to the terminal.
  void say(const std::string& line);
  // Says and records what a check has seen while the run goes on.
  void tell_violation(const checker::Finding& violation, bool ends_load);
  // Whether a signal asks for an early end. This is recorded once, in whatever phase it came, since it may have cut
  // short what that phase would have shown.
  bool interrupted();
  bool interruption_recorded() const { return interruption_recorded_; }
  bool lost_a_node() const { return lost_a_node_; }  // whether one has ended by itself, which no fault explains
  void rethrow_failures() const;                     // of the threads that the session owns

  const Target& target() const { return target_; }  // with the running adapter of its client
  std::vector<Endpoint> endpoints() const;
  Recorder& recorder() { return recorder_; }
  NodeProcesses& cluster() { return cluster_; }
  std::unique_ptr<nemesis::Injector> make_injector();  // for its nodes, wherever they run; the session must outlive it
  TargetControl& control() { return control_; }
  ClusterObserver& observer() { return cluster_.observer(); }

 private:
  std::unique_ptr<NodeProcesses> make_nodes();
  bool start_nodes();
  void tell(const NodeRecovery& node);
  void node_exited(const NodeExit& exit);
  AskOptions ask_options() const;
  bool checks_need_samples() const;

  const SessionOptions options_;
  std::mutex restart_mutex_;
  bool restarts_nodes_ = true;  // guarded by the mutex above
  mutable std::mutex cluster_failure_mutex_;
  std::exception_ptr cluster_failure_;  // what node_exited() caught; guarded by the mutex above
  std::atomic<bool> lost_a_node_ = false;
  // In the order in which they are made; they are destroyed in reverse.
  const std::unique_ptr<Network> network_;  // nullptr: the hosts have their own
  Target target_;                           // never changes after construction
  Recorder recorder_;
  const std::unique_ptr<NodeProcesses> nodes_;
  NodeProcesses& cluster_;
  MachineWatch machine_;
  TargetControl control_;
  std::unique_ptr<RunSampler> sampler_;      // nullptr: the nodes run on hosts
  std::unique_ptr<PacketRecorder> packets_;  // nullptr: likewise, or not requested
  bool interruption_recorded_ = false;
  checker::Process next_process_ = 0;
  std::vector<Endpoint> recovered_;  // the nodes that served or redirected after healing
};

}  // namespace ordeal::harness
