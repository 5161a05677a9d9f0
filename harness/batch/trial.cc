#include "harness/batch/trial.h"

#include <utility>

#include "harness/report/diagnosis/symptom.h"

namespace ordeal::harness {

void ReplayTally::add(const RunOutcome& outcome, const std::string& like) {
  if (!is_conclusive(outcome.status)) {
    ++inconclusive;
    if (outcome.status == RunStatus::harness_failure) ++harness_failures;
    last_reason = outcome.reason;
    return;
  }
  ++rate.runs;
  if (outcome.status == RunStatus::passed) return;
  ++fingerprints[outcome.results->fingerprint];
  const std::string symptom = symptom_of(*outcome.results);
  ++symptoms[symptom];
  if (like.empty() || like == symptom) ++rate.failed;
}

ReplayTally replay(const RecordedRun& recorded, const ReplayOptions& options) {
  std::vector<RunSpec> runs(static_cast<std::size_t>(options.times), stage_run(recorded, options.directory));
  for (std::uint64_t number = 0; RunSpec & run : runs) {
    run.binary = options.binary;
    run.directory = options.directory / std::to_string(++number);
    if (options.vary_seed) run.seed = run.seed.value_or(0) + number;
  }
  ReplayTally tally;
  const auto count = [&](const RunSpec& run, const RunOutcome& outcome) {
    const Rate before = tally.rate;
    tally.add(outcome, options.like);
    if (options.batch.interrupted()) tally.rate = before;  // cancelled runs are reported only if they fail
    options.finished(run, outcome);
    if (outcome.status == RunStatus::passed) std::filesystem::remove_all(run.directory);
  };
  // Failing runs end sooner. Counting runs as they end would overestimate the rate at an early stop.
  run_in_order(std::move(runs), count, options.batch, [&] { return options.is_enough(tally); });
  return tally;
}

}  // namespace ordeal::harness
