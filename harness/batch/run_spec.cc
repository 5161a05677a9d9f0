#include "harness/batch/run_spec.h"

#include <algorithm>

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

// What the target's limits allow a step that stops or restarts nodes, one after the other.
script::Duration restart_time(const script::Step& step, const Target& target, int nodes) {
  const auto* inject = std::get_if<script::Inject>(&step.action);
  const script::Duration stop = target.stops_within.value_or(script::Duration(0));
  if (inject != nullptr && std::holds_alternative<nemesis::Stop>(inject->fault)) return stop;
  const auto operation_restarts = []<typename Kind>(const Kind&) {
    return requires { requires Kind::restarts_nodes; };
  };
  const bool restarts = inject != nullptr ? std::holds_alternative<nemesis::Upgrade>(inject->fault)
                                          : std::visit(operation_restarts, step.action);
  return restarts ? 2 * nodes * (stop + target.ready_within) : script::Duration(0);
}

}  // namespace

RunLimits limits_of(const Test& test) {
  const Plan& plan = test.settings();
  RunLimits limits{
      .timeout = plan.duration + plan.recovery_within + 2 * plan.check_time_limit + std::chrono::minutes(2),
      .uses_hosts = !plan.hosts.empty()};
  script::Duration longest_restart{0}, all_restarts{0};
  for (const script::Step& step : test.script.steps) {
    const script::Duration time = restart_time(step, test.target.target, plan.nodes);
    longest_restart = std::max(longest_restart, time);
    all_restarts += time;
  }
  limits.timeout += test.policy.is_schedule ? longest_restart : all_restarts;
  if (test.policy.is_schedule) return limits;  // the rest lies within the duration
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
