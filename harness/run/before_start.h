// Checks what must hold before a cluster is started. Whoever plays a plan or a scenario calls these first, so that no
// run is begun that cannot come to its end. Call them while the process has a single thread.

#pragma once

#include <filesystem>
#include <optional>
#include <string>

#include "harness/cluster/hosts/node_setup.h"
#include "harness/spec/plan/plan.h"
#include "harness/spec/script/script.h"
#include "harness/spec/target/target.h"

namespace ordeal::harness {

// What the script's faults and triggers need. Throws ConfigError if it upgrades to a program that is not installed, is
// too old, or has an unknown version on which a knob depends.
NodeSetup setup_for(const script::Script& script, const Target& target, const std::filesystem::path& binary);

// Throws ConfigError, naming `file`, if the schedule does not belong to this plan: it strikes nodes that the plan does
// not have, or contains faults that the plan does not name, for which nothing would be prepared.
void require_schedule_of(const Plan& plan, const nemesis::Schedule& schedule, const std::string& file);

// Throws ConfigError if the script cannot run with this clock or on its hosts, and std::runtime_error if this machine
// lacks something. Without `is_simulated`, it assumes real time, but accepts events that need a simulation.
void require_venue(script::Script script, const Target& target, std::optional<bool> is_simulated);

// Likewise for the agent on a host, which knows only the mechanisms.
void require_mechanisms(const Mechanisms& mechanisms);

}  // namespace ordeal::harness
