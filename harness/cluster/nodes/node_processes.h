// The node processes of a run: starts them in their namespaces, watches them, and stops them.
//
//   run folder/nodes/n1/stdout.log, stderr.log   kept over restarts; the harness adds a line at each start and end:
//                                                "--- ordeal: starting n1 at 3.210 s: raftd --id=1 ..."
//   run folder/nodes/n1/data/                    the node's ${data}, kept over restarts
//
// A node consists of the process that was started, which leads a session of its own, and of everything that it started.
// Its exit is noticed at once, whatever caused it. It runs with an empty signal mask, default signal handlers, standard
// input from /dev/null, no other inherited descriptor, and its folder as working directory.
//
// Threads: every function may be called from any thread. One internal thread waits for exits; most listeners are
// called there.

#pragma once

#include <atomic>
#include <chrono>
#include <condition_variable>
#include <exception>
#include <filesystem>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "harness/cluster/leader/peer_packet.h"
#include "harness/cluster/nodes/cluster_error.h"
#include "harness/cluster/probes/cluster_observer.h"
#include "harness/cluster/probes/node_probe.h"
#include "harness/cluster/probes/traffic_capture.h"
#include "harness/cluster/sandbox/sandbox.h"
#include "harness/record/results/results.h"
#include "harness/spec/target/target.h"
#include "nemesis/inject/cluster.h"
#include "nemesis/inject/disk/outside_file.h"
#include "os/process.h"

namespace ordeal::harness {

class GroupWatch;
struct CapturedValue;
struct NodeDescription;
struct ResourceUsage;

class NodeProcesses : public nemesis::Cluster {
 public:
  using RunClock = std::function<std::chrono::nanoseconds()>;  // time since the run began; any thread
  // Functions that are called on certain occasions; each may be empty. They must be quick, and must not call
  // stop_all().
  struct Listeners {
    std::function<void(const NodeExit&)> exit{};
    std::function<void(const nemesis::Node&, pid_t)> began{};   // a life began; called before its exit can be reported
    std::function<void(const nemesis::Node&)> program_ended{};  // one program of it was killed alone, and starts again
    std::function<void(const nemesis::Node&)> emptied{};        // the node's data folder was emptied, between two lives
    decltype(NodeProbe::elsewhere) ask_elsewhere{};             // for a derived class whose nodes run on other machines
    std::function<void(const CapturedValue&)> captured{};
    std::function<void(const nemesis::OutsideFile&)> outside_file{};  // must not throw
  };

  // `binary`: what find_binary() found. A network_namespace of -1 in a node means that it stays in the present one
  // (tests). The last `spares` nodes are spares: nodes() leaves them out, and only start_anew() starts them.
  // `watch_disks` enables disk(), by watching the system calls of each node.
  NodeProcesses(const Target& target, std::vector<SandboxNode> nodes, std::filesystem::path binary,
                std::filesystem::path run_folder, RunClock clock, Listeners listeners, int spares = 0,
                bool watch_disks = false);
  ~NodeProcesses() override;  // kills what still runs
  NodeProcesses(const NodeProcesses&) = delete;
  NodeProcesses& operator=(const NodeProcesses&) = delete;

  ClusterObserver& observer() { return *observer_; }
  GroupWatch& group_watch() { return *group_watch_; }
  void watch_groups();                               // once the cluster is set up; throws ClusterError
  std::vector<nemesis::Node> serving_nodes() const;  // those to which clients connect

