// Imports a plan: makes its random choices, and fits it to the target.

#include "harness/batch/import/test_importer.h"

#include <fmt/format.h>

#include <algorithm>
#include <variant>

#include "harness/cluster/sandbox/isolation.h"
#include "harness/run/before_start.h"
#include "harness/run/load/run_adapter.h"
#include "harness/run/process/program.h"
#include "harness/spec/plan/behaviors_section.h"
#include "harness/spec/plan/fault_values.h"
#include "harness/spec/plan/open_choices.h"
#include "harness/spec/plan/plan_sections.h"
#include "harness/spec/plan/schedule_file.h"
#include "harness/spec/plan/timeouts.h"
#include "harness/spec/schema/config_error.h"
#include "harness/spec/schema/input_file.h"
#include "harness/spec/schema/plain_text.h"
#include "harness/spec/schema/units.h"
#include "harness/spec/target/capabilities.h"
#include "harness/spec/target/client_abilities.h"
#include "harness/spec/target/pace.h"
#include "os/log.h"

namespace ordeal::harness {
namespace {

bool sets(const std::vector<std::string>& overrides, std::string_view path) {
  return std::ranges::any_of(overrides, [&](const std::string& one) { return one.starts_with(path); });
}

// Most plans were written for a target whose clients can compare and set. On another one, whose clients cannot, they
// are still worth playing, unless the user asks for that operation.
void leave_out_cas(Plan& plan, const Target& target, std::vector<std::string>& notes) {
  auto* registers = std::get_if<workloads::RegisterSpec>(&plan.workload);
  if (registers == nullptr || registers->cas_share == 0) return;
  if (registers->read_share == 0 && registers->write_share == 0) return;
  const std::string why = why_not_able(target.client, "cas", "linearizable");
  if (why.empty()) return;
  registers->cas_share = 0;
  notes.push_back(fmt::format("running without cas operations: the client of {} {}", target.name, why));
}

// The overrides, and those that bring the cluster to a size that the target supports. What the user has set stays.
std::vector<std::string> with_supported_size(std::vector<std::string> overrides, const Plan& plan,
                                             const Target& target) {
  const auto supported = [&](int nodes) {
    return cluster_size(target, std::clamp(nodes, target.nodes.least, target.nodes.most));
  };
  const nemesis::Range<int> wanted{plan.nodes, plan.most_nodes.value_or(plan.nodes)};
  const nemesis::Range<int> nodes{supported(wanted.least), supported(wanted.most)};
  if (nodes != wanted && !sets(overrides, "nodes=")) overrides.push_back("nodes=" + plan_text(nodes));
  const int room = cluster_size(target, target.nodes.most) - nodes.most;
  if (plan.spares > room && !sets(overrides, "spares=")) overrides.push_back(fmt::format("spares={}", room));
  return overrides;
}

// As with cas. A plan that would be left without faults is rejected instead.
void leave_out_excluded_faults(Plan& plan, const Target& target, std::vector<std::string>& notes) {
  const auto is_excluded = [&](const nemesis::FaultSpec& fault) { return !why_excluded(fault, target).empty(); };
  if (std::ranges::all_of(plan.nemesis.faults, is_excluded)) return;
  for (const nemesis::FaultSpec& fault : plan.nemesis.faults) {
    if (is_excluded(fault)) notes.push_back("skipping a fault: " + why_excluded(fault, target));
  }
  std::erase_if(plan.nemesis.faults, is_excluded);
}

}  // namespace

void require_support(const Plan& plan, const Target& target, const std::string& file) {
  if (const int size = cluster_size(target, plan.nodes); size != plan.nodes)
    throw ConfigError(
        fmt::format("{}: nodes: the roles of target {} have {} nodes, not {}; change their `count` instead",
                    quotable_path(file), target.name, size, plan.nodes));
  if (const std::string why = why_unsupported_size(plan.nodes, plan.spares, target);
      !why.empty() && target.roles.empty())
    throw ConfigError(fmt::format("{}: nodes: {}", quotable_path(file), why));
  if (plan.pin == pin_to_leader && !target.leader)
    throw ConfigError(fmt::format("{}: `pin: leader` needs `leader` in the target file", quotable_path(file)));
  if (const std::string why = why_behaviors_unsupported(plan.behaviors, target); !why.empty())
    throw ConfigError(fmt::format("{}: {}", quotable_path(file), why));
  require_abilities(plan.nemesis, target, file);
  require_client_for(plan.workload, target, file, plan.value_bytes);
  with_knobs(target, plan, file);  // rejects unknown knobs
}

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
  Target target = tested.target.target;
  // A swarm adapts to the machine, as does a shipped plan in a campaign or without namespaces. Other plans fail.
  const bool has_shipped_faults = is_shipped(path) && !sets(overrides, "nemesis.faults");
  if (!request.deterministic && plan.hosts.empty() &&
      (plan.nemesis.swarm || (has_shipped_faults && (request.is_in_suite || !why_no_namespaces().empty()))))
    target.gaps = machine_gaps();

  // The plan names the target, and the target determines the plan's defaults, so the plan is parsed twice.
  plan = parse_plan(yaml, path, with_supported_size(overrides, plan, target), pace_of(target));
  if (const auto warning = impatience(plan); warning && printed_.insert(path + *warning).second)
    os::log_warning("{}: {}", quotable_path(request.name), *warning);
  if (!request.seed) request.seed = plan.seed.value_or(random_seed());
  plan.seed = request.seed;
  draw_open_choices(plan, target);
  std::vector<std::string> notes;
  if (is_on_another && !target.test && !sets(overrides, "workload")) leave_out_cas(plan, target, notes);
  if ((is_on_another || !target.gaps.empty()) && !sets(overrides, "nemesis.faults"))
    leave_out_excluded_faults(plan, target, notes);
  for (const std::string& note : notes) {
    if (printed_.insert(path + note).second) os::log_info("{}: {}", quotable_path(request.name), note);
  }
  require_support(plan, target, request.name);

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
