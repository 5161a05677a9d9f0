#include "harness/spec/script/fit.h"

#include <fmt/format.h>

#include <algorithm>

#include "harness/spec/plan/open_choices.h"
#include "harness/spec/schema/config_error.h"
#include "harness/spec/schema/plain_text.h"
#include "harness/spec/script/inference.h"
#include "harness/spec/script/scenario.h"
#include "harness/spec/target/client_abilities.h"

namespace ordeal::harness::script {
namespace {

// Calls need(...) for everything that the step needs.
void state_needs(const Step& step, const Target& target, const auto& need) {
  using nemesis::Ability;
  const Action* action = &step.action;
  if (std::get_if<SwitchLoad>(action) || std::get_if<CompareState>(action) || awaited<ClientsContinue>(step))
    need(Capability::send_requests);
  if (std::get_if<Resources>(action)) need(Capability::measure_resources);
  if (std::get_if<TransferLeadership>(action)) need(Ability::transfer);
  std::visit(
      [&]<typename Kind>(const Kind& one) {
        if constexpr (Operation<Kind>) need(one.need());
      },
      step.action);
  if (awaited<SameMembers>(step)) need(Ability::members);
  if (const auto* change = std::get_if<ChangeMember>(action)) {
    need(Ability::members);
    if (change->kind == ChangeMember::Kind::promote) need(Ability::promotion);
  }
  if (awaits_encrypted_entry(step, target)) need(Capability::read_log_index);
  if (const auto* awaits = awaited<Conditions>(step)) {
    std::vector<Condition> conditions = awaits->all;
    std::erase_if(conditions, [&](const Condition& one) { return packet_pattern(one, target).has_value(); });
    need(mentioned_in(conditions));
  }
  if (const auto* inject = std::get_if<Inject>(action)) {
    // Even for a wipe: a step cannot expect anything of a target that does not claim to detect damage.
    if (!inject->nodes.empty() && std::holds_alternative<nemesis::CorruptFile>(inject->fault))
      need(Capability::detect_corruption);
    need(entry_of(*inject));
  } else if (const nemesis::Trigger* trigger = trigger_in(step)) {
    need(*trigger);
  }
  const auto request = [&](const Call& call) {
    need(RequestNeed{request_name(call.f, call.value), call.read_modes.front(), call.bytes > 0});
  };
  if (const Call* call = call_in(step)) request(*call);
  if (const auto* bulk = std::get_if<Bulk>(action)) request(typical_call(*bulk));
}

// Most plans were written for a target that can compare and set, and are still worth running on another.
void leave_out_optional(Plan& plan, const Capabilities& capabilities, Optional optional, Fit& result) {
  auto* registers = std::get_if<workloads::RegisterSpec>(&plan.workload);
  const std::string why = why_not_able(capabilities.target.client, "cas", "linearizable");
  if (optional.cas && capabilities.can(Capability::send_requests) && !why.empty() && registers != nullptr &&
      registers->read_share + registers->write_share > 0 && std::exchange(registers->cas_share, 0) > 0)
    result.notes.push_back(
        fmt::format("running without cas operations: the client of {} {}", capabilities.target.name, why));
  const auto is_ruled_out = [&](const nemesis::FaultSpec& fault) {
    return capabilities.lack_of(fault).value_or(Lack()).kind != Lack::Kind::unsupported;
  };
  if (!optional.faults || std::ranges::all_of(plan.nemesis.faults, is_ruled_out)) return;
  for (const nemesis::FaultSpec& fault : plan.nemesis.faults) {
    if (is_ruled_out(fault)) result.notes.push_back("skipping a fault: " + capabilities.lack_of(fault)->reason);
  }
  std::erase_if(plan.nemesis.faults, is_ruled_out);
}

// A node that has lost its memory must not return. So one kill is left of the random ones, late enough for the other
// faults, and at the leader if it may be there.
void kill_without_restart(Plan& plan, Fit& result) {
  bool has_kill = false;
  std::vector<nemesis::FaultSpec> kept;
  for (nemesis::FaultSpec fault : plan.nemesis.faults) {
    if (auto* kill = std::get_if<nemesis::KillSpec>(&fault.what);
        kill != nullptr && std::exchange(kill->restart, false)) {
      if (!fault.at && std::exchange(has_kill, true)) continue;
      const nemesis::Selector leader{nemesis::NodeChoice::leader};
      if (std::ranges::count(kill->targets, leader) > 0) kill->targets = {leader};
      kill->repeat = nemesis::KillSpec().repeat;
      fault.at = fault.at.value_or(plan.duration * 3 / 4);
      result.notes.emplace_back("injecting `kill` once, without a restart: the target declares `storage: memory`");
    }
    kept.push_back(fault);
  }
  plan.nemesis.faults = kept;
}

// A correct lease may rely on the monotonic clock.
constexpr const char* breaks_leases =
    "the target declares `leases: always`, which a fault of the monotonic clock may break";

void keep_monotonic_clocks(Plan& plan, Fit& result) {
  for (nemesis::FaultSpec& fault : plan.nemesis.faults) {
    auto* clock = std::get_if<nemesis::ClockSpec>(&fault.what);
    const std::vector wall{nemesis::AffectedClock::wall};
    if (clock != nullptr && std::exchange(clock->clocks, wall) != wall)
      result.notes.push_back(fmt::format("changing only the wall clock: {}", breaks_leases));
  }
}

}  // namespace

Fit fit(Script& script, const Capabilities& capabilities, Optional optional) {
  const Target& target = capabilities.target;
  const Plan& settings = script.settings;
  Fit result;
  if (target.is_volatile && target.roles.empty() && settings.nodes >= 3) kill_without_restart(script.settings, result);
  leave_out_optional(script.settings, capabilities, optional, result);
  if (target.always_reads_by_lease) keep_monotonic_clocks(script.settings, result);
  fit_membership_to_group(script.settings.nemesis.faults, target);
  const auto add = [&](const Lack& lack, const char* setting, const std::string& text) {
    if (std::ranges::count(result.obstacles, text, &Obstacle::text) == 0)
      result.obstacles.push_back({lack, setting, text});
  };
  const auto need = [&](const auto& what, const char* setting = "") {
    if (const std::optional<Lack> lack = capabilities.lack_of(what)) add(*lack, setting, lack->reason);
  };
  need(Capability::start_nodes);
  if (settings.pin == pin_to_leader) need(Capability::probe_leader);
  if (settings.behaviors) need(*settings.behaviors);
  if (!addresses_all_nodes(script, target)) need(SizeNeed{settings.nodes, settings.spares}, "nodes");
  for (const nemesis::FaultSpec& fault : settings.nemesis.faults) need(fault, "nemesis.faults");
  need(LoadNeed{settings.workload, settings.value_bytes, script.has_load});
  for (const auto& [knob, choice] : settings.knobs) {
    if (!target.knobs.contains(knob) || !target.knobs.at(knob).contains(choice))
      add({}, "", fmt::format("the target file defines no knobs.{}.{}, which the scenario needs", knob, choice));
  }
  for (const Step& step : script.steps) {
    const auto* inject = std::get_if<Inject>(&step.action);
    const auto* clock = inject != nullptr ? std::get_if<nemesis::ClockChange>(&inject->fault) : nullptr;
    if (target.always_reads_by_lease && clock != nullptr && clock->strikes_monotonic())
      add({Lack::Kind::excluded}, "", fmt::format("line {}: {}; use clock: wall", step.line, breaks_leases));
    std::optional<Lack> lack;
    state_needs(step, target, [&]<typename Need>(const Need& what) {
      if (lack || !(lack = capabilities.lack_of(what))) return;
      const bool names_only_key = !lack->key.empty() && !std::is_same_v<Need, nemesis::FaultSpec>;
      add(*lack, "",
          names_only_key ? fmt::format("{}, which line {} needs", lack->reason, step.line)
                         : fmt::format("line {}: {}", step.line, lack->reason));
    });
  }
  return result;
}

std::vector<std::string> fit_plan(Plan& plan, const Capabilities& capabilities, const std::string& file,
                                  Optional optional) {
  const Target& target = capabilities.target;
  if (const int size = cluster_size(target, plan.nodes); size != plan.nodes)
    throw ConfigError(
        fmt::format("{}: nodes: the roles of target {} have {} nodes, not {}; change their `count` instead",
                    quotable_path(file), target.name, size, plan.nodes));
  with_knobs(target, plan, file);  // rejects an unknown knob with a suggestion
  Script script{.settings = plan, .has_load = true};
  const Fit result = fit(script, capabilities, optional);
  if (!result.obstacles.empty()) {
    const auto& [lack, setting, text] = result.obstacles.front();
    throw ConfigError(fmt::format("{}: {}{}{}", quotable_path(file), setting, setting.empty() ? "" : ": ", text));
  }
  plan = std::move(script.settings);
  return result.notes;
}

}  // namespace ordeal::harness::script
