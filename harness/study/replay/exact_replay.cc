#include "harness/study/replay/exact_replay.h"

#include <fmt/format.h>

#include "harness/report/write_reports.h"
#include "harness/verdict/diagnosis/find_suspects.h"

namespace ordeal::harness {

ExactTally replay_exactly(const RunDirectory& original, const Test& test, TrialOptions options) {
  ExactTally tally;
  options.keeps_passed = true;
  options.finished = [&](const RunSpec& run, const RunOutcome& outcome) {
    if (options.batch.interrupted()) return;
    if (!outcome.results) {
      tally.error = outcome.reason;
      return;
    }
    const std::string divergence = first_divergence(original, RunDirectory(run.directory));
    ++tally.runs;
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
  tally.outcomes = trial(test, std::nullopt, options);
  return tally;
}

void update_causality(const RunDirectory& folder, const std::function<void(Causality&)>& change) {
  Causality causality = causality_in(folder);
  change(causality);
  write_file(folder.causality(), to_json(causality));
  refresh_suspects(folder);
}

void add_to_causality(const ExactTally& tally, Causality& causality) {
  causality.identical_replays += tally.identical;
  if (causality.divergence.empty()) causality.divergence = tally.divergence;
}

}  // namespace ordeal::harness
