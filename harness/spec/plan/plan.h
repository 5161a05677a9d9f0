// A plan: what `ordeal run` does, as typed values. Members' initialisers are the defaults. Plain values; any thread.

#pragma once

#include <chrono>
#include <cstdint>
#include <filesystem>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "harness/spec/plan/bursts.h"
#include "harness/spec/plan/client_behaviors.h"
#include "nemesis/plan/schedule.h"
#include "workloads/workload.h"

namespace ordeal::harness {

inline constexpr const char* pin_to_leader = "leader";  // as Plan::pin: the nodes that claim to lead at the time

struct Plan {
  std::string name;                  // required; names the folder in the store
  std::string target = "raftd";      // a file of configs/targets/ without .yaml, or a path
  int nodes = 5;                     // 1..250
  std::optional<int> most_nodes;     // if set, the number is still to be drawn, from `nodes` to this
  std::vector<std::string> hosts{};  // the machines of n1, n2, ... (ssh); empty: all nodes run on this one
  int spares = 0;                    // additional nodes, which start only when they are added as members
  std::chrono::nanoseconds duration = std::chrono::seconds(60);  // how long clients work under faults
  std::optional<std::uint64_t> seed;                             // nullopt: drawn by the harness
  int clients = 10;
  double rate = 0;                    // operations a second over all clients; 0: as fast as answers come
  std::optional<Bursts> bursts = {};  // nullopt: clients never rest
  std::uint64_t value_bytes = 0;      // written numbers are padded with zeros to this length
  nemesis::DurationRange timeout{std::chrono::seconds(2), std::chrono::seconds(2)};  // for each request (load.h)
  std::string pin;                   // the node to which all clients talk; empty: they are spread over all nodes
  workloads::WorkloadSpec workload;  // a register, unless said otherwise
  bool any_workload = false;         // still to be drawn (open_choices.h)
  std::optional<ClientBehaviors> behaviors{};  // nullopt: random with `any_workload`, otherwise none
  nemesis::NemesisSpec nemesis;
  std::map<std::string, std::string> knobs;  // the chosen value of each of the target's knobs; see Target::knobs
  std::vector<std::string> checks{"linearizable", "liveness", "availability", "log-alarms",
                                  "status"};  // all of the workload
  std::vector<std::string> promises{};        // empty: as the target says (consistency_section.h)
  std::chrono::nanoseconds recovery_within = std::chrono::seconds(20);
  std::chrono::nanoseconds availability_within = std::chrono::seconds(10);
  bool any_availability = false;  // the bound above is taken from the target (Target::elects_within)
  std::chrono::nanoseconds check_time_limit = std::chrono::minutes(5);
  std::size_t check_memory_limit = std::size_t{4} << 30;
  bool operator==(const Plan&) const = default;
};

// Thrown if a plan or target cannot be used. what() reads `file:line:column: key: what is wrong; what would be right`.
// Exit code 254.
class ConfigError;  // harness/spec/schema/config_error.h

// Reads a plan. `overrides` are the arguments of `--set path=value`, which are applied before the values are checked;
// an error in one of them names it instead of file:line:column. Unknown keys are errors.
Plan parse_plan(std::string_view yaml, const std::string& file, const std::vector<std::string>& overrides);
Plan load_plan(const std::filesystem::path& file, const std::vector<std::string>& overrides);

// Finds the file that `ordeal run NAME` means: an existing file, a plan in configs/ of the working directory, or one
// that came with the program (`config_directory`). Throws ConfigError.
std::filesystem::path find_plan(const std::string& name, const std::filesystem::path& config_directory);

// Writes the complete plan with all defaults. parse_plan() gives the same plan again.
std::string to_yaml(const Plan& plan);

struct Shape;
const Shape& plan_shape();  // the keys of a plan file (shape.h)

}  // namespace ordeal::harness
