// What the nemesis needs of a cluster; harness/cluster implements it. All functions may be called from any thread.

#pragma once

#include <sys/types.h>

#include <chrono>
#include <csignal>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "nemesis/inject/clock/clock_report.h"
#include "nemesis/plan/clock_skew.h"
#include "nemesis/plan/cluster_view.h"
#include "nemesis/plan/event.h"
#include "nemesis/plan/fault.h"
#include "os/exit_status.h"

namespace ordeal::nemesis {

class NodeDisk;
class PacketWatch;

// One of the programs of which a node consists, as the target's file names them.
struct RunningProgram {
  std::vector<pid_t> processes{};  // empty: it does not run
  bool supervised = false;         // something in the node starts it again when it was killed
};

// What has become of the keys of the group under test.
enum class GroupFate : std::uint8_t {
  intact,
  resized,  // by a split, or by taking over another group
  merged,   // no node lists the group any more, and another group holds its keys
};

class Cluster {
 public:
  virtual ~Cluster() = default;

  virtual std::vector<Node> nodes() const = 0;                   // n1, n2, ...
  virtual std::optional<Node> leader() const = 0;                // as last observed; nullopt: unknown
  virtual std::vector<Node> members() const { return nodes(); }  // of the group under test, which leader() leads
  virtual GroupFate fate_of_group() const { return GroupFate::intact; }
  virtual std::map<std::string, GroupView> groups() const { return {}; }  // and roles
  virtual bool stores_data(const Node& /*node*/) const { return true; }

  // Asks the nodes as often as makes sense who leads, until this was called with false as many times as with true.
  virtual void observe_leader_closely(bool /*closely*/) {}
  // The files that contain the node's output, over all its lives.
  virtual std::vector<std::filesystem::path> outputs(const Node& /*node*/) const { return {}; }
  // For address() and network_namespace(), the clients (plan/links.h) count as a node, too.
  virtual std::string address(const Node& node) const = 0;  // IPv4, "10.77.0.1"
  // A file descriptor for setns(); still owned by the cluster.
  virtual int network_namespace(const Node& node) const = 0;
  // Whether the node uses the network of a host, which has rules and connections of its own (iptables_rules.h).
  virtual bool on_host() const { return false; }
  // The file that the node's programs see as /etc/hosts; empty: the node has none of its own.
  virtual std::filesystem::path hosts_file(const Node& /*node*/) const { return {}; }
  // The TCP port on which the node listens for other nodes; nullopt: unknown.
  virtual std::optional<std::uint16_t> peer_port(const Node& /*node*/) const { return std::nullopt; }
  virtual int stop_signal() const { return SIGTERM; }  // asks a node to shut down properly
  // The target's limits. nullopt: it declares none.
  virtual std::optional<std::chrono::milliseconds> stops_within() const { return std::nullopt; }
  virtual std::chrono::milliseconds ready_within() const { return std::chrono::seconds(5); }
  virtual std::filesystem::path data_folder(const Node& node) const = 0;

  // nullptr: the node's system calls are not intercepted.
  virtual NodeDisk* disk(const Node& /*node*/) const { return nullptr; }
  // Watches for `event`, which is fsync or synced, like NodeDisk::watch_syncs(). Does nothing without a disk().
  virtual void watch_syncs(const Node& node, std::uint64_t id, const Event& event, std::function<void()> seen);
  virtual void unwatch_syncs(const Node& node, std::uint64_t id);
  // The cluster must outlive it.
  virtual std::unique_ptr<PacketWatch> make_packet_watch();

  // All running processes of the node, including children; empty: it does not run.
  virtual std::vector<pid_t> processes(const Node& node) const = 0;
  // The nodes that have a running process, which is not merely stopped by a signal.
  virtual Nodes running() const;

  virtual RunningProgram program(const Node& /*node*/, const std::string& /*name*/) const { return {}; }
  virtual void expect_kill(const Node& /*node*/, const std::vector<pid_t>& /*processes*/) {}  // of one of its programs
  // Tells that a program was killed that starts again without a new start of the node.
  virtual void program_ended(const Node& /*node*/) {}

  // Empties the data folder of a node that does not run. Returns how many files and folders were removed.
  virtual std::uintmax_t empty_data(const Node& node);

  // Announces that the node's exit is wanted, so that the target is not blamed for it. Call it before the signal.
  virtual void expect_exit(const Node& node) = 0;
  // Withdraws that announcement, because the node has exceeded stops_within(). Call it before the node is killed.
  virtual void blame_slow_stop(const Node& /*node*/) {}
  // Waits until no process of the node is left. Returns how it ended; nullopt: not yet.
  virtual std::optional<os::ExitStatus> await_exit(const Node& node, std::chrono::milliseconds within) = 0;
  // How the process that was started has ended, even if others of the node go on; nullopt: it runs.
  virtual std::optional<os::ExitStatus> end_of(const Node& node) { return await_exit(node, {}); }
  // Starts a node that is not running. Returns as soon as the process exists, ready or not. Throws if it cannot be
  // started.
  virtual void start(const Node& node) = 0;

  // Asks the node, which was just started, as often as makes sense whether it is ready, until it is or has ended.
  virtual void watch_readiness(const Node& /*node*/) {}
  // When the node was first seen to be ready in its present life; nullopt: not yet, or nobody asks.
  virtual std::optional<std::chrono::steady_clock::time_point> ready_since(const Node& /*node*/) const {
    return std::nullopt;
  }
  // Decides which version the node starts from now on: the target's other one, or its usual one. Overridden by clusters
  // whose target has two versions.
  virtual void set_version(const Node& node, bool other);
  // Waits until the node is ready, and returns nullopt; otherwise the reason why it is not.
  virtual std::optional<std::string> why_not_ready(const Node& /*node*/, std::chrono::milliseconds /*within*/) {
    return std::nullopt;
  }

  // Sets what the node's clocks show, from now on and after restarts. A cluster that controls clocks (which must be
  // decided before its nodes start) overrides both functions.
  virtual void set_clocks(const Node& node, const ClockSetting& setting);
  // What the node's programs have read since the clocks were last set, or since its start if that was later.
  virtual ClockReport read_clocks(const Node& node) const;
};

}  // namespace ordeal::nemesis
