// Runs iptables-restore and iptables-save in the network namespaces of several nodes at the same time.
//
// Works with iptables over nf_tables and with the older iptables-legacy, depending on what this machine and its kernel
// support. This is tried once, in the first namespace. One thread at a time.

#pragma once

#include <optional>
#include <string>
#include <vector>

namespace ordeal::nemesis {

// What to do in one node's namespace.
struct InNode {
  std::string node;       // for messages
  int network_namespace;  // a file descriptor for setns()
  std::string rules;      // input for iptables-restore
};

class Iptables {
 public:
  // One transaction for each node; where it fails, nothing is changed. In that case throws std::runtime_error after all
  // have ended, naming the nodes, what iptables said, and the cure.
  void restore(const std::vector<InNode>& in_nodes);

  // The rules of that table, with their counters, in the order of `in_nodes`. Throws like restore().
  std::vector<std::string> save(const std::vector<InNode>& in_nodes, const std::string& table = "filter");

  // The path of the program in use: "/usr/sbin/iptables-restore". Throws if none works.
  const std::string& restore_program(const InNode& first);

 private:
  struct Programs {
    std::string restore, save;  // their paths
  };
  const Programs& programs(const InNode& first);
  std::optional<Programs> programs_;
};

}  // namespace ordeal::nemesis
