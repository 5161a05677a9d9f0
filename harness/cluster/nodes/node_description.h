// What is known of each node before it starts: the target's templates with the node's values filled in.

#pragma once

#include <cstdint>
#include <filesystem>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "harness/cluster/probes/node_probe.h"
#include "harness/cluster/sandbox/sandbox.h"
#include "harness/spec/target/target.h"

namespace ordeal::harness {

struct NodeDescription {
  SandboxNode sandbox;
  std::filesystem::path folder;  // nodes/n1 of the run folder, absolute; contains `data` and the logs
  std::filesystem::path data;
  std::filesystem::path executable;
  NodeVariables variables;  // the initial values; `id` and `members` change when it joins later
  std::string endpoint;
};

enum class ProbeKind : std::uint8_t { ready, leader, status, metrics };

// The probes of one node, and how to read their responses.
struct NodeProbes {
  std::string node;
  std::string endpoint;
  std::map<ProbeKind, NodeProbe> requests{};  // those that the target defines

  std::optional<LeaderProbe> claim{};
  std::optional<StatusReading> reading{};
  bool tls = false;            // of the endpoint
  bool only_members = false;   // other nodes are outside the group under test, and are not probed
  std::string listed_group{};  // if set, a response is a list of groups, of which only this one counts

  std::string origin() const {
    if (endpoint.starts_with("http")) return endpoint;  // that of an adapter may be a URL
    return (tls ? "https://" : "http://") + endpoint;
  }
  bool same_request(ProbeKind a, ProbeKind b) const {
    return requests.contains(a) && requests.contains(b) && requests.at(a).question == requests.at(b).question;
  }
  bool shows_leader(ProbeKind kind) const { return same_request(kind, ProbeKind::leader); }
};

// The descriptions in the order of `nodes`. The last `spares` of these are no members at first. Throws ClusterError for
// a probe that is no URL, or a program that is not found.
std::vector<NodeDescription> describe_nodes(const Target& target, const std::vector<SandboxNode>& nodes,
                                            const std::filesystem::path& binary,
                                            const std::filesystem::path& run_folder, std::size_t spares = 0);

// With this program as the supervisor, and the paths of the roles' programs. Throws ClusterError.
Target target_of_node(Target target, const NodeVariables& node, const JoinedRole& joined = {});

// The target with the settings of its other version, which it must have.
Target other_version_of(const Target& target);

// The words of the target's command without the first. `joins`: also those for a server that joins a running cluster.
std::vector<std::string> arguments_of(const Target& target, const NodeVariables& variables, bool joins);

std::map<std::string, std::string> environment_of(const Target& target, const NodeVariables& variables);

// Finds a program that the target's YAML names: ${binary}, or one beside it or on PATH. Throws ClusterError.
std::filesystem::path find_executable(const Target& target, const std::string& name,
                                      const std::filesystem::path& binary);

// Tells `node` who the members are: its ${members} becomes the target's text for each of them, joined by commas.
void set_members(NodeVariables& node, const Target& target, const std::vector<NodeVariables>& members);

}  // namespace ordeal::harness
