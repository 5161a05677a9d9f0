// Tries one fault of each kind that needs an entry in the target's file, or that quickly shows weaknesses of a target:
// a clock jump, a leadership transfer, a replaced server, a kill, a stop, and a power failure of all nodes. Each is
// injected and healed as in a run. Afterwards the cluster must serve, and must still have everything that it
// acknowledged. On the calling thread.

#pragma once

#include <functional>
#include <map>
#include <string>

#include "harness/cluster/node_processes.h"
#include "harness/cluster/target_control.h"
#include "harness/run/record/recorder.h"
#include "nemesis/plan/fault.h"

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
  Recorder& recorder;
  // What the cluster has lost of what it acknowledged, or that it does not serve again; empty: all is well.
  std::function<std::string()> what_is_lost;
  std::function<void()> write;  // tries until one write succeeds; called while a fault that leaves a majority is active
  // The mechanisms that the machine lacks, with the reason. The nodes must be prepared for all others.
  const std::map<nemesis::Mechanism, std::string>& unavailable;
};

// `tell` is called after each fault. Ends early when the cluster does not recover from one.
void try_faults(const FaultTrial& trial, const std::function<void(const TriedFault&)>& tell);

}  // namespace ordeal::harness
