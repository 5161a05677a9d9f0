// How the nodes of a run are prepared, on this machine or on hosts. Pure; any thread.

#pragma once

#include <boost/json/value.hpp>
#include <set>
#include <string>
#include <vector>

#include "harness/spec/plan/plan.h"
#include "harness/spec/target/target.h"

namespace ordeal::harness {

using Mechanisms = std::set<nemesis::Mechanism>;

struct NodeSetup {
  Mechanisms mechanisms{};
  bool uses_firewall = false;           // which needs root on a host
  std::vector<std::string> binaries{};  // the target's other version, if the run upgrades to one, and then its own
  std::vector<std::string> arguments{}, join_arguments{};
  int group_size = 0;                      // of the listed groups; 0: their default
  std::string version{}, other_version{};  // of the target and of its `upgrade`; empty: unknown
};

// The target with the setup's arguments and the plan's knobs in its commands, as each version spells them.
Target with_setup(Target target, const Plan& plan, const NodeSetup& setup);

boost::json::value to_json(const NodeSetup& setup);
NodeSetup node_setup_of(const boost::json::value& json);

}  // namespace ordeal::harness
