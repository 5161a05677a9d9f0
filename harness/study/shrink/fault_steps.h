// Removes, weakens and describes the faults of a script. Membership changes and leadership transfers count as faults.
// Pure; any thread.

#pragma once

#include <functional>
#include <string>

#include "harness/spec/script/script.h"

namespace ordeal::harness {

std::string fault_kind_of(const script::Step& step);  // empty: it is no fault

// "the leader isolated". The roles are those that the script has last waited for. The step with this line is a fault.
std::string describe_fault(const script::Script& script, int line);

// The steps that heal or await a removed fault go too. The time that the script spent in it remains as a wait.
script::Script without_faults(script::Script script, const std::function<bool(const script::Step&)>& is_removed);

script::Script with_kills_for_power_failures(script::Script script);
script::Script without_torn_writes(script::Script script);
script::Script with_pauses_for_restarts(script::Script script);

}  // namespace ordeal::harness
