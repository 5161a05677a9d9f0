// Tests builds as a batch, until each seed has killed its mutant or used up its budget. Main thread only.

#pragma once

#include <chrono>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "harness/batch/run_batch.h"
#include "harness/campaign/campaign.h"
#include "harness/campaign/mutants/score.h"

namespace ordeal::harness {

struct ScoredPlan {
  TestSource source{};
  std::chrono::nanoseconds duration{0};  // a run is shortened if less is left of the budget
  std::optional<Campaign> campaign{};    // generates the runs instead
};

// One seed of one build. Its runs follow each other, beside those of other trials, and its budget is time under load.
// A trial with a campaign is a search: it has the whole machine, and counts the wall-clock time that a user would wait.
struct MutantSeed {
  std::string name;
  std::vector<ScoredPlan> plans;  // the runs take turns through them
  std::uint64_t seed = 1;
  Seconds budget{0};
  int min_runs = 1;  // even if they exceed the budget
  // Filled in by score_seeds():
  SeedScore score{};
  std::filesystem::path evidence{};           // the last run that counted and did not pass
  std::string evidence_run{};                 // its plan and seed: "random, seed 7"
  int started = 0, running = 0, checked = 0;  // runs
  bool is_finished = false;                   // stays false after an interruption
};

struct ScoringOptions {
  BatchOptions batch{};
  std::filesystem::path directory;  // keeps the runs that did not pass
  std::function<void(const MutantSeed&)> finished = [](const MutantSeed&) {};
  std::function<void()> tick = [] {};  // called at least four times a second
};

// Throws if a run is rejected (ConfigError) or cannot start, because then no run can measure anything. Also throws
// if the harness failed in a search that found nothing.
void score_seeds(std::span<MutantSeed> trials, const ScoringOptions& options);

}  // namespace ordeal::harness
