#include "harness/mutants/scoring.h"

#include <fmt/format.h>

#include <algorithm>
#include <stdexcept>

#include "harness/campaign/drawn_run.h"
#include "harness/config/config_error.h"
#include "harness/config/units.h"

namespace ordeal::harness {
namespace {

bool is_search(const Trial& trial) {
  return std::ranges::any_of(trial.plans, [](const ScoredPlan& plan) { return plan.campaign.has_value(); });
}

// Whether a run that proved nothing may be replaced by another.
bool may_repeat(const Trial& trial) {
  constexpr int max_repeats = 3;  // so that a trial also ends on a machine that stays overloaded
  return trial.started - trial.running - trial.score.runs <= max_repeats;
}

std::optional<RunSpec> next_run_of(const Trial& trial) {
  constexpr Seconds min_load{3};  // less is not worth starting a cluster
  const bool search = is_search(trial);
  const int number = search ? trial.started : trial.score.runs;
  const Seconds left = trial.budget - trial.score.load;
  const bool is_required = trial.score.runs + trial.running < trial.min_runs && may_repeat(trial);
  if (trial.is_finished || (trial.running > 0 && !search) || (left < min_load && !is_required)) return std::nullopt;
  const auto turn = static_cast<std::size_t>(number);
  const ScoredPlan& plan = trial.plans[turn % trial.plans.size()];
  if (plan.campaign) {
    const auto run = drawn_run(*plan.campaign, trial.seed, turn / trial.plans.size() + 1);
    return run ? std::optional(spec_of(*plan.campaign, *run)) : std::nullopt;
  }
  RunSpec run = plan.run;
  run.seed = seed_of_run(trial.seed, number);
  if (left < plan.duration && !is_required) {
    run.overrides.push_back("duration=" + plan_duration(std::chrono::floor<std::chrono::milliseconds>(left)));
  }
  return run;
}

// Returns whether the run decides the trial.
bool count_run(Trial& trial, const RunSpec& run, const RunOutcome& outcome) {
  const bool search = is_search(trial);
  if (outcome.end == RunEnd::rejected && (!search || trial.checked == 0)) throw ConfigError(last_error(outcome.log));
  if (outcome.end == RunEnd::skipped && !search) throw ConfigError(run.file + ": " + outcome.reason);
  if (outcome.end == RunEnd::not_started && !search) throw std::runtime_error(last_error(outcome.log));
  if (outcome.results) ++trial.checked;
  const bool is_ignored =
      outcome.status == RunStatus::inconclusive && (search || (outcome.saw_overload() && may_repeat(trial)));
  if (is_ignored || outcome.status == RunStatus::passed) {
    std::filesystem::remove_all(run.directory);
  } else {
    trial.evidence = run.directory;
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
void run_together(std::span<Trial> trials, const ScoringOptions& options) {
  const auto began = std::chrono::steady_clock::now();
  const auto update = [&](Trial& trial, bool is_decided) {
    if (trial.is_finished) return;
    SeedScore& score = trial.score;
    if (is_search(trial)) score.load = score.length = std::chrono::steady_clock::now() - began;
    trial.is_finished = is_decided || (trial.running == 0 && !next_run_of(trial));
    if (!trial.is_finished) return;
    if (is_search(trial) && score.failed && score.worst < checker::Verdict::unavailable) {
      throw std::runtime_error(fmt::format("cannot score {}, seed {}: {}", trial.name, trial.seed, score.detail));
    }
    if (score.runs == 0) score.worst = checker::Verdict::unknown;
    options.finished(trial);
  };
  const auto next = [&](std::size_t) -> std::optional<RunSpec> {
    for (std::size_t id = 0; id < trials.size(); ++id) {
      Trial& trial = trials[id];
      std::optional<RunSpec> run = next_run_of(trial);
      if (!run) continue;
      ++trial.running;
      run->id = id;
      run->binary = trial.binary;
      run->directory = options.directory / trial.name / fmt::format("seed-{}/run-{}", trial.seed, ++trial.started);
      return run;
    }
    return std::nullopt;
  };
  const auto finished = [&](const RunSpec& run, const RunOutcome& outcome) {
    Trial& trial = trials[run.id];
    --trial.running;
    if (!trial.is_finished) update(trial, count_run(trial, run, outcome));
  };
  const auto should_stop = [&] {
    options.tick();
    update(trials.front(), /*is_decided=*/false);  // the budget of a search also runs out between two runs
    return std::ranges::all_of(trials, &Trial::is_finished);
  };
  run_batch({.next = next, .finished = finished, .should_stop = should_stop, .repeats_failed_starts = true},
            options.batch);
}

}  // namespace

void run_trials(std::span<Trial> trials, const ScoringOptions& options) {
  for (auto first = trials.begin(); first != trials.end();) {
    const auto last = is_search(*first) ? first + 1 : std::find_if(first, trials.end(), is_search);
    run_together({first, last}, options);
    first = last;
  }
}

}  // namespace ordeal::harness
