#include "harness/campaign/exact_replay.h"

#include <fmt/format.h>

#include "harness/config/config_error.h"
#include "harness/config/schedule_file.h"
#include "harness/run/verdict/find_suspects.h"

namespace ordeal::harness {

bool can_replay_exactly(const RunFolder& folder) {
  return is_simulated(folder) && !is_bundle(folder) && read_simulation(folder.path() / simulation_file).is_complete;
}

RecordedRun read_simulated_run(const RunFolder& folder, bool must_be_complete) {
  RecordedRun run = read_recorded_run(folder);
  const SimulationRecord record = read_simulation(folder.path() / simulation_file);
  if (must_be_complete && !record.is_complete) {
    throw ConfigError(
        fmt::format("{}: the run was interrupted or ended with an error, so it cannot be repeated exactly; use "
                    "--real-time, or run it again: {}",
                    as_typed(folder.path()), record.input.command));
  }
  if (run.scenario) run.scenario = read_file(folder.path() / "scenario.yaml");
  if (run.schedule) run.schedule = schedule_from_json_lines(read_file(folder.schedule()), folder.schedule().string());
  run.simulation = record.input;
  run.simulation->debug.reset();
  return run;
}

ExactTally replay_exactly(const RunFolder& original, const ReplayOptions& options) {
  std::vector<RunSpec> runs(static_cast<std::size_t>(options.times),
                            stage_run(read_simulated_run(original), options.directory));
  for (int number = 0; RunSpec & run : runs) {
    run.binary = options.binary;
    run.directory = options.directory / std::to_string(++number);
  }
  ExactTally tally;
  const auto compare = [&](const RunSpec& run, const RunOutcome& outcome) {
    if (options.batch.interrupted()) return;
    if (!outcome.results) {
      tally.error = outcome.reason;
      return;
    }
    const std::string divergence = first_divergence(original, RunFolder(run.directory));
    ++tally.runs;
    tally.passed += outcome.status == RunStatus::passed ? 1 : 0;
    tally.failed += outcome.status == RunStatus::failed ? 1 : 0;
    tally.identical += divergence.empty() ? 1 : 0;
    if (!divergence.empty() && tally.divergence.empty()) {
      tally.divergence = divergence;
      tally.kept = run.directory;
    } else if (tally.kept.empty()) {
      tally.kept = run.directory;
    } else {
      std::filesystem::remove_all(run.directory);
    }
  };
  run_in_order(std::move(runs), compare, options.batch);
  return tally;
}

void update_causality(const RunFolder& folder, const std::function<void(Causality&)>& change) {
  Causality causality = causality_in(folder);
  change(causality);
  write_file(folder.path() / causality_file, to_json(causality));
  refresh_suspects(folder);
}

void add_to_causality(const ExactTally& tally, Causality& causality) {
  causality.identical_replays += tally.identical;
  if (causality.divergence.empty()) causality.divergence = tally.divergence;
}

}  // namespace ordeal::harness
