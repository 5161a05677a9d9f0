// The keys that ordeal writes beside a workload. No workload uses them. Pure; any thread.

#pragma once

#include <string_view>

namespace ordeal::harness {

// Prefixes the keys of a script's steps, to distinguish their entries from heartbeats and from the load.
inline constexpr std::string_view key_marker = "scenario-";
// These longer prefixes also name the model by which a key is checked, whatever the workload of the run is.
inline constexpr std::string_view step_register_prefix = "scenario-register.";
inline constexpr std::string_view step_counter_prefix = "scenario-counter.";
// Written to find out whether the cluster serves, and never read.
inline constexpr std::string_view probe_key = "ordeal-probe";

// The name of the check that the key's prefix selects; empty: none.
inline std::string_view check_of_step_key(std::string_view key) {
  return key.starts_with(step_register_prefix) ? "linearizable" : key.starts_with(step_counter_prefix) ? "counter" : "";
}

inline bool is_reserved_key(std::string_view key) {
  return key.starts_with(key_marker) || key == probe_key;
}

}  // namespace ordeal::harness
