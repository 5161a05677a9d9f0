// Imports a plan: makes its random choices, and fits it to the target.

#include "harness/batch/import/test_importer.h"

#include <fmt/format.h>

#include <algorithm>
#include <variant>

#include "harness/cluster/sandbox/isolation.h"
#include "harness/run/before_start.h"
#include "harness/run/load/run_adapter.h"
#include "harness/run/process/program.h"
#include "harness/spec/plan/fault_values.h"
#include "harness/spec/plan/open_choices.h"
#include "harness/spec/plan/plan_sections.h"
#include "harness/spec/plan/schedule_file.h"
#include "harness/spec/plan/timeouts.h"
#include "harness/spec/schema/input_file.h"
#include "harness/spec/schema/plain_text.h"
#include "harness/spec/schema/units.h"
#include "harness/spec/script/fit.h"
#include "harness/spec/target/capabilities.h"
#include "harness/spec/target/pace.h"
#include "os/log.h"

namespace ordeal::harness {
namespace {

bool sets(const std::vector<std::string>& overrides, std::string_view path) {
  return std::ranges::any_of(overrides, [&](const std::string& one) { return one.starts_with(path); });
}

// The overrides, and those that bring the cluster to a size that the target supports. What the user has set stays.
std::vector<std::string> with_supported_size(std::vector<std::string> overrides, const Plan& plan,
                                             const Target& target) {
  const auto supported = [&](int nodes) { return cluster_size(target, nearest_size(target, nodes)); };
  const nemesis::Range<int> wanted{plan.nodes, plan.most_nodes.value_or(plan.nodes)};
  const nemesis::Range<int> nodes{supported(wanted.least), supported(wanted.most)};
  if (nodes != wanted && !sets(overrides, "nodes=")) overrides.push_back("nodes=" + plan_text(nodes));
  const int room = max_spares(target, target.roles.empty() ? nodes.most : target.nodes.most);
  if (plan.spares > room && !sets(overrides, "spares=")) overrides.push_back(fmt::format("spares={}", room));
  return overrides;
}

// A slow choice of the timing lengthens the default bounds, or a correct cluster would exceed them.
Pace pace_for_defaults(const Plan& plan, const Target& target) {
  Pace pace = pace_of(target);
  const auto knobs = chosen_knobs(plan, target);
  if (election_timeout(target, knobs) > election_timeout(target, {})) pace.recovery = elects_within(target, knobs);
  return pace;
}

}  // namespace

Test TestImporter::load_from_plan(TestRequest request) {
  if (!plans_.contains(request.name)) {
    const std::string found = find_plan(request.name, config_directory());
    plans_.try_emplace(request.name, found, read_input_file(found, "plan"));
  }
  const auto& [path, yaml] = plans_.at(request.name);
  std::vector<std::string> overrides = request.overrides;
  if (!request.target.empty()) overrides.push_back("target=" + request.target);
  if (request.time_limit) overrides.push_back("duration=" + plan_duration(*request.time_limit));
  Plan plan = parse_plan(yaml, path, overrides);
  const bool is_on_another = sets(overrides, "target="), is_open = plan.any_workload || plan.nemesis.swarm;
  if (is_open || is_on_another || plan.value_bytes > 0)
    ask_adapter(subject(plan.target, request.binary, /*may_measure=*/false, plan.hosts).target.target);
  const Subject& tested = subject(plan.target, request.binary, is_open, plan.hosts);
  const Target& target = tested.target.target;
  // A swarm adapts to the machine, as does a shipped plan in a campaign or without namespaces. Other plans fail.
  const bool has_shipped_faults = is_shipped(path) && !sets(overrides, "nemesis.faults");
  const bool adapts =
      !request.deterministic && plan.hosts.empty() &&
      (plan.nemesis.swarm || (has_shipped_faults && (request.is_in_suite || !why_no_namespaces().empty()))) &&
      !machine_gaps().empty();
  const Capabilities capabilities(target, {adapts ? machine_gaps() : MachineGaps()});

  // The plan names the target, and the target determines the plan's defaults, so the plan is parsed twice.
  if (!request.seed) request.seed = plan.seed.value_or(random_seed());
  plan.seed = request.seed;
  plan = parse_plan(yaml, path, with_supported_size(overrides, plan, target), pace_for_defaults(plan, target));
  if (const auto warning = impatience(plan); warning && printed_.insert(path + *warning).second)
    os::log_warning("{}: {}", quotable_path(request.name), *warning);
  plan.seed = request.seed;
  draw_open_choices(plan, capabilities);
  const script::Optional optional{.cas = is_on_another && !sets(overrides, "workload"),
                                  .faults = (is_on_another || adapts) && !sets(overrides, "nemesis.faults")};
  for (const std::string& note : script::fit_plan(plan, capabilities, request.name, optional)) {
    if (printed_.insert(path + note).second) os::log_info("{}: {}", quotable_path(request.name), note);
  }

  std::optional<nemesis::Schedule> schedule;
  if (!request.schedule.empty()) {
    schedule = schedule_from_json_lines(read_input_file(request.schedule, "schedule"), request.schedule);
    require_schedule_of(plan, *schedule, request.schedule);
  }
  Test test = with_schedule({.target = tested.target, .build = tested.build}, plan, schedule);
  test.command = repeat_command(request, tested);
  return test;
}

}  // namespace ordeal::harness