  // From the next start on, nodes are started so that set_clocks() works. Must be called before any node starts.
  void control_clocks() { controls_clocks_ = true; }
  void intercept_reads() { intercepts_reads_ = true; }  // likewise, so that disk() can make reads fail
  // Returns when every node's ready probe has answered as wanted. Throws ClusterError if a node does not do so in time
  // (with its last answer), or exits (with its status), and adds its last lines of output.
  void await_ready(std::chrono::nanoseconds within);
  void await_ready(std::chrono::nanoseconds within, const std::vector<nemesis::Node>& nodes);
  // Fills in the node's values. Throws ClusterError if a command's program is not found.
  NodeProbe question(const nemesis::Node& node, const ProbeSpec& question) const;
  NodeProbe question(const nemesis::Node& node, const ProbeSpec& question, const MemberVariables& member) const;
  // Tries a setup step once, and stores what it captures. Returns the request and why it failed; empty: it succeeded.
  boost::asio::awaitable<std::string> try_step(nemesis::Node node, SetupStep step, std::chrono::milliseconds timeout);
  std::string try_step_and_wait(const nemesis::Node& node, const SetupStep& step, std::chrono::milliseconds timeout);
  void store_captured(const CapturedValue& value);  // without calling the listener
  std::shared_ptr<const ClusterAccess> access() const { return access_; }
  NodeProbes probes_of(const nemesis::Node& name) const;
  // Sends SIGCONT and the target's stop signal to every node, and SIGKILL to what is left after `grace`. These exits
  // are expected. Returns the nodes that had to be killed. Afterwards nothing can be started.
  virtual std::vector<nemesis::Node> stop_all(std::chrono::milliseconds grace = std::chrono::seconds(5));
  // After stop_all(): starts the node again, on whatever its data directory holds now. No listener is called any more.
  void start_alone(const nemesis::Node& node);
  // Makes sure that data_folder() holds what the node has on disk now.
  virtual void fetch_data(const nemesis::Node& /*node*/) {}
  virtual ResourceUsage resources(const nemesis::Node& node) const;
  // Starts to capture what arrives at all nodes. This object must outlive the result.
  virtual std::unique_ptr<TrafficCapture> capture_traffic();
  // Captures the packets between the nodes, from the first call of the result on.
  virtual PeerPacketSource capture_peer_packets();
  // What ended a thread that watches the nodes; nullptr: they are watched.
  virtual std::exception_ptr failure() const { return nullptr; }

  std::string endpoint(const nemesis::Node& node) const;  // the address for clients: "10.77.0.1:8100"
  std::shared_ptr<const ClusterGuide> guide() const;      // for the clients, which must end before this object does
  // In the order of time. An exit is expected if expect_exit() announced it and it was no crash: a node that dies of
  // SIGSEGV or SIGABRT while it is being stopped did so by itself.
  std::vector<NodeExit> exits() const;

  // Functions for changes of the membership. Each server number is used only once; the first nodes have 1, 2, ...
  std::vector<nemesis::Node> all_nodes() const;  // including the spares
  nemesis::Nodes spares() const;                 // with roles: the nodes that could join the group under test
  NodeVariables variables(const nemesis::Node& node) const;  // as of its last start; or for its first one
  int new_number() { return next_number_.fetch_add(1); }
  // Kills whatever runs there, empties the data folder, and starts the node as server `number`, with the target's
  // arguments for a server that joins. ${members} are the nodes `beside` and itself. Until it is ready for the first
  // time it may give up: an exit without a crash is expected, since the others may be cut off from it. Throws like
  // start(). `first`, unless it is empty, becomes the first node in its variables. With roles, only the replica of
  // the group under test becomes a new server; if no role runs that replica, the node is not touched.
  virtual void start_anew(const nemesis::Node& node, int number, const nemesis::Nodes& beside,
                          const nemesis::Node& first);
  // Makes it a spare, and kills it unless it also serves other roles or groups.
  virtual void retire(const nemesis::Node& node);
  // Like retire(), but with the stop signal first. True: the node was running, and needed no SIGKILL.
  bool stop_and_retire(const nemesis::Node& node);
  // For a cluster whose nodes are all retired. These make the first nodes members again, with empty data directories,
  // or else one node the only member. They start nothing.
  void prepare_restore(bool repeats_setup);
  void prepare_recovery(const nemesis::Node& survivor);
  void add_arguments_once(const nemesis::Node& node, const std::vector<std::string>& arguments);  // for its next start
  void write_files(const nemesis::Node& node, const std::vector<NodeFile>& files) const;          // throws ClusterError
  void move_server(const nemesis::Node& from, const nemesis::Node& to);  // see nemesis::Control
  // Notes that the node, which runs on another machine, was started anew there as server `number`, or retired.
  void note_place(const nemesis::Node& node, int number, bool spare);

