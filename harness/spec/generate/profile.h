// The choices that hold for a whole random script (random_script.h). Pure; any thread.
//
// Each script uses only some of the faults, because faults hide each other: a restart repairs what has leaked in
// memory. Sizes are chosen on a logarithmic scale, so most scripts are small and cheap, and a few reach the target's
// limits.

#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "harness/spec/plan/plan.h"
#include "harness/spec/target/capabilities.h"
#include "harness/spec/target/pace.h"
#include "nemesis/plan/draw.h"

namespace ordeal::harness::generate {

// One row in the table of a strategy. Consecutive seeds select the cases that a target supports in turn, and the
// description of a generated script names its case.
struct Case {
  enum Need : std::uint16_t {
    transfer = 1,
    members = 2,
    actions = 4,
    kills = 8,
    packets = 16,
    io_errors = 32,
    peers = 64,
    five_nodes = 128,
    backup = 256,
    recovery = 512,
    moves = 1024,
    upgrades = 2048,
    step_down = 4096,
    leases = 8192,
    stops = 16384
  };

  std::string_view name;
  int needs = 0;
  int weight = 1;  // its turns in each cycle
  static constexpr int max_weight = 12;

  bool is_supported(const Capabilities& capabilities) const;
};

// Returns nullptr if the target supports none of the rows, which are derived from Case.
template <typename Row, std::size_t size>
const Row* case_at(std::uint64_t turn, const Row (&rows)[size], const Capabilities& capabilities) {
  std::vector<const Row*> cycle;
  for (int slot = 0; slot < Case::max_weight; ++slot) {  // spreads the turns of each row over the cycle
    for (const Row& row : rows) {
      if (slot * row.weight % Case::max_weight < row.weight && row.is_supported(capabilities)) cycle.push_back(&row);
    }
  }
  return cycle.empty() ? nullptr : cycle[turn % cycle.size()];
}

// What the cluster is doing when a fault interrupts it.
enum class Activity : std::uint8_t {
  replication,
  election,
  catch_up,
  membership_change,
  snapshot_save,
  leadership_transfer,
  truncation,
  restart,
  snapshot_transfer,
  action  // one that the target file declares
};
std::string_view name_of(Activity activity);
std::vector<Activity> supported_activities(const Capabilities& capabilities);
bool supports(const Capabilities& capabilities, Activity activity);
Activity focus_at(std::uint64_t turn, const Capabilities& capabilities);  // of the grammar and of storms

// What has happened before the activity of a short script.
enum class PreparedState : std::uint8_t {
  level,
  behind,    // a follower is absent
  diverged,  // a deposed leader with uncommitted entries is absent
  repaired,  // that node has replaced those entries, and another follower is absent
  learner
};

// What a fixed sequence of faults (episodes/themes.cc) needs from its profile.
struct ThemeSettings {
  std::uint64_t episodes = 3;
  int nodes = 0;  // 0: any number
  bool has_large_values = false, disables_pre_vote = false;
};

// What an operator's task (episodes/operations.cc) needs from its profile.
struct OperationSettings {
  enum class Load : std::uint8_t { none, any, leases };
  Load load = Load::any;
  int nodes = 3;
};

// A fault that takes a node out of service.
enum class Failure : std::uint8_t { kill, stop, power_failure, disk_error, pause, partition, one_way_partition };
// A fault under which a node keeps working.
enum class Degradation : std::uint8_t { delay, reordering, unreliable_link, broken_link, slow_disk, starvation };

struct Scale {
  std::uint64_t entries = 1;        // the most small writes in one batch
  std::uint64_t sessions = 0;       // that clients have left behind before the first episode
  std::uint64_t value_bytes = 0;    // of a large value; 0: there are none
  std::uint64_t batch_bytes = 0;    // the most bytes of large values in one batch
  std::uint64_t state_bytes = 0;    // of all live large values
  std::uint64_t pending_bytes = 0;  // in flight at the first leader that is cut off; only that node stores them
  std::uint64_t episodes = 1;
};

struct Profile {
  Activity focus = Activity::replication;  // most episodes begin with it, and the settings suit it
  bool rolls_log_over = false;             // in each round of a storage test
  std::optional<std::uint64_t> action;     // the position of the only action that the script uses
  bool interrupts = true;                  // false: a sweep adds all interruptions
  bool keeps_suspect = false;              // every episode concerns the node that was disturbed last
  Scale scale;
  std::vector<Failure> failures;  // never empty; the more frequent ones are repeated
  std::vector<Degradation> degradations;
  bool has_disk_faults = false;  // these intercept the nodes' system calls, which slows everything down
  bool has_clock_faults = false;
  bool has_default_knobs = false;  // except for timing, snapshots and the choices named `with-...`
  bool changes_members = false;
  std::size_t min_voters = 3;
  std::vector<std::string> read_modes;
  std::chrono::milliseconds election_timeout{0};  // with the chosen knobs
  std::chrono::milliseconds transfer_time{0};     // what every bound allows for moving the data
  Pace pace;
  Plan settings;

  bool has(Failure failure) const;
};

Profile choose_profile(Activity focus, const Capabilities& capabilities, nemesis::Draw& random);
Profile theme_profile(const ThemeSettings& theme, const Capabilities& capabilities, nemesis::Draw& random);
Profile operations_profile(const OperationSettings& operation, const Capabilities& capabilities, nemesis::Draw& random);
Profile storm_profile(Activity focus, const Capabilities& capabilities, nemesis::Draw& random);
Profile storage_profile(Activity focus, const Capabilities& capabilities, nemesis::Draw& random);
Profile swept_profile(Activity focus, const Capabilities& capabilities, nemesis::Draw& random);

// min <= result <= max, with every doubling equally likely. Returns `max` if that is smaller than `min`.
std::uint64_t log_uniform(nemesis::Draw& random, std::uint64_t min, std::uint64_t max);

}  // namespace ordeal::harness::generate
