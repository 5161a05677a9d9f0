// What operators do to a cluster, as the target file describes it: backups, restores, forced recoveries and moves of a
// member. Plain values; any thread.

#pragma once

#include <optional>
#include <string>
#include <vector>

#include "harness/spec/target/probe_spec.h"

namespace ordeal::harness {

// The value of ${backup}, within the directory of the node that saves or restores it.
inline constexpr const char* backup_file = "backup";

// How stopped nodes become a new cluster. The parts are in the order of their use.
struct RebuildSpec {
  std::vector<NodeFile> files{};
  std::vector<SetupStep> before_start{};  // at each node
  std::vector<std::string> arguments{};   // for one start
  std::vector<SetupStep> after_start{};   // at the leader
  bool operator==(const RebuildSpec&) const = default;
};

struct BackupSpec {
  std::vector<SetupStep> save{};
  bool is_atomic = true;  // false: each key may be from another moment of the backup
  bool may_lag = false;   // it may lack writes that were acknowledged before it began
  RebuildSpec restore{};
  bool operator==(const BackupSpec&) const = default;
};

struct MoveSpec {
  std::optional<ChangeRequest> request{};  // nullopt: the cluster notices the new address by itself
  bool operator==(const MoveSpec&) const = default;
};

}  // namespace ordeal::harness