  std::vector<nemesis::Node> nodes() const override;  // without the spares
  std::vector<nemesis::Node> members() const override;
  nemesis::GroupFate fate_of_group() const override;
  std::map<std::string, nemesis::GroupView> groups() const override;
  bool stores_data(const nemesis::Node& node) const override { return has_duty(target_, node, &Role::stores); }
  std::optional<nemesis::Node> leader() const override { return observer_->leader(); }
  void observe_leader_closely(bool closely) override { observer_->observe_leader_closely(closely); }
  std::vector<std::filesystem::path> outputs(const nemesis::Node& node) const override;
  std::string address(const nemesis::Node& node) const override;
  int network_namespace(const nemesis::Node& node) const override;
  std::filesystem::path hosts_file(const nemesis::Node& node) const override;
  std::optional<std::uint16_t> peer_port(const nemesis::Node& node) const override;
  int stop_signal() const override { return target_.stop_signal; }
  std::optional<std::chrono::milliseconds> stops_within() const override;
  std::chrono::milliseconds ready_within() const override;
  std::filesystem::path data_folder(const nemesis::Node& node) const override;
  nemesis::NodeDisk* disk(const nemesis::Node& node) const override;
  // What the target needs before a first start will be done again before the next one. Throws ClusterError.
  std::uintmax_t empty_data(const nemesis::Node& node) override;
  // Finds them by session, by parentage and, for daemons, by their environment (process_table.h). Zombies do not count.
  std::vector<pid_t> processes(const nemesis::Node& node) const override;
  // Among the processes of the node those whose command line matches what the target's file says.
  nemesis::RunningProgram program(const nemesis::Node& node, const std::string& name) const override;
  void expect_kill(const nemesis::Node& node, const std::vector<pid_t>& processes) override;
  void program_ended(const nemesis::Node& node) override;
  void expect_exit(const nemesis::Node& node) override;
  void blame_slow_stop(const nemesis::Node& node) override;
  // Allows the node to end by itself in its present life, because something was done to it. An exit without a crash is
  // then expected, and what it writes from now on is no alarm (log_alarms.h). After a disk error, that ends once the
  // node has kept serving for some seconds, except for what mentions the error.
  virtual void permit_exit(const nemesis::Node& node, std::string_view why);
  // Call this before each request to remove the node, and after its response, if there is one. Until start_anew(), the
  // node may refuse to start. If the target's removed servers exit, it gets a permit in all its lives, because a server
  // that is down learns of its removal only later. After a rejection, the permit ends once the node has kept serving.
  enum class Removal : std::uint8_t { requested, rejected, accepted };
  virtual void expect_removal(const nemesis::Node& node, Removal stage);
  // From now on, a log line that matches the pattern is no alarm, and a crash with it is expected. Such an exit has
  // that line as its `last_lines`. This outlasts a restart, which may come just before the failpoint is enabled.
  void expect_crash(const nemesis::Node& node, const std::string& role, const std::string& pattern);
  void restart_after_expected_crashes();                       // throws like start()
  bool has_exited_by_design(const nemesis::Node& node) const;  // and is down, but may be started again
  std::optional<os::ExitStatus> await_exit(const nemesis::Node& node, std::chrono::milliseconds within) override;
  std::optional<os::ExitStatus> end_of(const nemesis::Node& node) override;
  // Same command line and data folder as before, unless set_version() changed something. First kills what is left of
  // the previous life. Throws ClusterError if the node is running or cannot be executed. Does nothing for a spare.
  void start(const nemesis::Node& node) override;
  void watch_readiness(const nemesis::Node& node) override;  // asks every 2 ms; every 20 ms if that takes a command
  std::optional<std::chrono::steady_clock::time_point> ready_since(const nemesis::Node& node) const override;
  void set_version(const nemesis::Node& node, bool other) override;
  std::optional<std::string> why_not_ready(const nemesis::Node& node, std::chrono::milliseconds within) override;
  // Both throw std::runtime_error if the machine refuses.
  void set_clocks(const nemesis::Node& node, const nemesis::ClockSetting& setting) override;
  nemesis::ClockReport read_clocks(const nemesis::Node& node) const override;

