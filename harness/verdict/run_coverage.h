// Tells how thorough a run was: which situations came up, and why the others did not. Pure; any thread.

#pragma once

#include <chrono>

#include "checker/coverage/coverage.h"
#include "harness/record/results/results.h"
#include "harness/spec/plan/plan.h"
#include "harness/spec/target/target.h"

namespace ordeal::harness {

// `plan`: nullptr for a scenario, whose faults are its steps.
RunCoverage coverage_of_run(const checker::Coverage& coverage, const Plan* plan, const Target& target,
                            std::chrono::nanoseconds load);

}  // namespace ordeal::harness
