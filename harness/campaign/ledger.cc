#include "harness/campaign/ledger.h"

#include <fmt/format.h>

#include "harness/campaign/run_campaign.h"
#include "harness/campaign/shards/move_directory.h"
#include "harness/record/directory/compact_directory.h"
#include "harness/record/directory/run_directory.h"
#include "harness/run/run_life.h"
#include "harness/verdict/diagnosis/passed_runs.h"
#include "os/log.h"

namespace ordeal::harness {
namespace {

PassedRuns as_passed_run(const Behaviors& behaviors) {
  PassedRuns run{.runs = 1};
  for (const Behavior& one : behaviors) {
    if (one.kind != BehaviorKind::interruption) run.traits[one.text] = {.runs = 1, .most_times = one.times};
  }
  return run;
}

}  // namespace

Ledger::Ledger(CampaignIndex& index, CampaignRow campaign, Options options)
    : index_(index),
      campaign_(std::move(campaign)),
      options_(std::move(options)),
      next_auxiliary_(last_numbered_run + options_.shard.k) {
  for (const RunRow& run : index.find_runs({.campaign = campaign_.id, .verdict = "failed"}, INT32_MAX)) {
    for (const RunFailure& failure : run.failures) seen_.emplace(run.build, failure.fingerprint);
    if (run.number >= next_auxiliary_) next_auxiliary_ = run.number + options_.shard.n;
  }
}

RunRow Ledger::add(RunRow run, const RunOutcome& outcome, const Behaviors& behaviors) {
  const RunDirectory directory(index_.store() / run.folder);
  const bool is_reduced = outcome.status == RunStatus::passed || (outcome.results && !exists(directory.history()));
  run.outcome = outcome.status;
  run.verdict = outcome.status == RunStatus::harness_failure ? harness_failure_verdict : missing_verdict;
  run.why = outcome.reason;
  run.bytes = bytes_of(directory);
  run.kept = !exists(directory.path()) ? Kept::nothing : is_reduced ? Kept::results : Kept::all;
  if (outcome.results) record_results(*outcome.results, run);
  for (const RunFailure& failure : run.failures) seen_.emplace(run.build, failure.fingerprint);
  index_.add_run(campaign_.id, run, outcome.results, behaviors);
  if (outcome.status == RunStatus::passed)
    save_passed_runs(index_.store() / campaign_.folder, options_.shard.k, run.target, as_passed_run(behaviors));
  options_.added(run);
  return run;
}

void Ledger::add(const AuxiliaryRun& run) {
  const auto was_seen = [&](const RunFailure& failure) { return seen_.contains({run.build, failure.fingerprint}); };
  if (run.outcome.status != RunStatus::failed || std::ranges::all_of(run.outcome.results->failures, was_seen)) return;
  const RunRow row{.number = next_auxiliary_,
                   .plan = run.purpose,
                   .build = run.build,
                   .seed = run.outcome.results->seed,
                   .started = utc_text(std::chrono::system_clock::now()),
                   .folder = fmt::format("{}/{}", campaign_.folder, run_label(next_auxiliary_))};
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
