// Tells how thorough a run was: which situations came up, and why the others did not. Pure; any thread.

#pragma once

#include <chrono>
#include <map>

#include <filesystem>
#include "checker/coverage/coverage.h"
#include "harness/record/results/results.h"
#include "harness/spec/plan/plan.h"
#include "harness/spec/target/target.h"

namespace ordeal::harness {

// `plan`: nullptr for a scenario, whose faults are its steps.
RunCoverage coverage_of_run(const checker::Coverage& coverage, const Plan* plan, const Target& target,
                            std::chrono::nanoseconds load);

using FailpointHits = std::map<std::string, std::uint64_t>;  // of each failpoint that an action has enabled
void count_failpoint_hits(const checker::Event& event, FailpointHits& hits);
void add_failpoint_coverage(const FailpointHits& hits, RunCoverage& coverage);

inline constexpr std::string_view activity_point_prefix = "activity: ";
// The lines of all nodes of a run that contain one of the texts.
std::uint64_t count_in_logs(const std::filesystem::path& run, const std::vector<std::string>& texts);
// Counts the target's `activities` in the nodes' logs.
void add_activity_coverage(const Target& target, const std::filesystem::path& run, RunCoverage& coverage);

}  // namespace ordeal::harness
