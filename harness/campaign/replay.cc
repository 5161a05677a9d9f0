#include "harness/campaign/replay.h"

#include <utility>

#include "harness/report/diagnosis/fingerprint.h"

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
  if (like.empty() || same_failure(outcome.results->fingerprint, like)) ++rate.failed;
}

ReplayTally replay(const RecordedRun& recorded, const ReplayOptions& options) {
  RunSpec spec = stage_run(recorded, options.directory);
  spec.binary = options.binary;
  ReplayTally tally;
  const auto next = [&](std::size_t) -> std::optional<RunSpec> {
    if (std::cmp_equal(spec.id, options.times)) return std::nullopt;
    spec.directory = options.directory / std::to_string(++spec.id);
    if (options.vary_seed) spec.seed = spec.seed.value_or(0) + 1;
    return spec;
  };
  const auto is_enough = [&] { return options.is_enough(tally); };
  const auto count = [&](const RunSpec& run, const RunOutcome& outcome) {
    if (is_enough()) return;  // only failures are reported after a stop, which would distort the rate
    tally.add(outcome, options.like);
    options.finished(run, outcome);
    if (outcome.status == RunStatus::passed) std::filesystem::remove_all(run.directory);
  };
  run_batch({.next = next, .finished = count, .should_stop = is_enough}, options.batch);
  return tally;
}

}  // namespace ordeal::harness
