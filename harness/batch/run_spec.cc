#include "harness/batch/run_spec.h"

#include "harness/spec/schema/config_error.h"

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

RunLimits limits_of(const Test& test) {
  const Plan& plan = test.settings();
  RunLimits limits{
      .timeout = plan.duration + plan.recovery_within + 2 * plan.check_time_limit + std::chrono::minutes(2),
      .uses_hosts = !plan.hosts.empty()};
  if (test.policy.is_schedule) return limits;  // it lies within the duration
  limits.timeout += 4 * command_time_limit(test.target.target);
  // Any step may also wait for the cluster, with a default timeout.
  for (const script::Step& step : test.script.steps) limits.timeout += explicit_time(step) + plan.recovery_within;
  return limits;
}

RunSpec TestSource::run(std::uint64_t seed, std::optional<std::chrono::nanoseconds> time_limit) const try {
  TestRequest one = request;
  one.seed = seed;
  one.time_limit = time_limit;
  return {.test = load(one)};
} catch (const ConfigError& error) {
  return {.rejection = error.what()};
}

}  // namespace ordeal::harness
