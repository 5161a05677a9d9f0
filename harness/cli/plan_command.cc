// `ordeal plan check PLAN`: checks a plan or a scenario, and shows it with all its defaults. It starts nothing.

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
#include "harness/spec/schema/config_error.h"
#include "os/log.h"

namespace ordeal::harness {
namespace {

constexpr std::string_view of_target = "target=";  // the override that --target adds; a scenario has no such key

struct PlanFlags {
  std::string plan;
  std::vector<std::string> overrides;
  std::optional<std::uint64_t> seed;
  std::string binary;  // empty: the target's program
};

CommandArguments run_command(const PlanFlags& flags) {
  CommandArguments arguments{"run", flags.plan};
  for (const std::string& setting : flags.overrides)
    arguments.push_back((setting.starts_with(of_target) ? "--" : "--set=") + setting);
  if (flags.seed) arguments.push_back(fmt::format("--seed={}", *flags.seed));
  if (!flags.binary.empty()) arguments.push_back("--binary=" + flags.binary);
  return arguments;
}

Test load_scenario(const std::string& name, const PlanFlags& flags) {
  TestRequest request{.format = TestFormat::scenario, .name = name, .binary = flags.binary, .seed = flags.seed};
  for (const std::string& setting : flags.overrides) {
    if (setting.starts_with(of_target))
      request.target = setting.substr(of_target.size());
    else
      request.overrides.push_back(setting);
  }
  Test test = TestImporter().load(request);
  if (!test.unsupported.empty()) throw ConfigError(fmt::format("the target cannot run {}: {}", name, test.unsupported));
  return test;
}

struct CheckedTest {
  std::string name;
  Test test;
  std::string yaml;
};

CheckedTest load_test(const PlanFlags& flags) {
  if (const std::optional<std::string> scenario = scenario_named(flags.plan)) {
    const Test test = load_scenario(*scenario, flags);
    return {*scenario, test, to_yaml(test.script)};
  }
  const std::filesystem::path file = find_plan(flags.plan, config_directory());
  // Choices that are drawn differ from seed to seed. So without a seed they are tried, but not shown.
  Plan plan = load_plan(file, flags.overrides);
  const std::optional<std::uint64_t> seed = flags.seed ? flags.seed : plan.seed;
  const Test test = TestImporter().load(
      {.name = file, .binary = flags.binary, .seed = seed.value_or(1), .overrides = flags.overrides});
  if (!plan.nemesis.swarm) {  // otherwise they depend on the timing that is drawn
    plan.availability_within = test.settings().availability_within;
    plan.recovery_within = test.settings().recovery_within;
  }
  return {as_typed(file), test, to_yaml(seed ? test.settings() : plan)};
}

int check_plans(const PlanFlags& flags) {
  const auto [name, test, yaml] = load_test(flags);
  setup_for(test.script, test.target.target, test.build);  // rejects a missing image or upgrade
  require_venue(test.script, test.target.target, std::nullopt);
  fmt::print("{}", yaml);
  std::fflush(stdout);
  os::log_info(
      "{} is valid, and {}; target binary: {}", name,
      test.settings().hosts.empty() ? "this machine can run it" : "its hosts will be checked when a run starts",
      test.build.string());
  os::log_info("next: {}", ordeal_command(run_command(flags)));  // the standard output is the plan
  return static_cast<int>(ExitCode::valid);
}

}  // namespace

Action declare_plan(CLI::App& app) {
  auto flags = std::make_shared<PlanFlags>();
  CLI::App* command = app.add_subcommand("check", "Validate a plan or a scenario, and print it in full");
  command->add_option("PLAN", flags->plan, "Plan or scenario file, or the name of a shipped one")->required();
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
