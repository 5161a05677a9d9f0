// Compiles a plan to a script. Pure; any thread.

#pragma once

#include "harness/spec/plan/plan.h"
#include "harness/spec/script/script.h"

namespace ordeal::harness {

// The faults that the plan's seed generates.
nemesis::Schedule schedule_of(const Plan& plan);

// The plan's load, one scheduled Inject per fault in the schedule's order, and a wait for the plan's duration.
script::Script from_plan(const Plan& plan, const nemesis::Schedule& schedule);

// The faults that the script injects at fixed times: the reverse of from_plan().
nemesis::Schedule schedule_in(const script::Script& script);

}  // namespace ordeal::harness
