// Checks what must hold before a cluster is started. Whoever plays a plan or a scenario calls these first, so that no
// run is begun that cannot come to its end. Call them while the process has a single thread.

#pragma once

#include <filesystem>
#include <string>

#include "harness/cluster/hosts/node_setup.h"
#include "harness/spec/plan/plan.h"
#include "harness/spec/script/script.h"
#include "harness/spec/target/target.h"

namespace ordeal::harness {

// What the script's faults and triggers need. Throws ConfigError if it upgrades to a program that is not installed.
NodeSetup setup_for(const script::Script& script, const Target& target, const std::filesystem::path& binary);

// Throws ConfigError, naming `file`, if the schedule does not belong to this plan: it strikes nodes that the plan does
// not have, or contains faults that the plan does not name, for which nothing would be prepared.
void require_schedule_of(const Plan& plan, const nemesis::Schedule& schedule, const std::string& file);

// Throws std::runtime_error, with a hint, if this machine cannot inject one of the script's faults in real time.
void require_machine_for(const script::Script& script);

// Likewise for the agent on a host, which knows only the mechanisms.
void require_mechanisms(const Mechanisms& mechanisms);

// Throws ConfigError if the script waits for points that such a run cannot see.
void require_points(const script::Script& script, bool is_simulated);

}  // namespace ordeal::harness
