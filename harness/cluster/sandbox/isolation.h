// Decides whether the nodes get namespaces, and finds out what else this machine lacks. Each probe runs once per
// process, or once per batch (probe_cache.h). The first call of each function needs a process with a single thread.

#pragma once

#include <array>
#include <cstdint>
#include <filesystem>

#include "harness/cluster/sandbox/sandbox.h"
#include "harness/spec/target/machine_gaps.h"
#include "harness/spec/target/target.h"

namespace ordeal::harness {

// Nodes without namespaces share the network of the machine, so `automatic` needs a `self-contained` target.
enum class Isolation : std::uint8_t { automatic, required, optional, none };
inline constexpr std::array isolation_names{"auto", "required", "optional", "none"};
inline Isolation chosen_isolation = Isolation::automatic;  // set it before the first call below

const std::string& why_no_namespaces();  // with a hint; empty: runs get them
const MachineGaps& machine_gaps();

// For a cluster on this machine. Throws SandboxError if it would have no namespaces, and needs them or lacks the user's
// consent.
SandboxNetwork network_for(const Target& target, const std::filesystem::path& binary = {});

// Whether the sockets of nodes without namespaces can be intercepted. Any thread, after network_for().
bool can_relay();

// Without namespaces, a program that listens on all addresses would receive the requests for a node. Throws
// SandboxError if one has the port of this endpoint. Any thread.
void require_free_port(const SandboxNode& node, const std::string& endpoint);

}  // namespace ordeal::harness
