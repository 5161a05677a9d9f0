// Tests whether what a target's file says is true: starts a cluster, sends it requests, and stops it. To be called from
// the program's only thread, because it forks the sandbox.

#pragma once

#include <filesystem>

#include "harness/spec/target/target.h"

namespace ordeal::harness {

struct TargetCheck {
  Target target;
  std::filesystem::path file;  // of the target
  std::filesystem::path binary;
  std::filesystem::path folder;  // for the nodes' logs and data
  int nodes = 3;
  bool faults = true;  // also inject the faults of check_faults.h
};

// Prints line by line what works and what does not. Returns 0 if everything works that the file describes, and if the
// client supports the operations of at least one workload; otherwise 255. Throws SandboxError; and ClusterError if the
// cluster does not start, with the last lines that a node wrote.
int check_target(const TargetCheck& check);

}  // namespace ordeal::harness
