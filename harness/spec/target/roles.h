// The roles, groups and actions that a target file declares. Pure; any thread.
//
// A cluster with roles has one group under test: a voting role, or one of the groups that the nodes list. The members
// `leader`, `status_reading`, `transfer` and `nodes` of its Target describe that group, so scripts run on it unchanged.

#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "harness/spec/target/image_spec.h"
#include "harness/spec/target/probe_spec.h"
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

// Whether a role of the node has the duty, such as &Role::serves. Without roles, every node has all duties.
bool has_duty(const Target& target, const std::string& node, bool Role::* duty);
bool is_supervised(const Target& target, const std::string& node);

std::vector<OwnImage> own_images(const Target& target);  // of its roles and test commands

// The target with the image, command, files, environment and endpoint of this node. `ordeal` is the supervisor's
// executable.
Target target_of_node(Target target, const std::string& node, const std::string& ordeal);

}  // namespace ordeal::harness
