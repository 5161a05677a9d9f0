// Decides what a test may do with this target and its client, on this machine and with this clock. Whatever is
// impossible has a reason with a hint. Other code asks, and does not know why. Pure; any thread.

#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "harness/spec/plan/plan.h"
#include "harness/spec/script/condition.h"
#include "harness/spec/target/capability.h"
#include "harness/spec/target/machine_gaps.h"
#include "harness/spec/target/target.h"

namespace ordeal::harness {

// Where and how a test runs. The initial values rule nothing out.
struct Venue {
  MachineGaps gaps{};
  std::optional<bool> is_simulated{};
  bool is_on_hosts = false;
};

struct Lack {
  enum class Kind : std::uint8_t {
    unsupported,  // the target file does not describe it
    excluded,     // the target file rules it out
    mode,         // the clock or the remote hosts do
    machine
  };
  Kind kind = Kind::unsupported;
  std::string reason{};
  std::string key{};  // of the target file that would provide it; may be empty
};

class Capabilities {
 public:
  // The target must outlive it.
  Capabilities(const Target& of, Venue at = {}) : target(of), venue_(std::move(at)) {}  // NOLINT(*-explicit-*)

  std::optional<Lack> lack_of(Capability capability) const;
  std::optional<Lack> lack_of(nemesis::Ability ability) const;
  std::optional<Lack> lack_of(const nemesis::FaultSpec& fault) const;  // including its trigger
  std::optional<Lack> lack_of(const nemesis::Trigger& trigger) const;
  std::optional<Lack> lack_of(const Mentioned& fields) const;
  std::optional<Lack> lack_of(const RequestNeed& request) const;
  std::optional<Lack> lack_of(const LoadNeed& load) const;
  std::optional<Lack> lack_of(const SizeNeed& size) const;
  std::optional<Lack> lack_of(const ClientBehaviors& behaviors) const;

  template <typename Need = nemesis::FaultSpec>
  bool can(const Need& need) const {
    return !lack_of(need);
  }

  const Target& target;

 private:
  std::optional<Lack> lack_in_venue(const nemesis::FaultSpec& fault) const;

  Venue venue_;
};

inline bool sends_requests(const Target& target) {
  return Capabilities(target).can(Capability::send_requests);
}
// Whether the target's status has a value for this field of raftd's status.
bool reports(const Target& target, const std::string& field);
// The largest size to which a generated write may pad its value; 0: values cannot be padded.
std::uint64_t max_value_bytes(const Target& target);
// The largest Plan::value_bytes of a generated load, whose requests may carry many values.
std::uint64_t max_load_value_bytes(const Target& target);
// Whether the client can send a write of nil, which deletes the key. False for an adapter that was not asked.
bool can_delete(const Target& target);
// The faults and guarantees that a run lacks on such a machine, as reports name them.
std::vector<std::string> missing_features(const MachineGaps& gaps);
// The part of the target file that works only with namespaces; empty: none.
std::string_view need_for_namespaces(const Target& target);
// The programs that these operations run as commands.
std::set<std::string> programs_run_by(const BackupSpec& backup);
std::set<std::string> programs_run_by(const RebuildSpec& rebuild);
// The target's `steps-down-within`, unless one of the knob choices suspends it.
std::optional<std::chrono::nanoseconds> step_down_limit(const Target& target,
                                                        const std::map<std::string, std::string>& knobs);
// The time that one test command may take; 0: the target has none.
std::chrono::nanoseconds command_time_limit(const Target& target);

}  // namespace ordeal::harness
