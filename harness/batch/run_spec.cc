#include "harness/batch/run_spec.h"

#include "harness/config/input_file.h"
#include "harness/config/pace.h"
#include "harness/config/plan.h"
#include "harness/script/scenario.h"

namespace ordeal::harness {
namespace {

// The sum of the durations and timeouts that a step specifies.
script::Duration explicit_time(const script::Step& step) {
  constexpr script::Duration none{0};
  const auto time_of = [](const nemesis::Trigger& trigger) { return trigger.within + trigger.hold; };
  if (const auto* inject = std::get_if<script::Inject>(&step.action)) {
    return inject->at.value_or(none) + inject->duration.value_or(none) + (inject->when ? time_of(*inject->when) : none);
  }
  if (const auto* sleep = script::awaited<script::Elapsed>(step)) return sleep->duration;
  if (const auto* trigger = script::awaited<nemesis::Trigger>(step)) return time_of(*trigger);
  if (const auto* await = std::get_if<script::Await>(&step.action)) return await->within.value_or(none);
  if (const auto* change = std::get_if<script::ChangeMember>(&step.action)) return change->within.value_or(none);
  if (const auto* transfer = std::get_if<script::TransferLeadership>(&step.action)) return transfer->within;
  if (const auto* bulk = std::get_if<script::Bulk>(&step.action)) return bulk->within + bulk->timeout;
  const script::Call* call = script::call_in(step);
  return call != nullptr ? call->timeout * (1 + std::ssize(call->retry_at)) : none;
}

}  // namespace

RunLimits limits_of(const Plan& plan) {
  return {.timeout = plan.duration + plan.recovery_within + 2 * plan.check_time_limit + std::chrono::minutes(2),
          .uses_hosts = !plan.hosts.empty()};
}

RunLimits limits_of(const script::Script& compiled) {
  RunLimits limits = limits_of(compiled.settings);
  // Any step may also wait for the cluster, with a default timeout.
  for (const script::Step& step : compiled.steps)
    limits.timeout += explicit_time(step) + compiled.settings.recovery_within;
  return limits;
}

RunLimits limits_of_scenario(const std::filesystem::path& file, const Target& target) {
  if (file == growth_scenario) {  // up to 72 cycles of several elections each
    const Pace pace = pace_of(target);
    return {.timeout =
                pace.stretch(std::chrono::minutes(30)) + 300 * pace.extra_outage + target.growth.released_within};
  }
  if (!std::filesystem::is_regular_file(file)) {
    // A generated script restarts nodes dozens of times.
    const Pace pace = pace_of(target);
    return {.timeout = pace.stretch(RunLimits().timeout) + 100 * pace.extra_outage + 100 * pace.request_timeout({})};
  }
  const auto scenario = script::parse_scenario(read_input_file(file, "scenario"), file.string(), target.name);
  return limits_of(script::compile(scenario, target).script);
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
  add("--calibration", run.calibration);
  add("--schedule", run.schedule);
  for (const std::string& name : run.without) add("--without", name);
  if (run.time_limit) add("--time-limit", std::to_string(run.time_limit->count()) + "s");
  if (run.print_steps) arguments.emplace_back("--steps");
  add("--simulation", run.simulation);
  if (run.deterministic) arguments.emplace_back("--deterministic");
  if (run.compact) arguments.emplace_back("--compact");
  return arguments;
}

}  // namespace ordeal::harness
