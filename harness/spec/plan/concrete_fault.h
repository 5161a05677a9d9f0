// Reads and writes one concrete fault of any kind, for a scenario's steps and for schedule.jsonl. A plan has lists and
// ranges instead (fault_section.h). The readers throw ConfigError. Pure; any thread.

#pragma once

#include <chrono>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "harness/spec/schema/reader.h"
#include "nemesis/plan/fault.h"

namespace ordeal::harness {

class Keys;
template <typename T>
struct ValueType;

enum class Notation : std::uint8_t {
  step,     // target: leader, delay: 50ms           most settings have defaults
  schedule  // "target":"leader","delay":50000000    most settings are required
};
inline constexpr std::string_view schedule_hint = "use a schedule.jsonl written by `ordeal run`";

nemesis::Fault default_fault(std::string_view kind);  // one of nemesis::kinds_of_faults()

// `nodes`: the size of the cluster, including spares. `has_targets`: the settings that choose targets are not printed.
void describe_settings(Keys& keys, nemesis::Fault& fault, Notation notation, int nodes, bool has_targets = false);
// As in a step, without defaults except for `target`: {"target: one", "kind: jump", "by: -60s"}.
std::vector<std::string> settings_yaml(const nemesis::Fault& fault);

// Accepts zero, unlike a_duration().
ValueType<std::chrono::nanoseconds> a_time(Notation notation, bool may_be_negative = false);

// Accepts {nodes: [n1]}, {grudge: {n1: [n2]}} and {links: {n1: [n2]}}; only the key `only_key` if that is not empty.
ValueType<nemesis::Aim> an_aim(int nodes, std::uint64_t seed, std::string_view only_key = "");

}  // namespace ordeal::harness
