// The part of FaultDriver that serializes the membership changes of steps with the faults.

#include <utility>

#include "harness/run/executor/fault_driver.h"

namespace ordeal::harness {

nemesis::Roster FaultDriver::roster() {
  const std::lock_guard lock(acting_);
  return environment_.control.roster;
}

void FaultDriver::change_roster(const std::function<void(nemesis::Roster&)>& change) {
  const std::lock_guard lock(acting_);
  nemesis::Roster& roster = environment_.control.roster;
  change(roster);
  ++roster.revision;
  if (roster.voters) roster.on_voters_changed(*roster.voters);
}

void FaultDriver::begin_change(const nemesis::Node& node) {
  const std::lock_guard lock(acting_);
  environment_.control.roster.disturbed.erase(node);
  environment_.control.roster.reserved = node;
}

void FaultDriver::advance_change(nemesis::Reconfiguration& change, const nemesis::Node& asked) {
  std::unique_lock lock(acting_);
  change.advance(asked, &lock);
}

void FaultDriver::end_change(bool took_effect) {
  const std::lock_guard lock(acting_);
  const nemesis::Node node = std::exchange(environment_.control.roster.reserved, std::nullopt).value();
  if (!took_effect) return;
  FaultState change = state(add({.fault = nemesis::Membership{}}, {}));
  change.step.nodes = {node};
  change.aim.nodes = {node};
  for (const Phase phase : {Phase::active, Phase::healed}) {
    record(change, phase, {.effect = true, .voters = environment_.control.roster.voters}, std::nullopt);
  }
}

}  // namespace ordeal::harness
