// Injects the faults of a scenario by the nemesis' injector, and records each with what was observed. One thread.

#pragma once

#include <chrono>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "harness/run/record/recorder.h"
#include "harness/scenario/scenario.h"
#include "nemesis/inject/cluster.h"
#include "nemesis/inject/injector.h"

namespace ordeal::harness {

class ScenarioFaults {
 public:
  // Both must outlive it.
  ScenarioFaults(nemesis::Cluster& cluster, Recorder& recorder,
                 const std::vector<nemesis::CorruptibleFiles>& corruptible);

  // These return what was observed. Names are those of nodes (n1, ...) or `clients`.
  nemesis::Evidence drop(const std::string& as, const nemesis::Grudge& grudge);
  // Delays each packet on these links, which have the form of a grudge.
  nemesis::Evidence delay(const Delay& delay, const nemesis::Grudge& links);
  // For faults of power, disks and clocks. The nodes must be watched, or their clocks under control (NodeProcesses).
  nemesis::Evidence strike(const std::string& as, const nemesis::Fault& fault, const nemesis::Nodes& nodes);
  nemesis::Evidence heal(const std::string& as);  // ends any of the above
  nemesis::Evidence kill(const nemesis::Node& node, bool politely);
  nemesis::Evidence start(const nemesis::Node& node);
  nemesis::Evidence pause(const nemesis::Node& node);
  nemesis::Evidence resume(const nemesis::Node& node);
  // Records a change of the members that the target has made when a step asked it. Nothing undoes it.
  void members_changed(const nemesis::Node& changed, const nemesis::Nodes& voters);

  std::vector<std::string> to_heal() const;  // the names of active drops, delays and strikes
  std::set<nemesis::Node> down() const;      // nodes that were killed or stopped, and not started again
  std::set<nemesis::Node> paused() const;
  // Nodes that hold a damaged file, or held one: they may refuse to take part from then on.
  const nemesis::Nodes& damaged() const { return damaged_; }
  nemesis::Grudge dropped() const;  // the links on which a drop is active

  // Heals the faults that leave a node running but slow or erratic: delays, and faults of disks and clocks.
  void heal_degradations();
  void heal_drops();

 private:
  struct Active {
    nemesis::ScheduledFault fault;
    nemesis::Aim aim;
  };
  nemesis::Evidence inject(const nemesis::Fault& fault, nemesis::Aim aim, std::map<std::string, Active>& into,
                           const std::string& name);
  nemesis::Evidence undo(std::map<std::string, Active>& from, const std::string& name);

  void heal_if(bool (*is_wanted)(const nemesis::Fault&));

  Recorder& recorder_;
  std::unique_ptr<nemesis::Injector> injector_;
  std::uint64_t last_id_ = 0;
  std::map<std::string, Active> named_, down_, paused_;  // by the names of faults, or of nodes
  nemesis::Nodes damaged_;
};

// A grudge in which nothing from `from` reaches `to`; with `both` also the reverse. Pure.
nemesis::Grudge grudge_of(const std::set<std::string>& from, const std::set<std::string>& to, bool both);

}  // namespace ordeal::harness
