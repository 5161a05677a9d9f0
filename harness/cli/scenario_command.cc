// `ordeal scenario NAME...|all|list`: runs directed tests from configs/scenarios, each on a cluster of its own.

#include <fmt/format.h>
#include <sys/wait.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <utility>

#include "checker/pipeline/check_kind.h"
#include "harness/batch/run_batch.h"
#include "harness/batch/import/test_importer.h"
#include "harness/run/process/program.h"
#include "harness/cli/run_flags.h"
#include "harness/cli/subcommands.h"
#include "harness/batch/import/target_binary.h"
#include "harness/cli/version_text.h"
#include "harness/config/aliases.h"
#include "harness/config/config_error.h"
#include "harness/config/input_file.h"
#include "harness/config/suggestion.h"
#include "harness/execute/execute.h"
#include "harness/generate/growth_script.h"
#include "harness/generate/mutate.h"
#include "harness/generate/random_script.h"
#include "harness/mutants/mutant_folder.h"
#include "harness/report/model/exit_code.h"
#include "harness/report/terminal/terminal_text.h"
#include "harness/report/text/quantities.h"
#include "harness/run/directory/run_folder.h"
#include "harness/run/load/run_adapter.h"
#include "harness/run/process/interruption.h"
#include "harness/run/process/outlive_readers.h"
#include "harness/script/scenario.h"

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
  std::string calibration;
  std::optional<std::chrono::seconds> time_limit;
  bool compact = false;
  bool deterministic = false;
  std::string simulation;
  bool matrix = false;
  std::vector<std::string> mutants;  // for the matrix; empty: the mutants that each scenario names
  bool steps = false;
  int jobs = 0;
  std::optional<std::uint64_t> seed;
  std::vector<std::string> left_out;  // these are left out of `all`, and of the scenarios that are varied
};

struct Loaded {
  std::string as_typed;  // as the user typed it: a name or a path
  script::Scenario scenario;
  std::string yaml;
  std::optional<std::uint64_t> seed{};  // of a generated scenario

  const std::string& name() const { return scenario.script.settings.name; }
};

