// `ordeal plan check PLAN`: checks a plan, and shows it with all its defaults. It starts nothing.

#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <cstdio>
#include <memory>
#include <optional>

#include "harness/batch/import/test_importer.h"
#include "harness/cli/run_flags.h"
#include "harness/cli/subcommands.h"
#include "harness/record/directory/run_directory.h"
#include "harness/record/results/exit_code.h"
#include "harness/run/before_start.h"
#include "harness/run/process/program.h"
#include "harness/spec/plan/plan.h"
#include "os/log.h"

namespace ordeal::harness {
namespace {

struct PlanFlags {
  std::string plan;
  std::vector<std::string> overrides;
  std::optional<std::uint64_t> seed;
  std::string binary;  // empty: the target's program
};

CommandArguments run_command(const PlanFlags& flags) {
  CommandArguments arguments{"run", flags.plan};
  for (const std::string& setting : flags.overrides) arguments.push_back("--set=" + setting);
  if (flags.seed) arguments.push_back(fmt::format("--seed={}", *flags.seed));
  if (!flags.binary.empty()) arguments.push_back("--binary=" + flags.binary);
  return arguments;
}

int check_plans(const PlanFlags& flags) {
  const std::filesystem::path file = find_plan(flags.plan, config_directory());
  // Choices that are drawn differ from seed to seed. So without a seed they are tried, but not shown.
  const Plan plan = load_plan(file, flags.overrides);
  const std::optional<std::uint64_t> seed = flags.seed ? flags.seed : plan.seed;
  const Test test = TestImporter().load(
      {.name = file, .binary = flags.binary, .seed = seed.value_or(1), .overrides = flags.overrides});
  setup_for(test.script, test.target.target, test.build);  // rejects a missing image or upgrade
  require_venue(test.script, test.target.target, std::nullopt);
  fmt::print("{}", to_yaml(seed ? test.settings() : plan));
  std::fflush(stdout);
  os::log_info(
      "{} is valid, and {}; target binary: {}", as_typed(file),
      test.settings().hosts.empty() ? "this machine can run it" : "its hosts will be checked when a run starts",
      test.build.string());
  os::log_info("next: {}", ordeal_command(run_command(flags)));  // the standard output is the plan
  return static_cast<int>(ExitCode::valid);
}

}  // namespace

Action declare_plan(CLI::App& app) {
  auto flags = std::make_shared<PlanFlags>();
  CLI::App* command = app.add_subcommand("check", "Validate a plan and print it with all defaults filled in");
  command->add_option("PLAN", flags->plan, "Plan file, or the name of a shipped plan")->required();
  add_set(*command, flags->overrides);
  add_target(*command, flags->overrides);
  command->add_option("--seed", flags->seed, "Also print the random choices that `faults: swarm` makes for this seed")
      ->transform(seed_number());
  command->add_option("--binary", flags->binary, "Use this binary instead of the target's binary")->type_name("FILE");
  const std::string footer =
      "Example: ordeal plan check quickstart --set nodes=3\n\n"
      "Exit codes:\n"
      "  0    The plan is valid\n"
      "  254  The plan, its target or the target's binary cannot be used\n"
      "  255  This machine lacks a feature that the plan needs";
  app.footer(footer);
  command->footer(footer);
  app.require_subcommand(1);
  return [flags] { return check_plans(*flags); };
}

}  // namespace ordeal::harness
