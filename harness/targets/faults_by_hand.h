// Tries one fault of each kind that needs an entry in the target's file, or that quickly shows weaknesses of a target:
// a hand-over, a replaced server, a kill of the leader, and a power failure of all nodes. Each is injected as in a run.
// Afterwards the cluster must serve, and must still have everything that it acknowledged. On the calling thread.

#pragma once

#include <functional>
#include <string>

#include "harness/cluster/node_processes.h"
#include "harness/cluster/target_control.h"

namespace ordeal::harness {

struct TriedFault {
  std::string fault;         // "power-failure"
  std::string came;          // what happened
  std::string wrong{};       // what is wrong, and its possible cause; empty: nothing
  bool unsupported = false;  // `came` says what is missing for this fault
  bool operator==(const TriedFault&) const = default;
};

struct FaultTrial {
  const Target& target;
  NodeProcesses& cluster;
  TargetControl& control;
  // What the cluster has lost of what it acknowledged, or that it does not serve again; empty: all is well.
  std::function<std::string()> what_is_lost;
  std::string no_power_failures{};  // why the machine allows none; empty: it does, and the nodes' disks are watched
};

// `tell` is called after each fault.
void try_faults(const FaultTrial& trial, const std::function<void(const TriedFault&)>& tell);

}  // namespace ordeal::harness
