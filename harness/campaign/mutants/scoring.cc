#include "harness/campaign/mutants/scoring.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <stdexcept>

#include "harness/campaign/run_scheduler.h"
#include "harness/spec/schema/config_error.h"

namespace ordeal::harness {
namespace {

bool is_search(const MutantSeed& trial) {
  return std::ranges::any_of(trial.plans, [](const ScoredPlan& plan) { return plan.campaign.has_value(); });
}

// Whether a run that proved nothing may be replaced by another.
bool may_repeat(const MutantSeed& trial) {
  constexpr int max_repeats = 3;  // so that a trial also ends on a machine that stays overloaded
  return trial.started - trial.running - trial.score.runs <= max_repeats;
}

using Schedulers = std::map<const ScoredPlan*, RunScheduler>;  // for the plans that are campaigns

Schedulers schedulers_of(MutantSeed& trial, const ScoringOptions& options) {
  Schedulers schedulers;
  for (ScoredPlan& plan : trial.plans) {
    if (!plan.campaign) continue;
    plan.campaign->budget = std::chrono::duration_cast<std::chrono::nanoseconds>(trial.budget);
    // A mutant has one bug, so the runs in which it crashes are the likeliest to prove that bug.
    schedulers.try_emplace(
        &plan, *plan.campaign,
        SchedulerOptions{.seed = trial.seed,
                         .jobs = options.batch.jobs,
                         .avoids_failures = false,
                         .store = options.directory / trial.name / fmt::format("seed-{}", trial.seed)});
  }
  return schedulers;
}

int turn_of(const MutantSeed& trial) {
  return is_search(trial) ? trial.started : trial.score.runs;
}

bool needs_another_run(const MutantSeed& trial) {
  return trial.score.runs + trial.running < trial.min_runs && may_repeat(trial);
}

// The plan of the next run; nullptr: no run may start now.
const ScoredPlan* next_plan_of(const MutantSeed& trial, Schedulers& schedulers) {
  constexpr Seconds min_load{3};  // less is not worth starting a cluster
  if (trial.is_finished || (trial.running > 0 && !is_search(trial))) return nullptr;
  if (trial.budget - trial.score.load < min_load && !needs_another_run(trial)) return nullptr;
  const ScoredPlan& plan = trial.plans[static_cast<std::size_t>(turn_of(trial)) % trial.plans.size()];
  return !plan.campaign || schedulers.at(&plan).peek() != nullptr ? &plan : nullptr;
}

RunSpec start_run_of(const MutantSeed& trial, const ScoredPlan& plan, Schedulers& schedulers) {
  const auto left = std::chrono::floor<std::chrono::milliseconds>(trial.budget - trial.score.load);
  if (plan.campaign) return schedulers.at(&plan).start(left);
  const bool is_shortened = left < plan.duration && !needs_another_run(trial);
  return plan.source.run(seed_of_run(trial.seed, turn_of(trial)), is_shortened ? std::optional(left) : std::nullopt);
}

// Returns whether the run decides the trial.
bool count_run(MutantSeed& trial, const RunSpec& run, const RunOutcome& outcome) {
  const bool search = is_search(trial);
  if (outcome.end == RunEnd::rejected && (!search || trial.checked == 0)) throw ConfigError(outcome.error);
  if (outcome.end == RunEnd::skipped && !search) throw ConfigError(run.test.settings().name + ": " + outcome.reason);
  if (outcome.end == RunEnd::not_started && !search) throw std::runtime_error(outcome.error);
  if (outcome.results) ++trial.checked;
  const bool is_ignored =
      outcome.status == RunStatus::inconclusive && (search || (outcome.saw_overload() && may_repeat(trial)));
  if (is_ignored || outcome.status == RunStatus::passed) {
    std::filesystem::remove_all(run.directory);
  } else {
    trial.evidence = run.directory;
    trial.evidence_run = fmt::format("{}, seed {}", run.test.settings().name, run.test.seed());
  }
  // A search tries many configurations, so a cluster that does not start there is no evidence against the build.
  const RunScore score =
      search && !outcome.results ? RunScore{.end = Detection::failed, .detail = outcome.reason} : score_of(outcome);
  if (is_ignored || !add_run(trial.score, score)) return false;
  // A search continues after a crash, since a check may still prove the bug. It gives up on a build that never starts.
  constexpr int max_runs_without_verdict = 8;
  const bool never_starts = trial.checked == 0 && trial.score.runs >= max_runs_without_verdict;
  return !search || trial.score.status == MutantStatus::killed || never_starts;
}

// `trials` is a single search, or contains none.
void run_together(std::span<MutantSeed> trials, const ScoringOptions& options) {
  const auto began = std::chrono::steady_clock::now();
  Schedulers schedulers = schedulers_of(trials.front(), options);
  struct Started {
    MutantSeed* trial;
    const ScoredPlan* plan;
    std::uint64_t number;  // within a campaign
  };
  std::vector<Started> started;  // by the id of the run
  const auto update = [&](MutantSeed& trial, bool is_decided) {
    if (trial.is_finished) return;
    SeedScore& score = trial.score;
    if (is_search(trial)) score.load = score.length = std::chrono::steady_clock::now() - began;
    trial.is_finished = is_decided || (trial.running == 0 && next_plan_of(trial, schedulers) == nullptr);
    if (!trial.is_finished) return;
    if (is_search(trial) && score.failed && score.worst < checker::Verdict::unavailable) {
      throw std::runtime_error(fmt::format("cannot score {}, seed {}: {}", trial.name, trial.seed, score.detail));
    }
    if (score.runs == 0) score.worst = checker::Verdict::unknown;
    options.finished(trial);
  };
  const auto next = [&](std::size_t) -> std::optional<RunSpec> {
    for (MutantSeed& trial : trials) {
      const ScoredPlan* plan = next_plan_of(trial, schedulers);
      if (plan == nullptr) continue;
      RunSpec run = start_run_of(trial, *plan, schedulers);
      ++trial.running;
      started.push_back({&trial, plan, run.id});
      run.id = started.size() - 1;
      run.directory = options.directory / trial.name / fmt::format("seed-{}/run-{}", trial.seed, ++trial.started);
      return run;
    }
    return std::nullopt;
  };
  const auto finished = [&](const RunSpec& run, RunOutcome outcome) {
    const auto [trial, plan, number] = started[run.id];
    --trial->running;
    if (plan->campaign) {
      schedulers.at(plan).interpret(number, run.directory, outcome);
      schedulers.at(plan).finish(number, outcome);
    }
    if (!trial->is_finished) update(*trial, count_run(*trial, run, outcome));
  };
  const auto should_stop = [&] {
    options.tick();
    update(trials.front(), /*is_decided=*/false);  // the budget of a search also runs out between two runs
    return std::ranges::all_of(trials, &MutantSeed::is_finished);
  };
  run_batch({.next = next, .finished = finished, .should_stop = should_stop, .repeats_failed_starts = true},
            options.batch);
}

}  // namespace

void score_seeds(std::span<MutantSeed> trials, const ScoringOptions& options) {
  for (auto first = trials.begin(); first != trials.end();) {
    const auto last = is_search(*first) ? first + 1 : std::find_if(first, trials.end(), is_search);
    run_together({first, last}, options);
    first = last;
  }
}

}  // namespace ordeal::harness
