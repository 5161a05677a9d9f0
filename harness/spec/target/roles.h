// The roles, groups and actions that a target file declares. Pure; any thread.
//
// A cluster with roles has one group under test: a voting role, or one of the groups that the nodes list. The members
// `leader`, `status_reading`, `transfer`, `members` and `nodes` of its Target describe that group, so scripts run on it
// unchanged. A new member of that group is a new server if a role runs the group's replicas. Otherwise the system
// creates the replica inside a node that keeps running.

#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "harness/spec/target/image_spec.h"
#include "harness/spec/target/member_requests.h"
#include "harness/spec/target/probe_spec.h"
#include "harness/spec/target/target_variables.h"
#include "nemesis/plan/range.h"

namespace ordeal::harness {

struct Target;

struct Role {
  std::string name{};
  std::vector<std::string> nodes{};
  std::vector<std::string> command{};  // empty: that of the target, with its knobs
  std::map<std::string, std::string> environment{};
  std::vector<NodeFile> files{};
  std::string endpoint{};  // empty: that of the target
  ReadyProbe ready{};
  std::optional<LeaderProbe> leader{};
  bool votes = true, stores = true, serves = true;
  std::vector<std::string> after{};  // earlier roles
  bool starts_one_at_a_time = false;
  bool restarts_on_exit = false;
  std::optional<OwnImage> image{};
  std::optional<std::uint16_t> peer_port{};  // nullopt: that of the target
  std::string group{};                       // the listed group whose replicas it runs; empty: none or several
  std::string data{};                        // its own directory within ${data}; empty: it has none

  bool runs_on(const std::string& node) const;
  bool operator==(const Role&) const = default;
};

struct GroupsSpec {
  ProbeSpec list;
  std::string role{};  // whose nodes are probed; empty: all nodes
  nemesis::Range<int> sizes{3, 3};
  bool needs_all_members = false;
  std::vector<std::string> needs{};
  std::vector<std::string> status_fields{};
  std::optional<ChangeRequest> transfer{};
  std::optional<MemberRequests> members{};

  // Set for each run.
  int size = 3;
  std::uint64_t seed = 0;  // chooses the group under test, unless the target names it

  bool operator==(const GroupsSpec&) const = default;
};

struct ActionSpec {
  std::string role{};  // empty: the group under test
  std::vector<SetupStep> steps{}, undo{};
  std::optional<SetupStep> evidence{};  // captures one value, which the action must change
  std::optional<SetupStep> points{};    // lists failpoints; each match of `matches` is a value for ${point}
  std::optional<SetupStep> hit{};       // succeeds once the node has reached the failpoint
  std::string exits{};                  // a pattern for the line with which the node may crash; empty: it must not

  bool operator==(const ActionSpec&) const = default;
};

// In the environment of each program that the supervisor starts (cluster/groups/supervisor.h).
inline constexpr std::string_view role_assignment = "ORDEAL_ROLE=", restart_assignment = "ORDEAL_ON_EXIT=restart";

const Role* find_role(const Target& target, const std::string& name);
bool tests_listed_group(const Target& target);
int cluster_size(const Target& target, int without_roles);

// The role that runs the replicas of this group and of no other; nullptr: there is none.
const Role* role_of_group(const Target& target, const std::string& group);
// The nodes in which the system itself can create a replica of a listed group.
std::vector<std::string> replica_hosts(const Target& target);
// How many spares a script can have beside a group of this size.
int max_spares(const Target& target, int nodes);
int nearest_size(const Target& target, int nodes);  // that the group under test supports; between two, the smaller
// With roles, the spares are nodes of the cluster, so none is added for them.
int added_spares(const Target& target, int spares);

// Whether a role of the node has the duty, such as &Role::serves. Without roles, every node has all duties.
bool has_duty(const Target& target, const std::string& node, bool Role::* duty);
std::optional<std::uint16_t> peer_port_of(const Target& target, const std::string& node);  // without `loopback`
bool is_supervised(const Target& target, const std::string& node);

std::vector<OwnImage> own_images(const Target& target);  // of its roles and test commands

// A role that has joined its group as a new server. The node's other roles remain the servers that they were.
struct JoinedRole {
  const Role* role = nullptr;
  NodeVariables first_variables{};
};

// The target with the image, command, files, environment and endpoint of this node. `ordeal` is the supervisor's
// executable.
Target target_of_node(Target target, const std::string& node, const std::string& ordeal, const JoinedRole& joined = {});

}  // namespace ordeal::harness
