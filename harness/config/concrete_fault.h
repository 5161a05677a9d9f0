// Reads and writes one concrete fault of any kind, for a scenario's steps and for schedule.jsonl. A plan has lists and
// ranges instead (fault_section.h). The readers throw ConfigError. Pure; any thread.

#pragma once

#include <chrono>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "harness/config/reader.h"
#include "nemesis/plan/fault.h"

namespace ordeal::harness {

enum class Notation : std::uint8_t {
  step,     // target: leader, delay: 50ms           most settings have defaults
  schedule  // "target":"leader","delay":50000000    most settings are required
};
inline constexpr std::string_view schedule_hint = "use a schedule.jsonl written by `ordeal run`";

nemesis::Fault default_fault(std::string_view kind);  // one of nemesis::kinds_of_faults()
std::vector<std::string_view> setting_keys(const nemesis::Fault& fault, Notation notation);

// Overwrites the settings that the section specifies. `nodes`: the size of the cluster, including spares.
void read_settings(const Section& section, Notation notation, int nodes, nemesis::Fault& fault);
// As in a step, without defaults except for `target`: {"target: one", "kind: jump", "by: -60s"}.
std::vector<std::string> settings_yaml(const nemesis::Fault& fault);

// Accepts zero, unlike duration_of().
std::chrono::nanoseconds time_of(const Setting& setting, Notation notation, bool may_be_negative = false);

// Accepts {nodes: [n1]}, {grudge: {n1: [n2]}} and {links: {n1: [n2]}}.
nemesis::Aim read_aim(const Setting& setting, int nodes, std::uint64_t seed);

}  // namespace ordeal::harness
