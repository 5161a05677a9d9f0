#include "harness/batch/run_spec.h"

#include "harness/config/plan.h"

namespace ordeal::harness {

RunLimits limits_of(const Plan& plan) {
  return {.timeout = plan.duration + plan.recovery_within + 2 * plan.check_time_limit + std::chrono::minutes(2),
          .uses_hosts = !plan.hosts.empty()};
}

std::vector<std::string> command_line(const std::filesystem::path& program, const RunSpec& run) {
  std::vector<std::string> arguments{program, run.is_scenario ? "scenario" : "run", run.file};
  const auto add = [&](const char* flag, const std::string& value) {
    if (!value.empty()) arguments.insert(arguments.end(), {flag, value});
  };
  add("--run-dir", run.directory);
  add("--binary", run.binary);
  if (run.seed) add("--seed", std::to_string(*run.seed));
  for (const std::string& override : run.overrides) add("--set", override);
  add("--target", run.target);
  add("--schedule", run.schedule);
  for (const std::string& name : run.without) add("--without", name);
  if (run.print_steps) arguments.emplace_back("--steps");
  if (run.compact) arguments.emplace_back("--compact");
  return arguments;
}

}  // namespace ordeal::harness
