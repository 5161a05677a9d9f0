// `ordeal mutants`: the mutation score. The flags give the trials (harness/mutants/scoring.h), their scores a table.

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <unistd.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <memory>

#include "harness/campaign/recorded_run.h"
#include "harness/cli/program.h"
#include "harness/cli/run_flags.h"
#include "harness/cli/subcommands.h"
#include "harness/config/config_error.h"
#include "harness/config/input_file.h"
#include "harness/config/plan.h"
#include "harness/config/suggestion.h"
#include "harness/mutants/mutant_folder.h"
#include "harness/mutants/scores_json.h"
#include "harness/mutants/scores_table.h"
#include "harness/mutants/scoring.h"
#include "harness/report/model/exit_code.h"
#include "harness/run/directory/run_folder.h"
#include "harness/run/process/interruption.h"
#include "harness/run/process/outlive_readers.h"
#include "harness/scenario/scenario.h"

namespace ordeal::harness {
namespace {

namespace fs = std::filesystem;
using std::chrono::nanoseconds;

constexpr const char* clean = "clean";  // the control that is raftd without any change

struct MutantsFlags {
  std::string tiers;
  std::vector<std::string> plans, only;
  std::string budget = "120s";
  int seeds = 3;
  int jobs = 1;
  bool no_controls = false;
  bool json = false;
  std::string json_file;  // empty: standard output
  std::string store = "store";
};

template <typename Value>
bool contains(const std::vector<Value>& values, const Value& value) {
  return std::find(values.begin(), values.end(), value) != values.end();
}

// The mutants that the flags choose, sorted by tier and name; controls come last. --only and --tier choose among the
// bugs. Controls are all included, unless --only names some of them.
std::vector<Mutant> chosen_mutants(const std::vector<Mutant>& all, const MutantsFlags& flags) {
  std::vector<std::string_view> known{clean};
  for (const Mutant& mutant : all) known.emplace_back(mutant.name);
  for (const std::string& name : flags.only) {
    if (!contains(known, std::string_view(name))) {
      throw ConfigError(fmt::format("--only {}: no such mutant; {}", name, suggestion(name, known)));
    }
  }
  const auto tiers = flags.tiers.empty() ? std::vector<Tier>{} : parse_tiers(flags.tiers, "--tier");
  std::vector<Mutant> mutants;
  for (const Mutant& mutant : all) {
    const bool control = mutant.tier == Tier::control;
    if (!flags.only.empty() && !contains(flags.only, mutant.name)) continue;
    if (control && flags.only.empty() && flags.no_controls) continue;
    if (!control && !tiers.empty() && !contains(tiers, mutant.tier)) {
      if (flags.only.empty()) continue;
      throw ConfigError(fmt::format("--only {}: the mutant is in tier {}, which --tier excludes; omit --tier",
                                    mutant.name, to_string(mutant.tier)));
    }
    mutants.push_back(mutant);
  }
  std::ranges::stable_sort(mutants, {}, &Mutant::tier);
  return mutants;
}

// The mutants' programs beside ordeal. If one is missing, the error names the command that builds them.
std::vector<fs::path> binaries_of(const std::vector<Mutant>& mutants) {
  const fs::path folder = program_file().parent_path();
  std::vector<fs::path> binaries;
  std::vector<std::string> missing;
  for (const Mutant& mutant : mutants) {
    binaries.push_back(folder / ("raftd-mutant-" + mutant.name));
    if (::access(binaries.back().c_str(), X_OK) != 0) {
      missing.push_back(mutant.name);
    } else if (fs::last_write_time(binaries.back()) < fs::last_write_time(mutant_folder() / (mutant.name + ".patch"))) {
      fmt::print(stderr, "ordeal: warning: {} is older than its patch; rebuild it\n", binaries.back().string());
    }
  }
  if (missing.empty()) return binaries;
  const fs::path build = folder.parent_path();
  const std::string cure = fs::exists(build / "CMakeCache.txt")
                               ? fmt::format("build them with `cmake --build {} --target mutants`", as_typed(build))
                               : "mutants are not installed; build them in the source tree with `cmake --build "
                                 "--preset release --target mutants`, and run build/release/bin/ordeal there";
  throw ConfigError(fmt::format("{} of {} mutants are not built ({}{}); {}", missing.size(), mutants.size(),
                                missing.front(), missing.size() > 1 ? ", ..." : "", cure));
}

// A campaign of this name takes precedence over a plan; `general` is one.
ScoredPlan scored_plan(const std::string& name) {
  const fs::path campaign = config_folder() / "campaigns" / (name + ".yaml");
  if (fs::is_regular_file(campaign)) {
    return {.file = campaign, .kind = ScoredPlan::Kind::campaign, .patience = std::chrono::hours(24)};
  }
  const fs::path file = find_mutant_plan(name, config_folder());
  if (file.parent_path().filename() == "scenarios") {
    return {.file = file, .kind = ScoredPlan::Kind::scenario, .patience = std::chrono::minutes(5)};
  }
  const Plan plan = load_plan(file, {});
  return {.file = file, .duration = plan.duration, .patience = patience_for(plan)};
}

// The directed tests that were written for each planted bug. A search leaves them out, since a user's bug has none.
std::map<std::string, std::vector<std::string>> own_scenarios(const std::vector<Mutant>& mutants) {
  std::map<std::string, std::vector<std::string>> own;
  const fs::path folder = config_folder() / "scenarios";
  for (const std::string& name : yaml_files(folder)) {
    const fs::path file = folder / (name + ".yaml");
    for (const std::string& mutant : parse_scenario(read_input_file(file, "scenario"), file.string()).mutants) {
      own[mutant].push_back(name);
    }
    for (const Mutant& mutant : mutants) {
      if (mutant.plan == "scenarios/" + name && !contains(own[mutant.name], name)) own[mutant.name].push_back(name);
    }
  }
  return own;
}

// What is measured: one entry for each mutant and control, with one trial for each seed.
struct Measured {
  std::optional<Mutant> mutant;  // nullopt: clean
  std::string name, plan;
  std::vector<Trial> trials;
};

std::vector<Trial> trials_of(const std::string& name, const fs::path& binary, const std::vector<ScoredPlan>& plans,
                             nanoseconds budget, int seeds) {
  std::vector<Trial> trials;
  for (int seed = 1; seed <= seeds; ++seed) {
    trials.push_back({.name = name,
                      .binary = binary,
                      .plans = plans,
                      .seed = static_cast<std::uint64_t>(seed),
                      .budget = budget,
                      .least_runs = 1});
  }
  return trials;
}

// For a control, every plan is run with at least one seed.
std::vector<Trial> trials_of_control(const std::string& name, const fs::path& binary,
                                     const std::vector<ScoredPlan>& plans, nanoseconds budget, int seeds) {
  std::vector<Trial> trials = trials_of(name, binary, plans, budget, seeds);
  const std::size_t runs = (plans.size() + trials.size() - 1) / trials.size();
  for (Trial& trial : trials) {
    trial.least_runs = static_cast<int>(runs);
    // Each seed begins with other plans, so that all seeds together run all plans.
    const auto first = static_cast<std::ptrdiff_t>((trial.seed - 1) * runs % plans.size());
    std::rotate(trial.plans.begin(), trial.plans.begin() + first, trial.plans.end());
  }
  return trials;
}

std::vector<Measured> measured(const MutantsFlags& flags, nanoseconds budget) {
  const std::vector<Mutant> mutants = chosen_mutants(load_mutants(mutant_folder()), flags);
  const std::vector<fs::path> binaries = binaries_of(mutants);
  std::vector<Measured> all;
  const auto own = own_scenarios(mutants);
  std::map<std::string, ScoredPlan> plans;
  const auto plans_named = [&](const std::vector<std::string>& names) {
    std::vector<ScoredPlan> found;
    for (const std::string& name : names) {
      if (!plans.contains(name)) plans.emplace(name, scored_plan(name));
      found.push_back(plans.at(name));
    }
    return found;
  };
  const auto plans_for = [&](const Mutant& mutant, const std::vector<std::string>& names) {
    std::vector<ScoredPlan> found = plans_named(names);
    for (ScoredPlan& plan : found) {
      if (plan.kind == ScoredPlan::Kind::campaign && own.contains(mutant.name)) plan.without = own.at(mutant.name);
    }
    return found;
  };
  for (std::size_t i = 0; i < mutants.size(); ++i) {
    const std::vector<std::string> names = flags.plans.empty() ? std::vector{mutants[i].plan} : flags.plans;
    all.push_back(
        {.mutant = mutants[i],
         .name = mutants[i].name,
         .plan = fmt::format("{}", fmt::join(names, ",")),
         .trials = trials_of(mutants[i].name, binaries[i], plans_for(mutants[i], names), budget, flags.seeds)});
  }
  if (flags.no_controls || (plans.empty() && flags.plans.empty())) return all;
  // raftd itself runs on every plan; one round is enough if only some mutants were chosen.
  plans_named(flags.plans);
  std::vector<ScoredPlan> each;
  for (const auto& [name, plan] : plans) each.push_back(plan);
  const bool named = flags.only.empty() || contains(flags.only, std::string(clean));
  all.push_back({.mutant = std::nullopt,
                 .name = clean,
                 .plan = "all",
                 .trials = trials_of_control(clean, program_file().parent_path() / "raftd", each,
                                             named ? budget : nanoseconds(0), flags.seeds)});
  return all;
}

// Reports progress on standard error: a line for each seed that has ended and, on a terminal, what runs now.
class Progress {
 public:
  explicit Progress(const std::vector<Trial>& trials) : trials_(trials), terminal_(::isatty(STDERR_FILENO) != 0) {}
  ~Progress() { erase(); }
  Progress(const Progress&) = delete;
  Progress& operator=(const Progress&) = delete;