 protected:
  // For a derived class whose nodes run on other machines. It reports here what happens to them there, so that all
  // functions above work for these nodes, too.
  void began_elsewhere(const nemesis::Node& node, pid_t process);
  void ended_elsewhere(const NodeExit& exit);
  void forget_lives_elsewhere();  // no more reports will come
  void emptied_elsewhere(const nemesis::Node& node) const;
  void report_outside_file(const nemesis::OutsideFile& file) const;

 private:
  struct Node;     // the state of a node and of its present life
  struct Monitor;  // the internal thread with its loop
  struct Unready {
    nemesis::Node node;
    std::string why;
  };

  Node& at(const nemesis::Node& name) const;
  std::vector<Unready> unready(std::chrono::nanoseconds within, const std::vector<nemesis::Node>& nodes);
  bool exits_when_removed() const { return target_.members && target_.members->removed_ends; }
  void launch_one(Node& node);
  void mark_rearrangement();
  std::vector<ReadyProbe> ready_probes(const Node& node) const;
  void prepare_node(const Node& node, const Target& target, const NodeVariables& variables, bool first);
  void begin_start_steps(Node& node);
  boost::asio::awaitable<void> run_start_steps(Node& node, pid_t life, std::vector<SetupStep> steps);
  boost::asio::awaitable<std::string> poll_until_ready(const Node& node, std::chrono::milliseconds pause,
                                                       std::chrono::steady_clock::time_point deadline,
                                                       std::function<bool()> lives);
  std::uintmax_t empty_data(Node& node, const std::string& directory = "");
  const Role* replica_role() const;  // of the group under test
  void require_startable(Node& node);
  void watch(Node& node, os::Process process);
  void record_end(Node& node, pid_t pid, int wait_status);
  struct ExpectedCrash {
    std::string line, role;
  };
  std::optional<ExpectedCrash> expected_crash(const Node& node) const;
  boost::asio::awaitable<void> watch_for_survival(Node& node);
  boost::asio::awaitable<void> kill_when_halted(Node& node);
  boost::asio::awaitable<void> end_permits_of_survivor(Node& node);
  bool has_panicked(const Node& node, const os::ExitStatus& status) const;
  bool explain_exit(const Node& node, NodeExit& exit) const;
  void tell_end(Node& node, const NodeExit& exit);
  pid_t life_of(const Node& node) const;
  void signal_all_of(const Node& node, int signal) const;
  bool kill_all_of(const Node& node);

  const Target target_;
  const std::optional<Target> other_;   // the target with the settings of its other version
  const os::Descriptor own_namespace_;  // the network namespace of the harness, where the clients run
  const std::vector<NodeDescription> descriptions_;
  const RunClock clock_;
  const Listeners listeners_;
  std::atomic<int> next_number_;
  std::atomic<bool> controls_clocks_ = false, intercepts_reads_ = false, is_unobserved_ = false;
  std::vector<std::unique_ptr<Node>> nodes_;  // elements are never added or removed later
  std::shared_ptr<ClusterAccess> access_;
  std::unique_ptr<GroupWatch> group_watch_;
  std::unique_ptr<ClusterObserver> observer_;

  std::mutex starting_;  // held while a node starts; taken before mutex_
  bool closed_ = false;  // guarded by starting_
  mutable std::mutex mutex_;
  std::condition_variable ended_;  // notified when a node has ended
  std::vector<NodeExit> exits_;    // guarded by mutex_
  std::unique_ptr<Monitor> monitor_;
};

}  // namespace ordeal::harness
