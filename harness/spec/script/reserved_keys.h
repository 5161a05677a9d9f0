// The keys that ordeal writes beside a workload. No workload uses them. Pure; any thread.

#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace ordeal::harness {

// Prefixes the keys of a script's steps, to distinguish their entries from heartbeats and from the load.
inline constexpr std::string_view key_marker = "scenario-";
// These longer prefixes also name the model by which a key is checked, whatever the workload of the run is.
inline constexpr std::string_view step_register_prefix = "scenario-register.";
inline constexpr std::string_view step_counter_prefix = "scenario-counter.";
// Written to find out whether the cluster serves. The history has no operation on it.
inline constexpr std::string_view probe_key = "ordeal-probe";

// Written by the auditor, and left alone by all clients.
inline constexpr std::string_view audit_key_prefix = "audit-";

inline std::string bulk_key(std::uint64_t number) {
  return std::string(step_register_prefix) + "bulk-" + std::to_string(number);
}

// The prefix may follow another one, which places the key in the group under test.
inline bool has_prefix(std::string_view key, std::string_view prefix) {
  const std::size_t at = key.find(prefix);
  return at == 0 || (at != std::string_view::npos && key[at - 1] == '-');
}

// The name of the check that the key's prefix selects; empty: none.
inline std::string_view check_of_step_key(std::string_view key) {
  return has_prefix(key, step_register_prefix) ? "linearizable" : has_prefix(key, step_counter_prefix) ? "counter" : "";
}

inline bool is_reserved_key(std::string_view key) {
  return has_prefix(key, key_marker) || has_prefix(key, probe_key) || has_prefix(key, audit_key_prefix);
}

}  // namespace ordeal::harness
