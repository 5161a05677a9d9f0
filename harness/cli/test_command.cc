// `ordeal run` and `ordeal scenario`, which share their flags, and `ordeal execute`, which a batch calls for each run.

#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <memory>

#include "harness/batch/child_run.h"
#include "harness/batch/import/test_importer.h"
#include "harness/batch/suite.h"
#include "harness/campaign/campaign_request.h"
#include "harness/campaign/mutants/mutant_directory.h"
#include "harness/campaign/sweep/run_sweep.h"
#include "harness/cli/flag_groups.h"
#include "harness/cli/run_flags.h"
#include "harness/cli/subcommands.h"
#include "harness/cli/version_text.h"
#include "harness/run/process/outlive_readers.h"
#include "harness/run/process/program.h"
#include "harness/run/run_outcome.h"
#include "harness/spec/generate/random_script.h"
#include "harness/spec/generate/run_source.h"
#include "harness/spec/schema/config_error.h"
#include "harness/spec/schema/input_file.h"
#include "harness/spec/schema/suggestion.h"
#include "harness/study/next_step.h"
#include "harness/text/terminal_text.h"
#include "os/log.h"

namespace ordeal::harness {
namespace {

struct TestFlags {
  TestRequest request{};
  std::string directory{}, calibration{};
  std::vector<std::string> mutants{};  // for the matrix; empty: those that each scenario names
  Suite suite{};
  bool steps = false;
  unsigned count = 1;
  bool sweeps = false, takes_images = false, resumes = false;
  std::vector<std::string> aims{};
  std::string budget{}, shard{}, known{};

