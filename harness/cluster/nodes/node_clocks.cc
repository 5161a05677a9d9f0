// Sets the clocks of nodes while they run.

#include "harness/cluster/nodes/node_life.h"
#include "simulator/guest/guest.h"

namespace ordeal::harness {

// Waits while a node is starting, since its processes cannot be listed yet.
void NodeProcesses::set_clocks(const nemesis::Node& name, const nemesis::ClockSetting& setting) {
  if (simulator::guest::is_active) {
    ask(simulator::guest::SetClocks{network_namespace(name), setting});
    return;
  }
  if (!controls_clocks_) return Cluster::set_clocks(name, setting);
  const std::lock_guard none_starts(starting_);
  at(name).clock->set(setting);
}

nemesis::ClockReport NodeProcesses::read_clocks(const nemesis::Node& name) const {
  if (!simulator::guest::is_active) return at(name).clock->read();
  simulator::guest::ClockReads wall, monotonic;
  ask(simulator::guest::ReadClocks{network_namespace(name), &wall, &monotonic});
  return {.controlled = static_cast<int>(processes(name).size()),
          .wall = {wall.count, wall.last, wall.least, wall.most},
          .monotonic = {monotonic.count, monotonic.last, monotonic.least, monotonic.most}};
}

}  // namespace ordeal::harness
