// Sets the clocks of nodes while they run.

#include "harness/cluster/node_life.h"
#include "nemesis/inject/clock/clock_control.h"
#include "nemesis/inject/process/process_state.h"

namespace ordeal::harness {

// Waits while a node is starting, since it would begin with the old setting.
void NodeProcesses::set_clocks(const nemesis::Node& name, const nemesis::ClockSetting& setting) {
  if (!controls_clocks_) return Cluster::set_clocks(name, setting);
  Node& node = at(name);
  const std::lock_guard none_starts(starting_);
  const std::uintptr_t page = [&] {
    const std::lock_guard lock(mutex_);
    node.clocks = setting;
    return node.clock_page;
  }();
  for (const pid_t process : processes(name)) nemesis::set_clocks(process, page, setting);
}

nemesis::ClockReport NodeProcesses::read_clocks(const nemesis::Node& name) const {
  Node& node = at(name);
  const std::uintptr_t page = [&] {
    const std::lock_guard lock(mutex_);
    return node.clock_page;
  }();
  nemesis::ClockReport report;
  for (const pid_t process : processes(name)) {
    if (const std::optional<nemesis::ClockSlot> slot = nemesis::current_slot(process, page)) {
      ++report.controlled;
      report.wall = report.wall + slot->wall;
      report.monotonic = report.monotonic + slot->monotonic;
    } else if (nemesis::state_of(process) != nemesis::ProcessState::gone) {
      ++report.beyond;
    }
  }
  return report;
}

}  // namespace ordeal::harness