  Calibrator::Options calibrator() const {
    return {.given = calibration, .store = directory.empty() && !suite.is_matrix ? request.store : ""};
  }
  RunOptions options(RunOptions::Output output) const {
    return {.store = request.store, .directory = directory, .output = output, .ordeal_version = version_text()};
  }
};

CommandArguments step_after_pass(const TestRequest& request, const Test& test) {
  const std::string target = request.target.empty() ? test.settings().target : request.target;
  if (target == "raftd" && request.binary.empty()) return {"init", "my-server"};
  return search_command(target, request.binary);
}

// A failure during the calibration fails the command, even if its tests pass.
int with_calibration_failures(int exit_code, TestImporter& importer, const std::vector<KnownFailure>& known = {}) {
  for (const Results& failed : importer.take_failed_calibrations()) {
    if (are_known(known, failed.failures, failed.target, today())) continue;
    fmt::print(stderr, "FAILED during the calibration: {}; see {}\n", for_terminal(classify_run(failed).reason),
               as_typed(RunDirectory(failed.folder).report()));
    if (exit_code <= static_cast<int>(ExitCode::inconclusive)) exit_code = static_cast<int>(ExitCode::violated);
  }
  return exit_code;
}

int sweep_scenarios(const TestFlags& flags, const std::vector<std::string>& names) {
  SweepLimits limits{.batch = {.jobs = flags.suite.jobs}, .keeps_going = flags.request.keep_going};
  if (!flags.budget.empty())
    limits.deadline = std::chrono::steady_clock::now() + duration_of_flag("--budget", flags.budget, "90s or 8h");
  SweepOptions options{.store = flags.request.store,
                       .shard = shard_of(flags.shard),
                       .resumes = flags.resumes,
                       .tries_pairs = limits.deadline.has_value(),
                       .aims = flags.aims};
  SweepSubject sweep{.takes_images = flags.takes_images};
  TestImporter importer(flags.calibrator());
  for (const std::string& name : names) {
    TestRequest request = flags.request;
    request.name = name;
    if (source_named(name).generate != nullptr)
      request.seed = request.seed.value_or(0);  // so that --resume finds the sweep
    const Test& test = sweep.test = importer.load(request);
    if (source_named(name).generate == generate::random_script) {
      if (!request.overrides.empty()) throw ConfigError("--set: a sweep of `random` chooses its own settings");
      std::ranges::move(generated_scripts(test, flags.takes_images), std::back_inserter(sweep.scripts));
    } else if (test.unsupported.empty()) {
      sweep.scripts.push_back(generate::as_swept(test.script));
    } else if (!flags.suite.may_skip) {
      throw ConfigError(fmt::format("--sweep: the target cannot run {}: {}", name, test.unsupported));
    }
  }
  remember_interruptions();
  outlive_readers();
  options.seed = sweep.test.seed();
  const int code = with_calibration_failures(static_cast<int>(run_sweep(sweep, options, limits)), importer);
  if (code == 0) print_next(step_after_pass(flags.request, sweep.test));
  return code;
}

int run_with_table(TestFlags flags, const std::vector<std::string>& names) {
  if (flags.sweeps) return sweep_scenarios(flags, names);
  if (!flags.directory.empty() && names.size() > 1)
    throw ConfigError("--run-dir: a run directory holds a single run; name one scenario, or use --store");
  const std::vector<KnownFailure> known = known_failures(flags.known);
  TestImporter importer(flags.calibrator());
  for (const std::string& name : names) {
    flags.request.name = name;
    if (!flags.suite.is_matrix) {
      const Test test = importer.load(flags.request);
      flags.suite.rows.push_back({test.settings().name, test});
      for (unsigned later = 1; later < flags.count; ++later) {
        TestRequest request = flags.request;
        request.seed = test.seed() + later;
        flags.suite.rows.push_back(
            {fmt::format("{}, seed {}", test.settings().name, *request.seed), importer.load(request)});
      }
      continue;
    }
    TestRequest request = flags.request;
    for (const std::string& mutant : flags.mutants.empty() ? mutants_of(request) : flags.mutants) {
      request.binary = mutant_binary(mutant, mutant_directory(), program_file());
      const Test test = importer.load(request);
      request.seed = test.seed();  // all mutants get the same test
      flags.suite.rows.push_back({fmt::format("{:<36} {:<26}", test.settings().name, mutant), test});
    }
  }
  for (Suite::Row& row : flags.suite.rows)
    row.test.known = patterns_in_force(known, row.test.target.target.name, today());
  const int code = with_calibration_failures(
      run_suite(flags.suite, flags.options(flags.steps ? RunOptions::Output::log : RunOptions::Output::none)), importer,
      known);
  if (code == 0 && !flags.suite.json && !flags.suite.is_matrix)
    print_next(step_after_pass(flags.request, flags.suite.rows.front().test));
  return code;
}

void warn_about_unused_flags(const TestFlags& flags, const std::vector<std::string>& names) {
  const bool is_all = flags.request.format == TestFormat::scenario && names == std::vector<std::string>{"all"};
  if (!flags.request.without.empty() && !is_all)
    os::log_warning("--without has no effect, because the test is not `all`");
  if (!flags.mutants.empty() && !flags.suite.is_matrix) os::log_warning("--mutants has no effect without --matrix");
  if (flags.suite.jobs > 1 && names.size() == 1 && flags.count == 1 && !is_all && !flags.suite.is_matrix &&
      !flags.sweeps)
    os::log_warning("--jobs has no effect on a single run; add --test-count for more runs");
}

int run_with_summary(const TestFlags& flags) {
  warn_about_unused_flags(flags, {flags.request.name});
  if (flags.sweeps) throw ConfigError("--sweep: a plan has too many points; use `ordeal run random --sweep`");
  if (flags.suite.is_matrix || flags.count > 1) return run_with_table(flags, {flags.request.name});
  outlive_readers();
  const auto output = flags.suite.json ? RunOptions::Output::json : RunOptions::Output::summary;
  TestImporter importer(flags.calibrator());
  const Test test = importer.load(flags.request);
  const EndedRun run = run_test(test, flags.options(output));
  if (!flags.suite.json && run.exit_code <= static_cast<int>(ExitCode::inconclusive) && !run.directory.empty())
    print_next(run.exit_code == 0 ? step_after_pass(flags.request, test) : step_after(RunDirectory(run.directory)));
  return with_calibration_failures(run.exit_code, importer);
}

int run_scenarios(TestFlags flags, const std::vector<std::string>& names) {
  flags.request.format = TestFormat::scenario;
  warn_about_unused_flags(flags, names);
  const std::vector<std::string> shipped = shipped_scenarios();
  if (names == std::vector<std::string>{"list"}) {
    for (const std::string& name : shipped)
      fmt::print("{:<36} {}\n", name, read_scenario(name, "").parsed.script.description);
    return 0;
  }
  const bool is_all = names == std::vector<std::string>{"all"};
  for (const std::string& name : flags.request.without) {
    if (std::ranges::count(shipped, name) > 0 || !is_all) continue;
    throw ConfigError(
        fmt::format("--without {}: no such scenario; {}", name, suggestion(name, {shipped.begin(), shipped.end()})));
  }
  flags.suite.may_skip = is_all && !flags.suite.is_matrix;
  flags.request.is_in_suite = is_all || std::ranges::any_of(names, [](const std::string& name) {
                                return source_named(name).generate != nullptr;
                              });
  return run_with_table(flags, is_all ? shipped_scenarios(flags.request.without) : names);
}

void add_test_request_flags(CLI::App& app, TestRequest& request) {
  add_set(app, request.overrides, "Override a key of the file, such as nodes=3 (repeatable)");
  app.add_option("--target", request.target, "Name or path of the target (default: the plan's target, or raftd)")
      ->type_name("TARGET");
  app.add_option("--binary", request.binary, "Test this binary instead of the target's binary")->type_name("FILE");
  add_maelstrom(app, [&request](const std::string& target, const std::string& binary) {
    if (request.name.empty()) request.name = target;  // a shipped plan has the same name
    request.target = target;
    request.binary = binary;
  });
  app.add_option("--seed", request.seed,
                 "Seed for the faults and the workload (default: the file's seed; otherwise 0 for a scenario file, and "
                 "random for any other test)")
      ->transform(seed_number());
  add_time_limit(app, request.time_limit,
                 "Duration of a plan, such as 60 or 5m; a scenario skips its remaining steps after this time");
  app.add_option("--schedule", request.schedule,
                 "Inject the faults of this schedule.jsonl instead of those of the plan")
      ->type_name("FILE");
  app.add_option("--without", request.without, "Exclude these shipped scenarios from `all`")
      ->delimiter(',')
      ->type_name("NAME,...");
  app.add_flag("--keep-going", request.keep_going, "Continue the workload after the first violation");
  add_deterministic(app, request.deterministic);
  app.add_option("--simulation", request.simulation, "Repeat the run of this simulation.json")->group("");
  app.add_flag("--compact", request.compact,
               "Save disk space: discard the history and node files of a valid run, and compress the history of any "
               "other run");
  add_store(app, request.store, "the runs");
  add_jepsen_flags(app, request.overrides);
}

void add_test_flags(CLI::App& app, TestFlags& flags) {
  add_test_request_flags(app, flags.request);
  app.add_option("--run-dir", flags.directory, "Write a single run to this new or empty directory instead of the store")
      ->type_name("DIR");
  add_calibration(app, flags.calibration);
  add_pcap(app);
  app.add_flag("--matrix", flags.suite.is_matrix,
               "Run each test against the mutants that it should detect (build them first)")
      ->excludes("--run-dir");
  app.add_option(
         "--mutants", flags.mutants,
         "With --matrix, use these mutants (names, or paths of binaries) instead of those that a scenario lists")
      ->delimiter(',')
      ->type_name("NAME,...");
  app.add_option("--test-count", flags.count, "Run each test this many times, with consecutive seeds")
      ->type_name("N")
      ->check(CLI::Range(1, 1000).description(""))
      ->excludes("--run-dir", "--matrix");
  add_jobs(app, flags.suite.jobs);
  app.add_flag("--steps", flags.steps, "Print each step and fault, as a single run of a plan always does");
  app.add_flag("--json", flags.suite.json,
               "Print results.json on standard output; for several tests, an array of them");
  app.add_flag("--sweep", flags.sweeps,
               "Repeat a scenario deterministically, with one disturbance at each file operation, message and thread")
      ->excludes("--run-dir", "--matrix", "--test-count", "--json", "--steps", "--time-limit");
  app.add_flag("--images", flags.takes_images,
               "Sweep with crash images: start each node alone on what a crash at each file operation would leave")
      ->needs("--sweep");
  app.add_option(
         "--aim", flags.aims,
         "Sweep only this activity, file or kind of operation, such as snapshot-save or rename; repeat it to narrow")
      ->type_name("TEXT")
      ->allow_extra_args(false)
      ->needs("--sweep");
  app.add_option("--budget", flags.budget,
                 "End a sweep after this time, and spend what is left on pairs of disturbances")
      ->type_name("DURATION")
      ->needs("--sweep");
  app.add_option("--shard", flags.shard, "Run only this part of a sweep, such as 3/16")
      ->type_name("K/N")
      ->needs("--sweep");
  app.add_flag("--resume", flags.resumes, "Skip what a sweep of this build has already tried")->needs("--sweep");
  group_flags(app, "Maelstrom", {"--maelstrom", "--workload"});
  group_flags(app, "Execution", {"--schedule", "--without", "--keep-going", "--calibration", "--jobs"});
  group_flags(app, "Output", {"--compact", "--store", "--run-dir", "--pcap", "--steps"});
  group_flags(app, "Mutants", {"--matrix", "--mutants"});
  group_flags(app, "Sweeps", {"--sweep", "--images", "--aim", "--budget", "--shard", "--resume"});
}

}  // namespace

Action declare_run(CLI::App& app) {
  auto flags = std::make_shared<TestFlags>();
  app.add_option("TEST", flags->request.name,
                 "Plan or scenario: a file, a shipped name, or `random` to generate a scenario from the seed; optional "
                 "with --maelstrom")
      ->required();
  add_test_flags(app, *flags);
  app.footer(
      "Example: ordeal run quickstart --seed 7 --set nodes=3 --set duration=20s\n"
      "         ordeal run swarm --target ./my-server.yaml --set duration=1m\n"
      "         ordeal run split-brain --target ./my-server.yaml\n\n"
      "Exit codes:\n"
      "  0    The run is valid\n"
      "  1    The run is invalid or unavailable\n"
      "  2    The run is unknown or not-exercised\n"
      "  254  Usage error\n"
      "  255  Harness failure");
  return [flags] {
    const std::optional<std::string> scenario = scenario_named(flags->request.name);
    return scenario ? run_scenarios(*flags, {*scenario}) : run_with_summary(*flags);
  };
}

Action declare_scenario(CLI::App& app) {
  auto flags = std::make_shared<TestFlags>();
  auto names = std::make_shared<std::vector<std::string>>();
  app.add_option(
         "NAME", *names,
         "Shipped scenario names or file paths; or `all` (run every shipped scenario), `list` (list them), "
         "`random` (generate a scenario from the seed), "
         "`theme` (generate a short race), `storm` (generate dense, overlapping faults), `storage` (generate "
         "many crashes during work on files), `operations` (generate a backup, recovery or other task of an operator), "
         "`growth` (repeat random faults and look for resource leaks)")
      ->required();
  add_test_flags(app, *flags);
  app.add_option("--known", flags->known, "File of known failures, which neither stop a run nor change the exit code")
      ->type_name("FILE")
      ->group("Execution")
      ->excludes("--sweep", "--matrix");
  app.footer(
      "Example: ordeal scenario list\n"
      "         ordeal scenario all\n"
      "         ordeal scenario all --matrix\n"
      "         ordeal scenario random --seed 7\n"
      "         ordeal scenario random --sweep --budget 10m\n"
      "         ordeal scenario split-brain --steps --binary ./patched/raftd\n"
      "\nExit codes:\n"
      "  0    Every scenario passed (`all` skips scenarios that the target does not support)\n"
      "  1    A scenario was invalid or unavailable\n"
      "  2    A scenario was inconclusive, a named scenario was skipped, or a mutant survived\n"
      "  254  Usage error\n"
      "  255  Harness failure");
  return [flags, names] { return run_scenarios(*flags, *names); };
}

Action declare_execute(CLI::App& app) {
  auto flags = std::make_shared<TestFlags>();
  app.group("");  // no help mentions it
  app.add_option("DIR", flags->directory, "Directory that holds a test")->required();
  app.add_flag("--steps", flags->steps, "Print each step and fault");
  return [flags] {
    return run_as_child(flags->options(flags->steps ? RunOptions::Output::log : RunOptions::Output::none));
  };
}

}  // namespace ordeal::harness
