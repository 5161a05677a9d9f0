// `ordeal run PLAN`: makes a RunRequest from flags and files.

#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <memory>
#include <optional>

#include "harness/batch/import/test_importer.h"
#include "harness/run/process/program.h"
#include "harness/cli/run_flags.h"
#include "harness/cli/subcommands.h"
#include "harness/cli/version_text.h"
#include "harness/config/aliases.h"
#include "harness/config/input_file.h"
#include "harness/config/schedule_file.h"
#include "harness/config/shell_word.h"
#include "harness/execute/execute.h"
#include "harness/generate/from_plan.h"
#include "harness/run/before_start.h"
#include "harness/run/load/run_adapter.h"
#include "harness/run/process/outlive_readers.h"
#include "nemesis/plan/schedule_text.h"

namespace ordeal::harness {
namespace {

struct RunOptions {
  std::string plan;
  std::vector<std::string> overrides;
  std::optional<std::uint64_t> seed;
  std::string store = "store";
  std::string folder;    // empty: a new one in the store
  std::string schedule;  // empty: drawn
  std::string binary;    // empty: the target's
  std::string calibration;
  bool keep_going = false;
  bool compact = false;
  bool json = false;
  bool deterministic = false;
  std::string simulation;
};

std::string repeat_command(const RunOptions& flags, std::uint64_t seed, const std::string& calibration) {
  std::string command =
      fmt::format("{} run {} --seed {}", shell_word(program_as_typed()), shell_word(flags.plan), seed);
  for (const std::string& override : flags.overrides) command += " --set " + shell_word(override);
  if (!flags.binary.empty()) command += " --binary " + shell_word(flags.binary);
  if (!flags.schedule.empty()) command += " --schedule " + shell_word(flags.schedule);
  if (!calibration.empty()) command += " --calibration " + shell_word(calibration);
  if (flags.store != "store") command += " --store " + shell_word(flags.store);
  if (flags.keep_going) command += " --keep-going";
  return command;
}

int run_plan(const RunOptions& flags) {
  outlive_readers();
  Calibrator calibrator({.given = flags.calibration, .store = flags.folder.empty() ? flags.store : ""});
  const auto [plan, target, target_yaml, binary, calibration, open_plan] =
      fitted_plan(flags.plan, flags.overrides, flags.seed, flags.binary, &calibrator);
  const nemesis::Schedule schedule =
      flags.schedule.empty() ? schedule_of(plan)
                             : schedule_from_json_lines(read_input_file(flags.schedule, "schedule"), flags.schedule);
  if (!flags.schedule.empty()) require_schedule_of(plan, schedule, flags.schedule);
  if (const int code = try_adapter(target, plan.workload); code != 0) return code;
  const RunRequest request{.script = from_plan(plan, schedule),
                           .target = target,
                           .target_yaml = target_yaml,
                           .binary = binary,
                           .store = flags.store,
                           .directory = flags.folder,
                           .sources = {{"schedule.jsonl", nemesis::to_json_lines(schedule)}},
                           .repeat_command = repeat_command(flags, *plan.seed, calibration),
                           .keep_going = flags.keep_going,
                           .compact = flags.compact,
                           .output = flags.json ? RunRequest::Output::json : RunRequest::Output::summary,
                           .deterministic = flags.deterministic,
                           .simulation = flags.simulation,
                           .ordeal_version = version_text()};
  return run_script(request).exit_code;
}

}  // namespace

Action declare_run(CLI::App& app) {
  auto flags = std::make_shared<RunOptions>();
  app.add_option("PLAN", flags->plan, "Plan file, or the name of a shipped plan; optional with --maelstrom")
      ->required();
  add_set(app, flags->overrides, "Override a key of the plan, such as nodes=3 or nemesis.interval=2s (repeatable)");
  add_target(app, flags->overrides);
  app.add_option("--seed", flags->seed,
                 "Seed for the fault schedule and the workload (default: the plan's seed, or random)")
      ->transform(seed_number());
  add_store(app, flags->store, "the runs");
  app.add_option(flag_names("run", "--run-dir"), flags->folder,
                 "Write the run to this new or empty directory instead of the store")
      ->type_name("DIR");
  app.add_option("--schedule", flags->schedule,
                 "Inject the faults of this schedule.jsonl instead of generating a schedule")
      ->type_name("FILE");
  app.add_option("--binary", flags->binary, "Test this binary instead of the target's binary")->type_name("FILE");
  add_calibration(app, flags->calibration);
  add_maelstrom(app, [flags](const std::string& target, const std::string& binary) {
    if (flags->plan.empty()) flags->plan = target;  // a shipped plan has the same name
    flags->overrides.push_back("target=" + target);
    flags->binary = binary;
  });
  app.add_flag("--keep-going", flags->keep_going, "Continue the workload after the first violation");
  add_deterministic(app, flags->deterministic, &flags->simulation);
  add_pcap(app);
  app.add_flag("--compact", flags->compact,
               "Save disk space: discard the history and node files of a valid or not-exercised run, and compress the "
               "history of any other run");
  app.add_flag("--json", flags->json, "Print results.json instead of the summary");
  add_jepsen_flags(app, flags->overrides);
  app.footer(
      "Example: ordeal run quickstart --seed 7 --set nodes=3 --set duration=20s\n"
      "         ordeal run swarm --target ./my-server.yaml --set duration=1m\n\n"
      "Exit codes:\n"
      "  0    The run is valid\n"
      "  1    The run is invalid or unavailable\n"
      "  2    The run is unknown or not-exercised\n"
      "  254  Usage error\n"
      "  255  Harness failure");
  return [flags] { return run_plan(*flags); };
}

}  // namespace ordeal::harness
