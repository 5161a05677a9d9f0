// How a step has shown that the target is broken. Its name is the middle of the failure's fingerprint. Pure; any
// thread.

#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <optional>
#include <string_view>

namespace ordeal::harness {

enum class StepFailure : std::uint8_t {
  // Service was missing.
  no_writes,
  lagging_voter,
  stuck_client,
  stalled_watch,
  // An invariant is false.
  false_assertion,
  forbidden_success,
  members_differ,
  move_promotes_learner,
  // A legal request was not carried out.
  addition_fails,
  promotion_fails,
  removal_fails,
  membership_change_fails,  // of the undoing of a fault
  transfer_fails,
  move_fails,
  restore_fails,
  recover_fails,
  // Only stored runs have these, since the audit now decides them.
  states_differ,
  restore_changes_state,
  recover_changes_state,
  restore_leaves_other_members,
  recover_leaves_other_members
};

inline constexpr std::array<std::string_view, 21> step_failure_names{"no-writes",
                                                                     "lagging-voter",
                                                                     "stuck-client",
                                                                     "stalled-watch",
                                                                     "false-assertion",
                                                                     "forbidden-success",
                                                                     "members-differ",
                                                                     "move-promotes-learner",
                                                                     "addition-fails",
                                                                     "promotion-fails",
                                                                     "removal-fails",
                                                                     "membership-change-fails",
                                                                     "transfer-fails",
                                                                     "move-fails",
                                                                     "restore-fails",
                                                                     "recover-fails",
                                                                     "states-differ",
                                                                     "restore-changes-state",
                                                                     "recover-changes-state",
                                                                     "restore-leaves-other-members",
                                                                     "recover-leaves-other-members"};
static_assert(step_failure_names.size() == static_cast<std::size_t>(StepFailure::recover_leaves_other_members) + 1);

inline std::string_view name_of(StepFailure failure) {
  return step_failure_names.at(static_cast<std::size_t>(failure));
}

// The failure with whose name this anomaly begins.
inline std::optional<StepFailure> step_failure_named(std::string_view anomaly) {
  const auto found =
      std::ranges::find_if(step_failure_names, [&](std::string_view name) { return anomaly.starts_with(name); });
  if (found == step_failure_names.end()) return std::nullopt;
  return static_cast<StepFailure>(found - step_failure_names.begin());
}

inline bool is_refused_request(StepFailure failure) {
  return failure >= StepFailure::addition_fails && failure <= StepFailure::recover_fails;
}

}  // namespace ordeal::harness
