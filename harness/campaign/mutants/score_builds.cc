#include "harness/campaign/mutants/score_builds.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>
#include <utility>

#include "harness/batch/import/test_importer.h"
#include "harness/campaign/campaign_request.h"
#include "harness/campaign/fitted_campaign.h"
#include "harness/campaign/mutants/mutant_directory.h"
#include "harness/campaign/mutants/scores_json.h"
#include "harness/campaign/mutants/scores_table.h"
#include "harness/campaign/mutants/scoring.h"
#include "harness/record/directory/run_directory.h"
#include "harness/record/directory/scratch_directory.h"
#include "harness/record/results/exit_code.h"
#include "harness/run/process/interruption.h"
#include "harness/run/process/outlive_readers.h"
#include "harness/run/process/program.h"
#include "harness/spec/plan/plan.h"
#include "harness/spec/schema/config_error.h"
#include "harness/spec/schema/flag_duration.h"
#include "harness/spec/schema/suggestion.h"
#include "harness/text/quantities.h"
#include "harness/text/terminal_text.h"
#include "os/log.h"

namespace ordeal::harness {
namespace {

namespace fs = std::filesystem;

constexpr const char* clean = "clean";  // the control that is the target's own binary

// The shipped mutants that the flags select, sorted by tier and name. --tier does not apply to controls.
std::vector<Mutant> selected_mutants(const ScoreRequest& flags) {
  std::vector<Mutant> mutants = load_mutants(mutant_directory());
  std::vector<std::string_view> known{clean};
  for (const Mutant& mutant : mutants) known.emplace_back(mutant.name);
  for (const std::string& name : flags.only) {
    if (std::ranges::count(known, name) > 0) continue;
    throw ConfigError(fmt::format("--only {}: no such mutant; {}", name, suggestion(name, known)));
  }
  std::set<Tier> tiers;
  for (const std::string& tier : flags.tiers) tiers.insert(parse_tier(tier, "--tier"));
  std::erase_if(mutants, [&](const Mutant& mutant) {
    const bool is_control = mutant.tier == Tier::control;
    const bool in_other_tier = !is_control && !tiers.empty() && !tiers.contains(mutant.tier);
    if (flags.only.empty() && flags.binaries.empty()) return in_other_tier || (is_control && flags.no_controls);
    if (std::ranges::count(flags.only, mutant.name) == 0) return true;
    if (!in_other_tier) return false;
    throw ConfigError(fmt::format("--only {}: the mutant is in tier {}, which --tier excludes; omit --tier",
                                  mutant.name, to_string(mutant.tier)));
  });
  std::ranges::stable_sort(mutants, {}, &Mutant::tier);
  return mutants;
}

// The scenarios that were written for a mutant. A search omits them, since a user's bug has none.
std::vector<std::string> own_scenarios(const Mutant& mutant) {
  std::vector<std::string> names = shipped_scenarios();
  std::erase_if(names, [&](const std::string& name) {
    return mutant.plan != "scenarios/" + name &&
           std::ranges::count(read_scenario(name, "").parsed.mutants, mutant.name) == 0;
  });
  return names;
}

ScoredPlan scored_plan(const std::string& name, const Mutant& mutant, const ScoreRequest& scoring,
                       const fs::path& binary, TestImporter& importer) {
  const std::string& target = scoring.target;
  const fs::path file = find_mutant_plan(name, config_directory()), kind = file.parent_path().filename();
  if (kind != "campaigns") {
    const TestRequest request{kind == "scenarios" ? TestFormat::scenario : TestFormat::plan, file, target, binary, 1};
    const Test sample = importer.validate(request);
    const bool can_be_shortened = sample.policy.is_schedule && sample.script.has_load;
    return {{request, std::bind_front(&TestImporter::load, &importer)},
            can_be_shortened ? sample.settings().duration : std::chrono::seconds(0)};
  }
  CampaignRequest flags;
  flags.words = {file};
  flags.left_out = own_scenarios(mutant);
  Campaign campaign = load_campaign(flags);
  campaign.builds = {{.target = target}};
  leave_out_unsupported(campaign, [](const std::string&) {});
  fit_campaign(campaign, 0, binary, importer);
  try_simulation(campaign, 0, ScratchDirectory(fs::path(scoring.store) / "simulation-trial-").path());
  return {.campaign = campaign};
}

// What is measured: each build has one trial per seed, under the build's name.
struct ScoredExperiment {
  std::vector<Mutant> builds;
  std::vector<MutantSeed> trials;
};

ScoredExperiment experiment_of(const ScoreRequest& flags, Seconds budget, TestImporter& importer) {
  ScoredExperiment experiment;
  std::set<std::string> all_plans(flags.plans.begin(), flags.plans.end());
  const auto add = [&](Mutant build, const fs::path& binary, std::vector<std::string> plans) {
    if (std::ranges::count(experiment.builds, build.name, &Mutant::name) > 0) {
      build.name += fmt::format("-{}", experiment.builds.size() + 1);  // old/server and new/server
    }
    if (plans.empty()) plans = {build.plan};
    MutantSeed trial{.name = build.name, .plans = {}, .budget = budget};
    for (const std::string& plan : plans) trial.plans.push_back(scored_plan(plan, build, flags, binary, importer));
    // Together, the seeds of `clean` run every plan at least once.
    if (binary.empty()) trial.min_runs = (static_cast<int>(plans.size()) + flags.seeds - 1) / flags.seeds;
    trial.seed = static_cast<std::uint64_t>(flags.first_seed);
    for (int done = 0; done < flags.seeds; ++done, ++trial.seed) {
      experiment.trials.push_back(trial);
      if (binary.empty()) std::rotate(trial.plans.begin(), trial.plans.begin() + trial.min_runs, trial.plans.end());
    }
    all_plans.insert(plans.begin(), plans.end());
    experiment.builds.emplace_back(build).plan = fmt::to_string(fmt::join(plans, ","));
  };
  for (const Mutant& mutant : selected_mutants(flags)) {
    add(mutant, mutant_binary(mutant.name, mutant_directory(), program_file()), flags.plans);
  }
  for (const std::string& binary : flags.binaries) {
    add({.name = fs::path(binary).filename(), .tier = Tier::unrated, .plan = "general"},
        mutant_binary(fs::absolute(binary), mutant_directory(), program_file()), flags.plans);
  }
  if (flags.no_controls || all_plans.empty()) return experiment;
  if (!flags.only.empty() && std::ranges::count(flags.only, clean) == 0) budget = {};  // one round is enough
  add({.name = clean, .tier = Tier::control}, {}, {all_plans.begin(), all_plans.end()});
  return experiment;
}

std::string describe_seed(const MutantSeed& trial) {
  const SeedScore& score = trial.score;
  if (score.status == MutantStatus::broken) return "broken: " + score.detail;
  if (score.status == MutantStatus::killed) {
    return fmt::format("killed by {} after {:.1f} s, run {} ({}): {}", score.by, score.length.count(), score.runs,
                       trial.evidence_run, score.detail);
  }
  return fmt::format("{} after {:.0f} s of load in {}",
                     score.worst == checker::Verdict::valid ? "nothing found" : checker::to_string(score.worst),
                     score.load.count(), counted(static_cast<std::uint64_t>(score.runs), "run"));
}

// Prints a line for each finished trial and, on a terminal, the running trials.
void run_with_progress(std::vector<MutantSeed>& trials, const fs::path& directory, int jobs) {
  const std::string erase_line = ::isatty(STDERR_FILENO) != 0 ? "\r\033[K" : "";
  const auto began = std::chrono::steady_clock::now();
  int done = 0;
  const auto finished = [&](const MutantSeed& trial) {
    fmt::print(stderr, "{}{:>3}/{}  {:<24} seed {}: {}{}\n", erase_line, ++done, trials.size(), trial.name, trial.seed,
               for_terminal(describe_seed(trial)), trial.evidence.empty() ? "" : "; " + as_typed(trial.evidence));
  };
  const auto tick = [&] {
    std::string text = fmt::format("{:.0f} s", Seconds(std::chrono::steady_clock::now() - began).count());
    for (const MutantSeed& trial : trials) {
      if (trial.running > 0 && !trial.is_finished) text += fmt::format(", {} seed {}", trial.name, trial.seed);
    }
    if (!erase_line.empty()) fmt::print(stderr, "{}{:>3}/{}  {:.70}", erase_line, done, trials.size(), text);
  };
  score_seeds(trials, {.batch = {.jobs = jobs}, .directory = directory, .finished = finished, .tick = tick});
  fmt::print(stderr, "{}", erase_line);
}

}  // namespace

int score_mutants(const ScoreRequest& flags) {
  TestImporter importer({.store = flags.store});
  auto [builds, trials] = experiment_of(flags, duration_of_flag("--budget", flags.budget, "120s or 2m"), importer);
  const fs::path directory = fs::absolute(flags.store) / fmt::format("mutants-{}", time_stamp());
  os::log_info("mutants and controls: {}, seeds: {}, load per seed: up to {}; storing runs in {}", builds.size(),
               flags.seeds, flags.budget, as_typed(directory));
  remember_interruptions();
  outlive_readers();
  run_with_progress(trials, directory, flags.jobs);
  Scores scores;
  std::vector<std::string> unfinished;
  for (const Mutant& build : builds) {
    std::vector<SeedScore> seeds;
    for (const MutantSeed& trial : trials) {
      if (trial.name == build.name && trial.is_finished) seeds.push_back(trial.score);
    }
    if (std::ssize(seeds) < flags.seeds) {
      unfinished.push_back(build.name);
    } else if (build.tier == Tier::control) {
      scores.controls.push_back(control_score(build.name, seeds));
    } else {
      scores.mutants.push_back(mutant_score(build, build.plan, seeds));
    }
  }
  const bool json_alone = flags.json && flags.json_file.empty();
  fmt::print(json_alone ? stderr : stdout, "\n{}", scores_table(scores));
  if (json_alone) fmt::print("{}", to_json(scores));
  if (!flags.json_file.empty()) write_file(flags.json_file, to_json(scores));
  if (!json_alone) print_next({"serve", "--store", as_typed(fs::absolute(flags.store))});
  if (unfinished.empty()) return exit_code_of(scores);
  fmt::print(stderr, "\ninterrupted; the table omits these unfinished mutants: {}\n", fmt::join(unfinished, ", "));
  return static_cast<int>(worse(static_cast<ExitCode>(exit_code_of(scores)), ExitCode::inconclusive));
}

}  // namespace ordeal::harness
