// What a run has reached, as far as that is visible without instrumentation. Any thread.

#pragma once

#include <compare>
#include <cstdint>
#include <filesystem>
#include <set>
#include <string>
#include <vector>

namespace ordeal::harness {

struct FaultSpan;
struct Trait;

// The index of a campaign stores these numbers, so they must not change.
enum class BehaviorKind : std::uint8_t {
  log_template = 0,  // "installed a snapshot up to entry *"
  interruption = 1,  // activity, interruption point and fault: "election / fsync 2-4 / kill"
  event = 2,         // any other trait; it is only compared with failed runs
};

struct Behavior {
  BehaviorKind kind = BehaviorKind::log_template;
  std::string text{};
  std::uint64_t times = 1;
  std::strong_ordering operator<=>(const Behavior&) const = default;
};
using Behaviors = std::set<Behavior>;

// Saves the traits, and the interruptions by faults that took effect, in the run's coverage
// directory. The run does this itself, because it deletes its logs and its history if it passes.
void save_behaviors(const std::filesystem::path& run, const std::vector<Trait>& traits,
                    const std::vector<FaultSpan>& faults);
Behaviors load_behaviors(const std::filesystem::path& run);  // empty if none were saved

}  // namespace ordeal::harness