  void finished(std::size_t trial, const SeedScore& score, const fs::path& run) {
    erase();
    ++done_;
    const bool said = score.status != MutantStatus::survived || score.worst != checker::Verdict::valid;
    fmt::print(stderr, "{:>3}/{}  {:<24} seed {}: {}", done_, trials_.size(), trials_[trial].name, score.seed,
               result_of(score));
    if (said) fmt::print(stderr, "; {}", as_typed(run));
    fmt::print(stderr, "\n");
  }

  void running(const std::vector<std::size_t>& trials) {
    if (!terminal_) return;
    std::string text;
    for (const std::size_t trial : trials) {
      text += fmt::format("{}{} seed {}", text.empty() ? "" : ", ", trials_[trial].name, trials_[trial].seed);
    }
    erase();
    const auto passed = std::chrono::floor<std::chrono::seconds>(std::chrono::steady_clock::now() - began_);
    fmt::print(stderr, "{:>3}/{}  {} s  {}", done_, trials_.size(), passed.count(), text.substr(0, 100));
    std::fflush(stderr);
    drawn_ = true;
  }

 private:
  static std::string result_of(const SeedScore& score) {
    switch (score.status) {
      case MutantStatus::killed:
        return fmt::format("killed by {} after {:.1f} s, run {}", score.by, score.length.count(), score.runs);
      case MutantStatus::broken:
        return "broken: " + score.detail;
      case MutantStatus::survived:
        break;
    }
    return fmt::format("{} after {:.0f} s of load in {} run{}",
                       score.worst == checker::Verdict::valid ? "nothing found" : checker::to_string(score.worst),
                       score.load.count(), score.runs, score.runs == 1 ? "" : "s");
  }

