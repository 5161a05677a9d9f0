// An isolated environment for one run: user (unless root), mount, PID, network, UTS and IPC namespaces that end with
// the harness.
//
//        supervisor (the process that the user started; waits, passes signals on, returns the exit code)
//             |  namespaces begin here
//           init (PID 1: dies with the supervisor through PR_SET_PDEATHSIG; reaps orphans; ends when the harness ends)
//             |
//          harness (runs `inside`; an ordinary process, in which signals, abort() and assert work as usual)
//             |  bridge 10.77.0.254/24
//      n1 (10.77.0.1)   n2 (10.77.0.2)  ...   each has its own network namespace and host name
//
// However init ends, the kernel then kills every process of the PID namespace, and with the last process the network
// namespaces (links, rules) and the mounts disappear. Outside, only the run folder is written. Inside, /proc shows only
// the sandbox's processes, /run is an empty tmpfs, and /etc/hosts contains localhost and the nodes. Each node has its
// own /etc/hosts with the same contents.
//
// Init and the harness are separate for two reasons. The kernel drops signals to PID 1 for which it has no handler. And
// a harness with PID 1 would have to collect orphaned processes without stealing the children that it waits for itself.

#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <stdexcept>
#include <string>
#include <vector>
#include "os/descriptor.h"

namespace ordeal::nemesis {
class Relay;
}

namespace ordeal::harness {

// Thrown when the machine refuses. what() says why, and which sysctl, package or sudo helps.
class SandboxError : public std::runtime_error {
 public:
  SandboxError(const std::string& why, const std::string& cure)
      : std::runtime_error(why + "; " + cure), why_(why), cure_(cure) {}
  const std::string& why() const { return why_; }
  const std::string& cure() const { return cure_; }

 private:
  std::string why_, cure_;
};

// of_machine: the sandbox keeps the network of this machine, for runs on other hosts and for the agents there. Then
// only processes and mounts are private, and no Network may be made.
// loopback: there are no namespaces at all. The nodes get addresses in a part of 127.0.0.0/8 that no other run uses,
// and init kills its descendants itself.
enum class SandboxNetwork { own, of_machine, loopback };

// Runs `inside` in a new sandbox. Returns its result, 255 if it threw an exception (which was printed), or 128 + n if
// signal n killed it or init. When this function returns, no process of the sandbox is left.
//
// SIGINT, SIGTERM and SIGHUP to the supervisor are passed on to `inside` exactly once. Ctrl-C, too: the sandbox is a
// session of its own, so that it does not kill the nodes. A signal that the caller ignores (nohup) is not passed on. If
// the caller handles it, its handler is called as well, before this function returns. Needs a process with a single
// thread. May be called again. Throws SandboxError if the kernel refuses; `inside` has not run then.
int run_in_sandbox(const std::function<int()>& inside, SandboxNetwork network = SandboxNetwork::own);

class Container;
class PrivateHome;

struct SandboxNode {
  std::string name;     // "n1"
  std::string address;  // "10.77.0.1"
  // A file descriptor for setns(CLONE_NEWNET), valid as long as the Network exists. Negative: the node has none.
  int network_namespace = -1;
  std::string hosts{};                          // the file that the node sees as /etc/hosts; empty: that of the sandbox
  std::shared_ptr<Container> container{};       // nullptr: the node sees the files of this machine
  std::shared_ptr<PrivateHome> private_home{};  // nullptr: it has a container, or changes the real home directory
};

// The network of a run. `inside` must create it once, before other threads start. Not thread-safe. IPv6 is disabled
// between the nodes, so that a partition of IPv4 really separates them. Throws SandboxError.
class Network {
 public:
  explicit Network(int node_count);  // 1 to 250
  // With ports, which are given by node and name, all nodes and the harness appear to share 127.0.0.1.
  Network(int node_count, const std::map<std::string, std::map<std::string, std::uint16_t>>& loopback_ports);

  const std::vector<SandboxNode>& nodes() const { return nodes_; }
  static std::string harness_address();  // "10.77.0.254", the bridge

 private:
  std::shared_ptr<nemesis::Relay> relay_;  // replaces the namespaces
  std::vector<os::Descriptor> namespaces_;
  std::vector<SandboxNode> nodes_;
};

// Must be called in a child between fork and exec. Enters the node's network namespace, and new UTS and mount
// namespaces with the node's name as host name and the node's hosts file as /etc/hosts. Async-signal-safe. Returns 0,
// or the errno of what failed.
int enter_node(const SandboxNode& node) noexcept;

// One line of `ordeal doctor`: something that the machine must be able to do.
struct Probe {
  std::string what;  // "user namespace", "network namespace", "iptables in a node", ...
  bool works = false;
  std::string detail;    // if it works: how; otherwise: why not
  std::string cure;      // if it does not work: the command that helps
  bool crashed = false;  // the process that tried it died without a result: that says nothing about the machine
};

// Tries everything out, in child processes and a separate sandbox. The process must have a single thread.
std::vector<Probe> probe_machine();
// The same for faults of packets alone, for runs that need them.
Probe probe_packets();
Probe probe_sandbox();
Probe probe_relay();  // for partitions and packet faults without namespaces

}  // namespace ordeal::harness
