// The kinds of checks in a run. Plans and results.json store a check by its name; code that treats some check specially
// converts the name here. Pure; any thread.

#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <string>
#include <string_view>

namespace ordeal::checker {

// `operations` stands for every entry of catalogue.h, and has no name of its own.
enum class CheckKind : std::uint8_t {
  setup,
  complete,
  steps,
  replies,
  status,
  liveness,
  availability,
  log_alarms,
  exits,
  steady_leader,
  growth,
  exercised,
  online,
  assertions,
  read_back,
  convergence,
  data_directory,
  raft,
  final_write,
  sanitizers,
  commands,
  step_down,
  audit,
  operations
};

inline constexpr std::array<std::string_view, static_cast<std::size_t>(CheckKind::operations)> check_names = {
    "setup",        "complete",   "steps",     "replies",       "status",         "liveness",
    "availability", "log-alarms", "exits",     "steady-leader", "growth",         "exercised",
    "online",       "assertions", "read-back", "convergence",   "data-directory", "raft",
    "final-write",  "sanitizers", "commands",  "step-down",     "audit"};

inline std::string check_name(CheckKind kind) {
  return std::string(check_names.at(static_cast<std::size_t>(kind)));
}

inline CheckKind check_kind(std::string_view name) {
  return static_cast<CheckKind>(std::ranges::find(check_names, name) - check_names.begin());
}

}  // namespace ordeal::checker