  void erase() {
    if (std::exchange(drawn_, false)) fmt::print(stderr, "\r\033[K");
  }

  const std::vector<Trial>& trials_;
  const bool terminal_;
  const std::chrono::steady_clock::time_point began_ = std::chrono::steady_clock::now();
  std::size_t done_ = 0;
  bool drawn_ = false;
};

// The scores of those whose seeds have all finished; the names of the others go to `unfinished`.
Scores scores_of(const std::vector<Measured>& all, const std::vector<std::optional<SeedScore>>& seeds,
                 std::vector<std::string>& unfinished) {
  Scores scores;
  std::size_t at = 0;
  for (const Measured& one : all) {
    std::vector<SeedScore> own;
    for (std::size_t i = 0; i < one.trials.size(); ++i, ++at) {
      if (seeds[at]) own.push_back(*seeds[at]);
    }
    if (own.size() < one.trials.size()) {
      unfinished.push_back(one.name);
    } else if (one.mutant && one.mutant->tier != Tier::control) {
      scores.mutants.push_back(mutant_score(*one.mutant, one.plan, own));
    } else {
      scores.controls.push_back(control_score(one.name, own));
    }
  }
  return scores;
}

void print_scores(const Scores& scores, const std::vector<std::string>& unfinished, const MutantsFlags& flags) {
  const bool json_alone = flags.json && flags.json_file.empty();
  fmt::print(json_alone ? stderr : stdout, "\n{}", scores_table(scores));
  if (!unfinished.empty()) {
    fmt::print(stderr, "\ninterrupted; the table omits these unfinished mutants: {}\n", fmt::join(unfinished, ", "));
  }
  if (json_alone) fmt::print("{}", to_json(scores));
  if (!flags.json_file.empty()) write_file(flags.json_file, to_json(scores));
}

int score_mutants(const MutantsFlags& flags) {
  const std::vector<Measured> all = measured(flags, duration_of_flag("--budget", flags.budget, "120s or 2m"));
  std::vector<Trial> trials;
  for (const Measured& one : all) trials.insert(trials.end(), one.trials.begin(), one.trials.end());

  const fs::path folder = fs::absolute(flags.store) / fmt::format("mutants-{}", time_stamp());
  fmt::print(stderr, "ordeal: mutants and controls: {}, seeds: {}, load per seed: up to {}; storing runs in {}\n",
             all.size(), flags.seeds, flags.budget, as_typed(folder));
  remember_interruptions();
  outlive_readers();
  std::vector<std::optional<SeedScore>> seeds;
  {
    Progress progress(trials);
    seeds =
        play(trials,
             {.program = program_file(),
              .folder = folder,
              .jobs = flags.jobs,
              .finished = [&](auto trial, const auto& score, const auto& run) { progress.finished(trial, score, run); },
              .tick = [&](const auto& running) { progress.running(running); },
              .interrupted = interrupted});
  }
  std::vector<std::string> unfinished;
  const Scores scores = scores_of(all, seeds, unfinished);
  print_scores(scores, unfinished, flags);
  const int code = exit_code_of(scores);
  return code == 0 && !unfinished.empty() ? static_cast<int>(ExitCode::inconclusive) : code;
}

}  // namespace

Action declare_mutants(CLI::App& app) {
  auto flags = std::make_shared<MutantsFlags>();
  app.add_option("--tier", flags->tiers, "Score only bugs in these tiers, such as T1,T2 (controls still run)")
      ->type_name("TIER,...");
  app.add_option("--only", flags->only, "Score only the named mutants; `clean` is unmodified raftd")
      ->delimiter(',')
      ->type_name("NAME,...");
  app.add_option("--budget", flags->budget, "Maximum time under load per mutant and seed, summed over runs")
      ->capture_default_str()
      ->type_name("DURATION");
  app.add_option("--seeds", flags->seeds, "Number of seeds per mutant, starting at seed 1")
      ->check(CLI::Range(1, 1000))
      ->capture_default_str();
  app.add_option("--jobs", flags->jobs, "Number of runs in parallel")->check(CLI::Range(1, 64))->capture_default_str();
  app.add_option("--plan", flags->plans,
                 "Use these plans instead of each mutant's own plan. A campaign, such as general, runs without the "
                 "scenarios written for the mutant")
      ->delimiter(',')
      ->type_name("PLAN,...");
  app.add_flag("--no-controls", flags->no_controls,
               "Skip unmodified raftd, and all control mutants that --only does not name");
  CLI::Option* json =
      app.add_option("--json", flags->json_file, "Write the scores as JSON to FILE, or to standard output");
  json->type_name("[FILE]")->expected(0, 1);
  add_store(app, flags->store, "the runs that did not pass");
  app.footer(
      "Example: ordeal mutants --tier T1,T2 --budget 60s --json scores.json\n"
      "\nExit codes:\n"
      "  0    Every mutant was killed and every control was valid\n"
      "  1    A control raised a false alarm\n"
      "  2    A mutant survived or is broken, or a control was inconclusive\n"
      "  254  Usage error\n"
      "  255  Harness failure");
  return [flags, json] {
    flags->json = json->count() > 0;
    return score_mutants(*flags);
  };
}

}  // namespace ordeal::harness
