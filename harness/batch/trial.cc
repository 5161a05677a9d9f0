#include "harness/batch/trial.h"

namespace ordeal::harness {
namespace {

void add_to_tally(const RunOutcome& outcome, const std::optional<Results>& failure, bool counts, Tally& tally) {
  if (!is_conclusive(outcome.status)) {
    ++tally.inconclusive;
    tally.last_reason = outcome.reason;
    if (outcome.status == RunStatus::harness_failure) ++tally.harness_failures;
  } else if (outcome.status == RunStatus::passed) {
    ++tally.rate.runs;
  } else if (counts && (!failure || is_same_failure(*outcome.results, *failure))) {
    ++tally.rate.runs;
    ++tally.rate.failed;
  } else {
    ++tally.other_failures;
  }
}

}  // namespace

Tally trial(const Test& test, const std::optional<Results>& failure, const TrialOptions& options) {
  const auto make = [&](std::size_t index) {
    return RunSpec{.test = options.vary ? options.vary(test, index + 1) : test,
                   .directory = options.directory / std::to_string(index + 1)};
  };
  Tally tally;
  const auto count = [&](const RunSpec& run, const RunOutcome& outcome) {
    if (outcome.status == RunStatus::failed) ++tally.fingerprints[outcome.results->fingerprint];
    const bool counts = outcome.status == RunStatus::failed && (!options.counts || options.counts(run, outcome));
    if (!options.batch.interrupted() || !is_conclusive(outcome.status)) add_to_tally(outcome, failure, counts, tally);
    options.finished(run, outcome);
    if (outcome.status == RunStatus::passed && !options.keeps_passed) std::filesystem::remove_all(run.directory);
  };
  // Failing runs end sooner. Counting runs as they end would overestimate the rate at an early stop.
  run_in_order(static_cast<std::size_t>(options.times), make, count, options.batch,
               [&] { return options.is_enough(tally); });
  return tally;
}

}  // namespace ordeal::harness