Loaded load(const std::string& name, const fs::path& file, const std::string& target_name) {
  const std::string yaml = read_input_file(file, "scenario");
  return {.as_typed = name, .scenario = script::parse_scenario(yaml, file.string(), target_name), .yaml = yaml};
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

bool is_generated(const std::string& name) {
  return is_generated_scenario(current_name(AliasScope::scenario_name, "", name));
}

Loaded generate_scenario(const std::string& name, const ScenarioFlags& flags, const Target& target) {
  const std::uint64_t seed = flags.seed ? *flags.seed : drawn_seed();
  const auto load_shipped = [&](const std::string& shipped) {
    return load(shipped, scenario_folder() / (shipped + ".yaml"), target.name).scenario;
  };
  script::Script script = name == varied_scenario
                              ? generate::mutate_one_of(names_of_all(flags), load_shipped, seed, target)
                          : name == growth_scenario ? generate::growth_script(seed, target)
                                                    : generate::random_script(seed, target);
  script.settings.name = name;  // as typed, so that scripts with an old name find their runs
  // What runs is the file that the run directory stores, so reports can cite its lines.
  const std::string yaml = script::to_yaml(script);
  return {.as_typed = name,
          .scenario = script::parse_scenario(yaml, name + ".yaml", target.name),
          .yaml = yaml,
          .seed = seed};
}

std::vector<Loaded> chosen_scenarios(const ScenarioFlags& flags, const Target& target) {
  std::vector<Loaded> scenarios;
  for (const std::string& name : asks_for_all(flags) ? names_of_all(flags) : flags.names) {
    scenarios.push_back(is_generated(name)
                            ? generate_scenario(name, flags, target)
                            : load(name, find_named_file(name, {scenario_folder()}, "scenario"), target.name));
  }
  return scenarios;
}

int list_scenarios() {
  for (const std::string& name : yaml_files(scenario_folder())) {
    fmt::print("{:<36} {}\n", name, load(name, scenario_folder() / (name + ".yaml"), "").scenario.script.description);
  }
  return static_cast<int>(ExitCode::valid);
}

struct TestedTarget : TargetFile {
  fs::path binary{};
  std::string calibration{};  // as in RunSpec
};

// Executes the scenario once, in this process.
RunOutcome execute_scenario(const Loaded& loaded, const TestedTarget& target, const ScenarioFlags& flags,
                            fs::path& directory) {
  script::Script script = script::compile(loaded.scenario, target.target).script;
  const std::optional<std::uint64_t> seed = loaded.seed ? loaded.seed : flags.seed;
  script.settings.seed = seed.value_or(script.settings.seed.value_or(0));
  std::string command = fmt::format("{} scenario {}", program_as_typed(), loaded.as_typed);
  if (seed) command += fmt::format(" --seed {}", *seed);
  command += " --target " + flags.target + (flags.binary.empty() ? "" : " --binary " + flags.binary);
  if (!target.calibration.empty()) command += fmt::format(" --calibration '{}'", target.calibration);
  if (loaded.as_typed == varied_scenario) {
    for (const std::string& name : flags.left_out) command += " --without " + name;
  }
  if (flags.time_limit) command += fmt::format(" --time-limit {}s", flags.time_limit->count());
  const ScriptRun run =
      run_script({.script = std::move(script),
                  .target = target.target,
                  .target_yaml = target.yaml,
                  .binary = target.binary,
                  .store = flags.store,
                  .directory = flags.folder,
                  .sources = {{"scenario.yaml", loaded.yaml}},
                  .repeat_command = command,
                  .time_limit = flags.time_limit ? script::Duration(*flags.time_limit) : script::Duration::max(),
                  .compact = flags.compact,
                  .output = flags.steps ? RunRequest::Output::log : RunRequest::Output::none,
                  .deterministic = flags.deterministic,
                  .simulation = flags.simulation,
                  .ordeal_version = version_text()});
  directory = run.directory;
  return classify_run(directory, W_EXITCODE(run.exit_code, 0), /*log=*/"");
}

// Whether the only problem is that a step missed its state. A directed test depends on a narrow order of events, so a
// second attempt may reach it.
bool only_missed_a_state(const RunOutcome& outcome) {
  return outcome.verdict() == Verdict::not_exercised &&
         std::ranges::all_of(outcome.results->findings, [](const checker::Finding& finding) {
           const checker::CheckKind kind = checker::check_kind(finding.check);
           return kind == checker::CheckKind::steps || kind == checker::CheckKind::exercised ||
                  finding.verdict != Verdict::not_exercised;
         });
}

// Prints a row for each run, and the totals. In a matrix the runs are expected to fail.
class ScenarioTable {
 public:
  explicit ScenarioTable(const ScenarioFlags& flags) : flags_(flags) {}

  void add(const std::string& title, const RunOutcome& outcome, const fs::path& directory = {}) {
    ++(outcome.end == RunEnd::skipped ? skipped_ : counts_[outcome.status]);
    const std::chrono::duration<double> length = outcome.results ? outcome.results->ended : std::chrono::seconds(0);
    fmt::print(stderr, "{}", outcome.log);
    fmt::print("{:<36} {:<13} {:6.1f} s  {}\n", title, label(outcome), length.count(), outcome.reason);
    const bool is_expected = outcome.status == (flags_.matrix ? RunStatus::failed : RunStatus::passed);
    if (!is_expected && fs::exists(directory)) fmt::print("{:<36} {}\n", "", as_typed(directory));
    if (outcome.results && !flags_.matrix) print_gaps(*outcome.results);
    std::fflush(stdout);
    // With `all`, a scenario that needs more than the target offers may be skipped. One that the user named may not.
    if (is_expected || (outcome.end == RunEnd::skipped && asks_for_all(flags_) && !flags_.matrix)) return;
    code_ = worse(code_, worse(ExitCode::inconclusive, exit_code_of(outcome.status)));
  }

  // `runs` excludes the skipped ones. Returns the exit code.
  int finish(std::size_t runs) {
    const std::size_t passed = counts_[RunStatus::passed], failed = counts_[RunStatus::failed],
                      inconclusive = counts_[RunStatus::inconclusive], errors = counts_[RunStatus::harness_failure];
    const std::size_t missing = runs - passed - failed - inconclusive - errors;
    if (missing > 0) fmt::print("interrupted; {} of {} were not run\n", missing, runs);
    fmt::print("{}, {} skipped{}{}\n",
               flags_.matrix ? fmt::format("mutants: {} killed, {} survived", failed, passed)
                             : fmt::format("{} passed, {} failed", passed, failed),
               skipped_, inconclusive > 0 ? fmt::format(", {} inconclusive", inconclusive) : "",
               errors > 0 ? ", " + counted(errors, "harness failure") : "");
    const bool is_incomplete = missing > 0 || (runs == 0 && !flags_.matrix);
    return static_cast<int>(worse(code_, is_incomplete ? ExitCode::inconclusive : ExitCode::valid));
  }

 private:
  std::string label(const RunOutcome& outcome) const {
    if (outcome.end == RunEnd::skipped) return "skipped";
    if (outcome.status == RunStatus::harness_failure) return "ERROR";
    if (outcome.status == RunStatus::passed) return flags_.matrix ? "SURVIVED" : "passed";
    return flags_.matrix && outcome.status == RunStatus::failed ? "killed" : checker::to_string(outcome.verdict());
  }

  // A check that the target never supports is mentioned for the first scenario only.
  void print_gaps(const Results& results) {
    for (const checker::Finding& finding : results.findings) {
      const std::string skipped = fmt::format("{} was skipped: {}", finding.check, finding.summary);
      if (finding.skipped && results.verdict == Verdict::valid && mentioned_.insert(skipped).second)
        fmt::print("  note: {}\n", for_terminal(skipped));
      for (const std::string& gap : finding.not_checked) fmt::print("  warning: {}\n", for_terminal(gap));
    }
  }

  const ScenarioFlags& flags_;
  std::map<RunStatus, std::size_t> counts_;
  std::set<std::string> mentioned_;
  std::size_t skipped_ = 0;
  ExitCode code_ = ExitCode::valid;
};

void run_single_scenario(const Loaded& loaded, const TestedTarget& target, const ScenarioFlags& flags,
                         ScenarioTable& table) {
  fs::path directory;
  RunOutcome outcome = execute_scenario(loaded, target, flags, directory);
  if (!flags.deterministic && !loaded.scenario.script.exploratory && only_missed_a_state(outcome) && !interrupted()) {
    fmt::print(stderr, "ordeal: repeating {}; the first attempt was inconclusive: {}\n", loaded.name(), outcome.reason);
    if (!flags.folder.empty()) fs::remove_all(flags.folder);
    outcome = execute_scenario(loaded, target, flags, directory);
  }
  // As with `ordeal run`, the exit code of a single run is its verdict. The row still mentions the overload.
  if (outcome.end == RunEnd::overloaded) outcome.status = RunStatus::passed;
  table.add(loaded.name(), outcome, directory);
}

int run_scenarios(const ScenarioFlags& flags) {
  TestedTarget target{load_target_file(flags.target, config_folder())};
  require_abilities(target.target);
  if (!flags.matrix) target.binary = target_binary(flags.binary, target.target);
  Calibrator calibrator(
      {.given = flags.calibration, .store = flags.folder.empty() && !flags.matrix ? flags.store : ""});
  target.calibration =
      calibrator.apply(target, target.binary, asks_for_all(flags) || std::ranges::any_of(flags.names, is_generated));
  const std::vector<Loaded> scenarios = chosen_scenarios(flags, target.target);
  if (!flags.folder.empty() && scenarios.size() > 1)
    throw ConfigError("--run-dir: a run directory holds a single run; name one scenario, or use --store");
  remember_interruptions();
  outlive_readers();
  ScenarioTable table(flags);
  std::vector<RunSpec> runs;
  std::vector<std::string> titles;
  for (const Loaded& loaded : scenarios) {
    const script::Compiled compiled = script::compile(loaded.scenario, target.target);
    const auto add = [&](const std::string& title, const fs::path& binary) {
      if (!compiled.unsupported.empty())
        return table.add(
            title, {.status = RunStatus::inconclusive, .end = RunEnd::skipped, .reason = compiled.unsupported.front()});
      titles.push_back(title);
      runs.push_back({.is_scenario = true,
                      .file = loaded.as_typed,
                      .target = flags.target,
                      .binary = binary,
                      .seed = loaded.seed ? loaded.seed : flags.seed,
                      .without = flags.left_out,
                      .print_steps = flags.steps,
                      .time_limit = flags.time_limit,
                      .compact = flags.compact,
                      .deterministic = flags.deterministic,
                      .calibration = target.calibration,
                      .limits = limits_of(compiled.script),
                      .series = fs::path(flags.store) / loaded.name()});
    };
    if (!flags.matrix) {
      add(loaded.name(), flags.binary);
      continue;
    }
    for (const std::string& mutant : flags.mutants.empty() ? loaded.scenario.mutants : flags.mutants) {
      add(fmt::format("{:<36} {:<26}", loaded.name(), mutant), mutant_binary(mutant, mutant_folder(), program_file()));
    }
  }
  if (scenarios.size() > 1 || flags.matrix) {
    const auto print = [&](const RunSpec& run, const RunOutcome& outcome) {
      table.add(titles[run.id], outcome, run.directory);
    };
    run_in_order(runs, print, {.jobs = flags.jobs});
  } else if (!runs.empty()) {
    run_single_scenario(scenarios.front(), target, flags, table);
  }
  return table.finish(runs.size());
}

}  // namespace

