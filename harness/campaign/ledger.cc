#include "harness/campaign/ledger.h"

#include <fmt/format.h>

#include "harness/campaign/run_campaign.h"
#include "harness/campaign/shards/move_directory.h"
#include "harness/record/directory/compact_directory.h"
#include "harness/record/directory/run_directory.h"
#include "harness/run/run_life.h"
#include "os/log.h"

namespace ordeal::harness {

Ledger::Ledger(CampaignIndex& index, CampaignRow campaign, Options options)
    : index_(index),
      campaign_(std::move(campaign)),
      options_(std::move(options)),
      next_auxiliary_(last_numbered_run + options_.shard.k) {
  for (const RunRow& run : index.find_runs({.campaign = campaign_.id, .verdict = "failed"}, INT32_MAX)) {
    seen_.emplace(run.build, run.fingerprint);
    if (run.number >= next_auxiliary_) next_auxiliary_ = run.number + options_.shard.n;
  }
}

// The fingerprint and the reason. A row has only one, so a frequent or known failure must not hide another of its run.
std::pair<std::string, std::string> Ledger::most_novel_failure(const std::string& build,
                                                               const RunOutcome& outcome) const {
  const auto familiarity = [&](const std::string& one) {
    return std::pair(options_.is_known(one), seen_.contains({build, one}));
  };
  std::pair chosen(outcome.results->fingerprint, outcome.reason);
  for (const auto& other : outcome.results->other_fingerprints) {
    if (familiarity(other.first) < familiarity(chosen.first)) chosen = other;
  }
  return chosen;
}

RunRow Ledger::add(RunRow run, const RunOutcome& outcome, const Behaviors& behaviors) {
  const RunDirectory directory(index_.store() / run.folder);
  const bool is_reduced = outcome.status == RunStatus::passed || (outcome.results && !exists(directory.history()));
  run.outcome = outcome.status;
  run.verdict = outcome.status == RunStatus::harness_failure ? harness_failure_verdict : missing_verdict;
  run.why = outcome.reason;
  run.bytes = bytes_of(directory);
  run.kept = !exists(directory.path()) ? Kept::nothing : is_reduced ? Kept::results : Kept::all;
  std::optional<Results> results = outcome.results;
  if (outcome.status == RunStatus::failed) {
    std::tie(results->fingerprint, run.why) = most_novel_failure(run.build, outcome);
    seen_.emplace(run.build, results->fingerprint);
  }
  if (results) record_results(*results, run);
  index_.add_run(campaign_.id, run, results, behaviors);
  options_.added(run);
  return run;
}

void Ledger::add(const AuxiliaryRun& run) {
  if (run.outcome.status != RunStatus::failed ||
      seen_.contains({run.build, most_novel_failure(run.build, run.outcome).first}))
    return;
  const RunRow row{.number = next_auxiliary_,
                   .plan = run.purpose,
                   .build = run.build,
                   .seed = run.outcome.results->seed,
                   .started = utc_text(std::chrono::system_clock::now()),
                   .folder = fmt::format("{}/{}", campaign_.folder, next_auxiliary_)};
  next_auxiliary_ += options_.shard.n;
  std::filesystem::remove_all(index_.store() / row.folder);  // left by a campaign that was killed
  create_directories(index_.store() / campaign_.folder);
  if (!run.directory.empty()) copy_directory(run.directory, index_.store() / row.folder);
  RunOutcome outcome = run.outcome;
  std::erase_if(outcome.results->faults,
                [](const auto& fault) { return fault.second.with_effect == 0; });  // as in a survey
  add(row, outcome);
}

RunOutcome with_proven_violation(const RunSpec& run, RunOutcome outcome) {
  const RunDirectory directory(run.directory);
  if (outcome.results || outcome.end == RunEnd::crashed || !exists(directory.history())) return outcome;
  try {
    const RunCheckInput input{.plan = run.test.settings(), .target = run.test.target.target, .folder = directory};
    if (check_run(input).results.verdict != checker::Verdict::invalid) return outcome;
    check_and_report(input);
    return classify_run(results_in(directory));
  } catch (const std::runtime_error& error) {
    os::log_warning("cannot check the unfinished run {}: {}", run.directory.string(), error.what());
    return outcome;
  }
}

}  // namespace ordeal::harness
