// `ordeal scenario NAME...|all|list`: plays directed tests from configs/scenarios, each on a cluster of its own.

#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <cstdint>
#include <memory>
#include <optional>
#include <utility>

#include "harness/cli/fitted_plan.h"
#include "harness/cli/program.h"
#include "harness/cli/run_flags.h"
#include "harness/cli/subcommands.h"
#include "harness/cli/target_binary.h"
#include "harness/config/aliases.h"
#include "harness/config/config_error.h"
#include "harness/config/input_file.h"
#include "harness/config/suggestion.h"
#include "harness/report/model/exit_code.h"
#include "harness/run/directory/run_folder.h"
#include "harness/run/load/run_adapter.h"
#include "harness/run/process/interruption.h"
#include "harness/run/process/outlive_readers.h"
#include "harness/scenario/drawn_scenario.h"
#include "harness/scenario/play_scenario.h"
#include "harness/scenario/varied_scenario.h"

namespace ordeal::harness {
namespace {

namespace fs = std::filesystem;
using checker::Verdict;

struct ScenarioFlags {
  std::vector<std::string> names;
  std::string target = "raftd";
  std::string binary;  // empty: the target's
  std::string store = "store";
  std::string folder;  // empty: a new one in the store
  bool compact = false;
  bool matrix = false;
  std::vector<std::string> mutants;  // for the matrix; empty: the mutants that each scenario names
  bool steps = false;
  std::optional<std::uint64_t> seed;  // of a drawn scenario
  std::vector<std::string> left_out;  // these are left out of `all`, and of the scenarios that are varied
};

struct Loaded {
  std::string as_typed;  // as the user typed it: a name or a path
  Scenario scenario;
  std::string yaml;
  std::uint64_t seed = 0;  // the seed from which it was drawn
};

Loaded load(const std::string& name, const fs::path& file) {
  std::string yaml = read_input_file(file, "scenario");
  Scenario scenario = parse_scenario(yaml, file.string());
  return {.as_typed = name, .scenario = std::move(scenario), .yaml = std::move(yaml)};
}

fs::path scenario_folder() {
  return config_folder() / "scenarios";
}

bool asks_for_all(const ScenarioFlags& flags) {
  return flags.names == std::vector<std::string>{"all"};
}

std::vector<std::string> names_of_all(const ScenarioFlags& flags) {
  std::vector<std::string> names = yaml_files(scenario_folder());
  for (const std::string& name : flags.left_out) {
    if (std::erase(names, name) > 0) continue;
    throw ConfigError(
        fmt::format("--without {}: no such scenario; {}", name, suggestion(name, {names.begin(), names.end()})));
  }
  return names;
}

std::vector<std::string> directed_scenarios(const ScenarioFlags& flags) {
  std::vector<std::string> texts;
  for (const std::string& name : names_of_all(flags)) {
    texts.push_back(read_input_file(scenario_folder() / (name + ".yaml"), "scenario"));
  }
  return texts;
}

// Loads a scenario that is drawn or varied by a seed.
Loaded load_drawn(const std::string& name, const ScenarioFlags& flags, const Target& target) {
  const std::uint64_t seed = flags.seed ? *flags.seed : drawn_seed();
  std::string yaml =
      name == varied_scenario ? vary_scenario(seed, directed_scenarios(flags), target) : draw_scenario(seed, target);
  yaml.replace(0, yaml.find('\n'), "name: " + name);  // as typed, so that scripts with an old name find their runs
  Scenario scenario = parse_scenario(yaml, name + ".yaml");
  return {.as_typed = fmt::format("{} --seed {}", name, seed),
          .scenario = std::move(scenario),
          .yaml = std::move(yaml),
          .seed = seed};
}

std::vector<Loaded> chosen_scenarios(const ScenarioFlags& flags, const Target& target) {
  std::vector<Loaded> scenarios;
  for (const std::string& name : asks_for_all(flags) ? names_of_all(flags) : flags.names) {
    const bool draws = current_name(AliasScope::scenario_name, "", name) == drawn_scenario || name == varied_scenario;
    scenarios.push_back(draws ? load_drawn(name, flags, target)
                              : load(name, find_named_file(name, {scenario_folder()}, "scenario")));
  }
  return scenarios;
}

int list_scenarios() {
  for (const std::string& name : yaml_files(scenario_folder())) {
    fmt::print("{:<36} {}\n", name, load(name, scenario_folder() / (name + ".yaml")).scenario.teaches);
  }
  return static_cast<int>(ExitCode::valid);
}

// What the table says about a scenario that was played.
struct Row {
  std::string word{};    // "passed", "FAILED", "skipped", ...
  std::string detail{};  // the first finding that is not valid
  ExitCode code = ExitCode::valid;
  fs::path folder{};
  double seconds = 0;
};

Row row_of(const PlayedScenario& played) {
  if (!played.results || played.exit_code > static_cast<int>(ExitCode::inconclusive)) {
    return {.word = "ERROR",
            .detail = fmt::format("exit code {}", played.exit_code),
            .code = ExitCode::harness_failure,
            .folder = played.folder};
  }
  const Results& results = *played.results;
  Row row{.code = exit_code_of(results.verdict), .folder = played.folder};
  row.word = row.code == ExitCode::valid ? "passed" : checker::to_string(results.verdict);
  row.seconds = std::chrono::duration<double>(results.ended).count();
  for (const checker::Finding& finding : results.findings) {
    if (finding.verdict == results.verdict && finding.verdict != Verdict::valid && row.detail.empty()) {
      row.detail = fmt::format("{}: {}", finding.check, finding.summary);
    }
    if (finding.check != "steps" || finding.verdict != Verdict::valid) continue;
    if (!finding.details.empty()) {
      const std::size_t skipped = finding.details.size();
      row.detail = fmt::format("{} {} skipped, see the report", skipped, skipped == 1 ? "step" : "steps");
    }
  }
  return row;
}

// Whether the only problem is that a step missed its state. A directed test depends on a narrow order of events, so a
// second attempt may reach it.
bool may_be_chance(const Scenario& scenario, const PlayedScenario& played) {
  if (scenario.explores || !played.results || played.results->verdict != Verdict::not_exercised) return false;
  return std::ranges::all_of(played.results->findings, [&](const checker::Finding& finding) {
    return finding.check == "steps" || finding.verdict != Verdict::not_exercised;
  });
}

Row play_one(const Loaded& loaded, const Target& target, const std::string& target_yaml, const fs::path& binary,
             const ScenarioFlags& flags) {
  const Scenario scenario = for_target(loaded.scenario, target);
  const std::vector<std::string> reasons = why_not_playable(scenario, target);
  if (!reasons.empty()) return {.word = "skipped", .detail = reasons.front(), .code = ExitCode::inconclusive};
  std::string command = fmt::format("{} scenario {} --target {}", program_as_typed(), loaded.as_typed, flags.target);
  if (!flags.binary.empty()) command += " --binary " + flags.binary;
  const ScenarioRequest request{.scenario = scenario,
                                .scenario_yaml = loaded.yaml,
                                .seed = loaded.seed,
                                .target = target,
                                .target_yaml = target_yaml,
                                .binary = binary,
                                .store = flags.store,
                                .folder = flags.folder,
                                .repeat_command = command,
                                .compact = flags.compact,
                                .say_steps = flags.steps};
  const PlayedScenario played = play_scenario(request);
  if (!may_be_chance(scenario, played) || interrupted()) return row_of(played);
  const std::string first = row_of(played).detail;
  if (!flags.folder.empty()) fs::remove_all(flags.folder);
  Row row = row_of(play_scenario(request));
  if (row.code == ExitCode::valid) row.detail = "on the second attempt; the first was inconclusive: " + first;
  return row;
}

void print_row(const std::string& name, const Row& row) {
  fmt::print("{:<36} {:<13} {:6.1f} s  {}\n", name, row.word, row.seconds, row.detail);
  if (row.code != ExitCode::valid && !row.folder.empty()) fmt::print("{:<36} {}\n", "", as_typed(row.folder));
  std::fflush(stdout);
}

// A signal ends the whole command, not only the scenario that is being played.
bool cut_short(std::size_t played, std::size_t total) {
  if (!interrupted()) return false;
  fmt::print("interrupted; {} of {} were not run", total - played, total);
  return true;
}

int play_all(const ScenarioFlags& flags) {
  auto [target, target_yaml] = load_target_file(flags.target, config_folder());
  require_abilities(target);
  const std::vector<Loaded> scenarios = chosen_scenarios(flags, target);
  if (!flags.folder.empty() && scenarios.size() > 1)
    throw ConfigError("--run-dir: a run directory holds a single run; name one scenario, or use --store");
  const fs::path binary = target_binary(flags.binary, target);
  ExitCode code = ExitCode::valid;
  int passed = 0, failed = 0, skipped = 0, open = 0;  // open: what was played says nothing about the target
  remember_interruptions();
  outlive_readers();
  for (std::size_t i = 0; i < scenarios.size(); ++i) {
    if (cut_short(i, scenarios.size())) {
      code = worse(code, ExitCode::inconclusive);
      break;
    }
    const Loaded& loaded = scenarios[i];
    const Row row = play_one(loaded, target, target_yaml, binary, flags);
    print_row(loaded.scenario.name, row);
    const bool was_skipped = row.word == "skipped";
    const bool was_open = row.code == ExitCode::inconclusive;
    ++(row.code == ExitCode::valid ? passed : was_skipped ? skipped : was_open ? open : failed);
    // With `all`, a scenario that needs more than the target offers may be skipped. One that the user named may not.
    if (!was_skipped || !asks_for_all(flags)) code = worse(code, row.code);
  }
  fmt::print("{} passed, {} failed, {} skipped{}\n", passed, failed, skipped,
             open == 0 ? "" : fmt::format(", {} inconclusive", open));
  if (passed + failed == 0) code = worse(code, ExitCode::inconclusive);
  return static_cast<int>(code);
}

// Plays each scenario on its mutants, and shows what failed it, and where.
int play_matrix(ScenarioFlags flags) {
  auto [target, target_yaml] = load_target_file(flags.target, config_folder());
  require_abilities(target);
  const std::vector<Loaded> scenarios = chosen_scenarios(flags, target);
  std::vector<std::pair<const Loaded*, std::string>> matrix;
  for (const Loaded& loaded : scenarios) {
    const std::vector<std::string>& mutants = flags.mutants.empty() ? loaded.scenario.mutants : flags.mutants;
    for (const std::string& mutant : mutants) matrix.emplace_back(&loaded, mutant);
  }
  remember_interruptions();
  outlive_readers();
  ExitCode code = ExitCode::valid;
  std::size_t failing = 0, living = 0;
  for (std::size_t i = 0; i < matrix.size(); ++i) {
    if (interrupted()) break;
    const auto& [loaded, mutant] = matrix[i];
    flags.binary = (program_file().parent_path() / ("raftd-mutant-" + mutant)).string();
    const Row row = play_one(*loaded, target, target_yaml, target_binary(flags.binary, target), flags);
    const bool fails = row.code == ExitCode::violated;
    if (!fails && interrupted()) continue;  // an interrupted run proves nothing
    ++(fails ? failing : living);
    // Here a mutant is supposed to fail; if it passes, the scenario has proven nothing.
    code = worse(code, fails ? ExitCode::valid : row.code == ExitCode::valid ? ExitCode::inconclusive : row.code);
    fmt::print("{:<36} {:<26} {:<9} {}\n", loaded->scenario.name, mutant, fails ? "killed" : "SURVIVED", row.detail);
    std::fflush(stdout);
  }
  const std::size_t played = failing + living;
  if (played < matrix.size() && cut_short(played, matrix.size())) code = worse(code, ExitCode::inconclusive);
  fmt::print("mutants: {} killed, {} survived", failing, living);
  return static_cast<int>(code);
}

}  // namespace

Action declare_scenario(CLI::App& app) {
  auto flags = std::make_shared<ScenarioFlags>();
  app.add_option("NAME", flags->names,
                 "Shipped scenario names or file paths; or `all` (run every shipped scenario), `list` (list them), "
                 "`random` (generate a scenario from the seed), `varied` (randomly modify a shipped scenario)")
      ->required();
  app.add_option("--target", flags->target, "Shipped target name, or path to a target file")
      ->capture_default_str()
      ->type_name("TARGET");
  app.add_option("--binary", flags->binary, "Run this executable instead of the target's, for example a raftd mutant")
      ->type_name("FILE");
  add_store(app, flags->store, "the runs");
  CLI::Option* folder =
      app.add_option(flag_names("scenario", "--run-dir"), flags->folder,
                     "Write the run to this directory, which must be new or empty (single scenario only)")
          ->type_name("DIR");
  app.add_flag("--compact", flags->compact,
               "Save space: keep only the results of passing runs, and compress other runs");
  app.add_flag("--matrix", flags->matrix,
               "Run each scenario against the raftd mutants that it should detect (build them first)")
      ->excludes(folder);
  app.add_option("--mutants", flags->mutants,
                 "With --matrix, use these mutants instead of those listed in each scenario")
      ->delimiter(',')
      ->type_name("NAME,...");
  app.add_option("--seed", flags->seed, "Seed for `random` and `varied` (default: chosen at random)")
      ->transform(seed_number());
  app.add_option("--without", flags->left_out, "Exclude these scenarios from `all` and `varied`")
      ->delimiter(',')
      ->type_name("NAME,...");
  app.add_flag("--steps", flags->steps, "Print each step and its result");
  app.footer(
      "Example: ordeal scenario list\n"
      "         ordeal scenario all\n"
      "         ordeal scenario all --matrix\n"
      "         ordeal scenario random --seed 7\n"
      "         ordeal scenario split-brain --steps --binary build/release/bin/raftd-mutant-no-stepdown\n"
      "\nExit codes:\n"
      "  0    Every scenario passed (`all` skips scenarios that the target does not support)\n"
      "  1    A scenario was invalid or unavailable\n"
      "  2    A scenario was inconclusive, a named scenario was skipped, or a mutant survived\n"
      "  254  Usage error\n"
      "  255  Harness failure");
  return [flags] {
    if (flags->matrix) return play_matrix(*flags);
    return flags->names == std::vector<std::string>{"list"} ? list_scenarios() : play_all(*flags);
  };
}

}  // namespace ordeal::harness
