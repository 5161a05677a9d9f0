// The situations in which consensus is hard to get right. Which of them came up, and under which faults, tells how
// thorough a run was. To add one, add a row to the table in situations.cc. Pure; any thread.

#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "checker/coverage/occurrences.h"

namespace ordeal::checker {

// What the history must reveal for the situation to be seen.
enum class Needs : std::uint8_t { nothing, leaders, commits, log_ends, log_begins };

struct Situation {
  std::string_view name;   // in results.json: "election-under-load"
  std::string_view words;  // "a leader was elected while clients were writing"
  Needs needs = Needs::nothing;
  bool needs_operations = false;  // it shows only in a history with the operations of clients
  // The only kinds of fault that cause it; empty: any fault, or none, may cause it.
  std::vector<std::string_view> faults{};
  bool (*came)(const Occurrence& occurrence) = nullptr;
};

const std::vector<Situation>& situations();

// The first row of the table. A run in which it never came up proves little about a consensus algorithm.
inline constexpr std::string_view election_under_load = "election-under-load";

}  // namespace ordeal::checker
