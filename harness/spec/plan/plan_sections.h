// The parts of a plan file, some of which scenario files share (see keys.h). Pure; any thread.

#pragma once

#include <chrono>
#include <string>
#include <string_view>
#include <vector>

#include "harness/spec/plan/plan.h"
#include "harness/spec/schema/keys.h"

namespace ordeal::harness {

inline constexpr int most_nodes = 250;  // the sandbox has one address block of 254

struct Pace;

// Like parse_plan(), but the defaults and the values `auto` are scaled to the pace.
Plan parse_plan(std::string_view yaml, const std::string& file, const std::vector<std::string>& overrides,
                const Pace& pace);

std::string run_name_of(const Setting& setting);
YamlEntries knob_entries(const Plan& plan);

void describe_cluster(Keys& keys, Plan& plan);  // hosts, nodes, spares
void describe_load(Keys& keys, Plan& plan);     // the keys from `clients` to `workload`
void describe_workload(Keys& keys, Plan& plan);
void describe_checks(Keys& keys, Plan& plan);  // checks, consistency, availability, recovery, check
void describe_nemesis(Keys& keys, nemesis::NemesisSpec& spec, const nemesis::RunSize& size);

ValueType<ClientBehaviors> a_behavior_list();
ValueType<std::string> a_workload_name();
ValueType<std::vector<std::string>> a_consistency();  // `sequential`, or [read-your-writes, snapshot-isolation]
ValueType<nemesis::FaultSpec> a_fault(const nemesis::RunSize& size);  // `kill`, `kill:` or `kill: {targets: [leader]}`

// Rejects settings that do not fit each other or the cluster, while `keys` reads the fault.
void validate_fault(const Keys& keys, const nemesis::FaultSpec& fault, const nemesis::RunSize& size);

// Rejects a fault that never fits into the run. One that only sometimes fits will be shortened.
void refuse_too_long(const Setting& setting, const nemesis::DurationRange& lasting, std::chrono::nanoseconds duration);

// Rejects a fault that changes the monotonic clock if the workload reads by leases, which assume correct clocks.
void require_sound_leases(const Setting& setting, const Plan& plan, const nemesis::FaultSpec& fault);

}  // namespace ordeal::harness
