// Injects one fault of each kind that needs a key in the target file, or that quickly exposes weaknesses: a clock jump,
// a leadership transfer, a member replacement, a kill, a stop, and a power failure of all nodes. After each, every node
// must serve requests, and the last acknowledged write must be readable. Blocks the calling thread.

#pragma once

#include <chrono>
#include <filesystem>
#include <optional>
#include <string>

#include "harness/study/target/cluster_client.h"
#include "harness/study/target/test_result.h"
#include "nemesis/plan/fault.h"

namespace ordeal::harness {

struct FaultCheck {
  const Target& target;
  NodeProcesses& cluster;  // must be prepared for every available mechanism
  ClusterClient& client;
  const MachineGaps& unavailable;
  std::filesystem::path history;  // receives the faults, and the reads after each
};

struct FaultObservations {
  std::optional<bool> clocks_have_effect{};  // nullopt: no clock fault was injected
  std::chrono::nanoseconds slowest_recovery{0};
};

// Ends early if the cluster does not recover from a fault.
FaultObservations check_faults(const FaultCheck& check, const ReportTest& report);

}  // namespace ordeal::harness
