#include "harness/record/directory/test.h"

#include <utility>

#include "harness/spec/generate/from_plan.h"

namespace ordeal::harness {
namespace {

Test with_parts(Test test, script::Script script, const Policy& policy) {
  if (!script.settings.seed) script.settings.seed = test.seed();
  return {std::move(script),   std::move(test.target), std::move(test.build), {test.clock.is_simulated}, policy,
          std::move(test.gaps)};
}

}  // namespace

Test with_schedule(Test test, Plan plan, const std::optional<nemesis::Schedule>& schedule) {
  if (!plan.seed) plan.seed = test.seed();
  return with_parts(std::move(test), from_plan(plan, schedule ? *schedule : schedule_of(plan)), Policy());
}

Test with_scenario(Test test, const script::Scenario& scenario, std::string listing) {
  auto [script, unsupported] = compile(scenario, test.capabilities());
  const Policy policy{.is_schedule = false,
                      .checks_steps = true,
                      .min_operations = 0,
                      // Later steps would only wait for the node.
                      .stops_at_crash = script.has_load ? script.exploratory && script.strict : script.is_search(),
                      .accepts_new_client = true,
                      .repeats_after_miss = !script.exploratory};
  Test result = with_parts(std::move(test), std::move(script), policy);
  result.listing = std::move(listing);
  if (!unsupported.empty()) result.unsupported = unsupported.front();
  return result;
}

Test with_listing(const Test& test, const std::string& listing, const std::string& name) {
  return with_scenario(test, script::parse_scenario(listing, name + ".yaml", test.target.target.name), listing);
}

// What runs is the text that the run directory stores, so that reports can cite its lines.
Test with_script(const Test& test, const script::Script& script) {
  return with_listing(test, to_yaml(script), script.settings.name);
}

Test with_seed(Test test, std::uint64_t seed) {
  test.script.settings.seed = seed;
  test.command.clear();
  return test.policy.is_schedule ? with_schedule(test, test.settings()) : test;
}

Test repeating(Test test, const SimulationInput& recorded) {
  test.clock = {true, recorded};
  test.command = recorded.command;
  test.policy.keep_going = recorded.keep_going;
  test.policy.time_limit_ns = recorded.time_limit_ns;
  return test;
}

Test without_hosts(Test test) {
  const bool had_hosts = !std::exchange(test.script.settings.hosts, {}).empty();
  return had_hosts && !test.listing.empty() ? with_script(test, test.script) : test;
}

Test retargeted(Test test) {
  if (!test.policy.is_schedule) return test;
  nemesis::Schedule schedule = schedule_in(test.script);
  for (nemesis::ScheduledFault& fault : schedule) fault.aim.reset();
  return with_schedule(test, test.settings(), schedule);
}

}  // namespace ordeal::harness
