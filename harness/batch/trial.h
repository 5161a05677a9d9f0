// Runs a test repeatedly, in real or simulated time, and counts how often it shows a failure. Replay, shrink, explain
// and bisect all measure through this function. Main thread only.
#pragma once

#include <filesystem>
#include <functional>
#include <map>
#include <optional>
#include <string>

#include "harness/batch/run_batch.h"
#include "harness/record/results/rate.h"

namespace ordeal::harness {

// A cancelled run is reported only if it fails. So the rates leave out runs that end after an interruption.
struct Tally {
  Rate rate{};             // of the failure in question, among the runs that passed or showed it
  int other_failures = 0;  // such a run may have ended before the failure in question was due
  int inconclusive = 0;
  int harness_failures = 0;                   // included in `inconclusive`
  std::map<std::string, int> fingerprints{};  // how often each occurred
  std::string last_reason{};                  // of an inconclusive run

  int passed() const { return rate.runs - rate.failed; }
  Rate among_conclusive() const { return {rate.failed, rate.runs + other_failures}; }
  Rate of_any_failure() const { return {rate.failed + other_failures, rate.runs + other_failures}; }
};

using Variation = std::function<Test(const Test& test, std::uint64_t number)>;  // runs are numbered from 1
inline Test vary_seed(const Test& test, std::uint64_t number) {
  return with_seed(test, test.seed() + number);
}

struct TrialOptions {
  BatchOptions batch{};
  std::filesystem::path directory{};  // keeps each run that did not pass, under its number
  int times = 1;
  Variation vary{};  // empty: all runs are alike
  std::function<bool(const Tally&)> is_enough = [](const Tally&) { return false; };
  RunHandler finished = [](const RunSpec&, const RunOutcome&) {};
  bool keeps_passed = false;
  std::function<bool(const RunSpec&, const RunOutcome&)> counts{};  // a further condition for a failed run
};

// A run shows `failure` if is_same_failure() in results.h says so. nullopt: every failure counts.
Tally trial(const Test& test, const std::optional<Results>& failure, const TrialOptions& options);

}  // namespace ordeal::harness