Action declare_scenario(CLI::App& app) {
  auto flags = std::make_shared<ScenarioFlags>();
  app.add_option("NAME", flags->names,
                 "Shipped scenario names or file paths; or `all` (run every shipped scenario), `list` (list them), "
                 "`random` (generate a scenario from the seed), `varied` (randomly modify a shipped scenario), "
                 "`growth` (repeat random faults and look for resource leaks)")
      ->required();
  app.add_option("--target", flags->target, "Shipped target name, or path to a target file")
      ->capture_default_str()
      ->type_name("TARGET");
  app.add_option("--binary", flags->binary, "Run this executable instead of the target's, for example a raftd mutant")
      ->type_name("FILE");
  add_maelstrom(app, [flags](const std::string& target, const std::string& binary) {
    flags->target = target;
    flags->binary = binary;
  });
  add_store(app, flags->store, "the runs");
  CLI::Option* folder =
      app.add_option(flag_names("scenario", "--run-dir"), flags->folder,
                     "Write the run to this directory, which must be new or empty (single scenario only)")
          ->type_name("DIR");
  add_deterministic(app, flags->deterministic, &flags->simulation);
  add_pcap(app);
  app.add_flag("--compact", flags->compact,
               "Save space: keep only the results of passing runs, and compress other runs");
  app.add_flag("--matrix", flags->matrix,
               "Run each scenario against the mutants that it should detect (build them first)")
      ->excludes(folder);
  app.add_option(
         "--mutants", flags->mutants,
         "With --matrix, use these mutants (names, or paths of binaries) instead of those listed in each scenario")
      ->delimiter(',')
      ->type_name("NAME,...");
  app.add_option(
         "--seed", flags->seed,
         "Seed for the background load, and for generating `random`, `varied` and `growth` (default: random for these "
         "three, otherwise the file's seed, or 0)")
      ->transform(seed_number());
  app.add_option("--without", flags->left_out, "Exclude these scenarios from `all` and `varied`")
      ->delimiter(',')
      ->type_name("NAME,...");
  const auto set_time_limit = [flags](const std::string& text) {
    flags->time_limit = std::chrono::ceil<std::chrono::seconds>(duration_of_flag("--time-limit", text, "90s or 5m"));
  };
  app.add_option_function<std::string>(
         "--time-limit", set_time_limit,
         "Skip the remaining steps after this time, then heal all faults and check the run as usual")
      ->type_name("DURATION");
  add_calibration(app, flags->calibration);
  add_jobs(app, flags->jobs);
  app.add_flag("--steps", flags->steps, "Print each step and its result");
  app.footer(
      "Example: ordeal scenario list\n"
      "         ordeal scenario all\n"
      "         ordeal scenario all --matrix\n"
      "         ordeal scenario random --seed 7\n"
      "         ordeal scenario split-brain --steps --binary ./patched/raftd\n"
      "\nExit codes:\n"
      "  0    Every scenario passed (`all` skips scenarios that the target does not support)\n"
      "  1    A scenario was invalid or unavailable\n"
      "  2    A scenario was inconclusive, a named scenario was skipped, or a mutant survived\n"
      "  254  Usage error\n"
      "  255  Harness failure");
  return
      [flags] { return flags->names == std::vector<std::string>{"list"} ? list_scenarios() : run_scenarios(*flags); };
}

}  // namespace ordeal::harness
