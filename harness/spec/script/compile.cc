// Adapts a script to a target.

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>

#include <cmath>
#include "harness/spec/plan/consistency_section.h"
#include "harness/spec/schema/suggestion.h"
#include "harness/spec/script/fit.h"
#include "harness/spec/script/inference.h"
#include "harness/spec/script/reserved_keys.h"
#include "harness/spec/script/scenario.h"
#include "harness/spec/target/capabilities.h"
#include "harness/spec/target/client_abilities.h"
#include "harness/spec/target/pace.h"

namespace ordeal::harness::script {
namespace {

using namespace std::chrono_literals;

Expectation* expectation_in(Step& step) {
  if (auto* invoke = std::get_if<Invoke>(&step.action)) return &invoke->expectation;
  auto* receive = std::get_if<Receive>(&step.action);
  return receive == nullptr ? nullptr : &receive->expectation;
}

bool uses_counters(const Script& script) {
  return std::holds_alternative<workloads::CounterSpec>(script.settings.workload);
}

// For `strict: no`: accepts any response, and shortens the waits for states.
void relax(Script& script, const Target& target) {
  using enum checker::EventType;
  std::vector<Step>& steps = script.steps;
  const Pace pace = pace_of(target, script.settings.knobs);
  // An election may begin as late as two timeouts after the last heartbeat. A script with a timeout of its own may
  // follow an election state by state, so each of its waits needs that long.
  const Duration election = 3 * election_timeout(script, target);
  const Duration for_leader = std::max(pace.stretch(3s), election);
  const Duration for_state = std::max(pace.stretch(1s), script.election_timeout ? election : 0s);
  std::erase_if(steps, [](const Step& step) {
    const auto* let = std::get_if<Let>(&step.action);
    return std::holds_alternative<Assert>(step.action) || awaited<ClientsContinue>(step) ||
           (let != nullptr && let->only_reports);
  });
  const auto limit = [&](std::optional<Duration>& within, Duration usual) {
    const Duration most = pace.request_timeout(usual);
    within = std::min(within.value_or(most), most);
  };
  for (Step& step : steps) {
    const bool has_own_timing =
        awaited<Elapsed>(step) || awaited<nemesis::Trigger>(step) || awaited<FaultInjected>(step);
    auto* await = std::get_if<Await>(&step.action);
    if (await != nullptr && !has_own_timing) limit(await->within, awaited<Leader>(step) ? for_leader : for_state);
    if (Expectation* expectation = expectation_in(step)) *expectation = {.types = {ok, fail, info}};
    if (auto* transfer = std::get_if<TransferLeadership>(&step.action)) transfer->expect = Expect::any;
    if (auto* change = std::get_if<ChangeMember>(&step.action)) {
      change->expect = Expect::any;
      limit(change->within, pace.stretch(2s));
    }
  }
}

// Moves the conditions that the target cannot evaluate to steps of their own, so that only they are skipped.
void split_assertions(std::vector<Step>& steps, const Target& target) {
  for (Step& step : std::exchange(steps, {})) {
    const auto* assertion = std::get_if<Assert>(&step.action);
    if (assertion == nullptr) {
      steps.push_back(std::move(step));
      continue;
    }
    for (const bool is_reported : {true, false}) {
      Assert part = *assertion;
      std::erase_if(part.conditions, [&](const Condition& condition) {
        return Capabilities(target).can(mentioned_in(condition)) != is_reported;
      });
      if (!part.conditions.empty()) steps.push_back({part, step.line, step.text});
    }
  }
}

// A history is checked against one model: that of the default read mode. Reads in a mode with a weaker model of its own
// stay out of it. A read that may be stale may return any value, and may succeed at a node that is cut off.
void adapt_reads(std::vector<Step>& steps, const Target& target) {
  const auto is_supported = [&](const std::string& mode) { return why_not_able(target.client, "read", mode).empty(); };
  std::map<std::string, Call*> sent;
  for (Step& step : steps) {
    Call* call = call_in(step);
    if (const auto* send = std::get_if<Send>(&step.action)) sent[send->name] = call;
    if (const auto* receive = std::get_if<Receive>(&step.action)) call = sent[receive->name];
    if (call == nullptr || call->f != "read") continue;
    const auto supported = std::ranges::find_if(call->read_modes, is_supported);
    if (supported != call->read_modes.end()) call->read_modes.erase(call->read_modes.begin(), supported);
    const std::string& mode = call->read_modes.front();
    const bool may_be_stale = allows_stale_reads(target, mode);
    call->recorded = mode != "local" && !(may_be_stale && mode != "linearizable" && target.promises.contains(mode));
    Expectation* expectation = expectation_in(step);
    if (!may_be_stale || expectation == nullptr) continue;
    expectation->sees.clear();
    constexpr auto ok = checker::EventType::ok;
    if (std::ranges::count(expectation->types, ok) == 0) expectation->types.push_back(ok);
  }
}

// With roles, a node that is cut off from its group may still reach the leader through other nodes, and so may a
// client. With flexible quorums, two of four voters may commit.
bool minority_may_serve(const Plan& settings, const Target& target) {
  return !target.roles.empty() || (target.has_flexible_quorums && settings.nodes + settings.spares > 3);
}

void allow_success(std::vector<Step>& steps) {
  constexpr auto ok = checker::EventType::ok;
  for (Step& step : steps) {
    Expectation* expectation = expectation_in(step);
    if (expectation == nullptr || expectation->kind == Expectation::Kind::needs) continue;
    if (std::ranges::count(expectation->types, ok) == 0) expectation->types.push_back(ok);
  }
}

std::string without_prefix(const std::string& key) {
  for (const std::string_view prefix : {step_register_prefix, step_counter_prefix, key_marker}) {
    if (key.starts_with(prefix)) return key.substr(prefix.size());
  }
  return key;
}

// Gives each key the prefix of its model. A key that is both written and incremented has none, and is not recorded.
void adapt_keys(Script& script, const Target& target) {
  if (!target.groups && !script.has_load && !needs_packet_capture(script, target) && !has_step<Bulk>(script)) return;
  std::set<std::string> written, incremented;
  for (Step& step : script.steps) {
    Call* call = call_in(step);
    if (call == nullptr) continue;
    call->key = without_prefix(call->key);
    if (call->f != "read") (call->f == "increment" ? incremented : written).insert(call->key);
  }
  const bool can_check_counters = !allows_stale_reads(target, "linearizable");
  for (Step& step : script.steps) {
    Call* call = call_in(step);
    if (call == nullptr) continue;
    const bool is_written = written.contains(call->key) || call->key.starts_with("bulk-");
    const bool is_counter = incremented.contains(call->key) || (uses_counters(script) && !is_written);
    if (is_counter && (is_written || !can_check_counters)) call->recorded = false;
    call->key.insert(0, is_counter ? step_counter_prefix : step_register_prefix);
  }
}

void raise_to_volume(Bulk& bulk, const Target& target) {
  const Volume volume = volume_of(target, bulk.forces);
  if (bulk.count >= volume.writes && bulk.bytes >= volume.value_bytes) return;
  bulk.count = std::max(bulk.count, volume.writes);
  bulk.concurrency = std::max<std::uint64_t>(bulk.concurrency, 64);
  if (volume.value_bytes > 0) {
    bulk.count = volume.writes;
    bulk.bytes = volume.value_bytes;
    bulk.keys = bulk.concurrency = std::min<std::uint64_t>(bulk.keys, 4);
    bulk.timeout = std::max<Duration>(bulk.timeout, 5s);
    bulk.within = std::max<Duration>(bulk.within, 60s);
  }
  const double rate = std::max(target.calibration.value().rate, 10.0);
  bulk.within = std::max<Duration>(bulk.within, 5s + 1s * std::llround(4 * static_cast<double>(bulk.count) / rate));
}

void adapt(Script& script, const Target& target) {
  Plan& settings = script.settings;
  settings.target = target.name;
  if (uses_counters(script) && !script.has_load) {
    settings.checks = {"counter", "liveness", "log-alarms", "status"};
    if (script.is_search()) settings.checks.emplace_back("availability");  // no step requires an increment to succeed
  }
  settings.any_availability = false;
  for (Duration* bound : {&settings.availability_within, &settings.recovery_within})
    *bound = std::max(*bound, elects_within(target, settings.knobs));
  for (Step& step : script.steps) {
    if (auto* bulk = std::get_if<Bulk>(&step.action)) raise_to_volume(*bulk, target);
    const auto* sleep = awaited<Elapsed>(step);
    if (sleep == nullptr) continue;
    step.action = Await{Elapsed{sleep->duration + sleep->election_timeouts * election_timeout(script, target)}};
  }
  if (!script.strict) relax(script, target);
  if (minority_may_serve(settings, target)) allow_success(script.steps);
  split_assertions(script.steps, target);
  adapt_reads(script.steps, target);
  adapt_keys(script, target);
}

bool offers_choice(const Target& target, const std::string& knob, const std::string& choice) {
  return target.knobs.contains(knob) && target.knobs.at(knob).contains(choice);
}

// Replaces a knob's first choice with the first one that the target offers.
void choose_knobs(Plan& settings, const std::map<std::string, Names>& knob_choices, const Target& target) {
  for (const auto& [knob, choices] : knob_choices) {
    const auto current = settings.knobs.find(knob);
    if (current == settings.knobs.end() || current->second != choices.front()) continue;  // a fallback's own setting
    for (const std::string& choice : choices) {
      if (!offers_choice(target, knob, current->second) && offers_choice(target, knob, choice))
        current->second = choice;
    }
    if (!offers_choice(target, knob, current->second) && choices.back() == default_choice)
      settings.knobs.erase(current);
  }
}

Compiled compile_script(Script script, const Scenario& scenario, const Capabilities& capabilities) {
  const Target& target = capabilities.target;
  choose_knobs(script.settings, scenario.knob_choices, target);
  adapt(script, target);
  Names reasons;
  if (uses_counters(script) && allows_stale_reads(target, "linearizable"))
    reasons.emplace_back(
        "the counter check needs linearizable reads, and the target declares a weaker consistency model");
  for (const Obstacle& obstacle : fit(script, capabilities).obstacles) reasons.push_back(obstacle.text);
  return {std::move(script), std::move(reasons)};
}

}  // namespace

nemesis::FaultSpec entry_of(const Inject& inject) {
  nemesis::FaultSpec entry = nemesis::entry_of({.fault = inject.fault, .when = inject.when}, {});
  const auto has_clients = [](const Names& names) { return std::ranges::count(names, nemesis::clients_name) > 0; };
  if (!inject.links || (!has_clients(inject.links->from) && !has_clients(inject.links->to))) return entry;
  if (auto* partition = std::get_if<nemesis::PartitionSpec>(&entry.what)) partition->scope = nemesis::Scope::clients;
  if (auto* packets = std::get_if<nemesis::PacketsSpec>(&entry.what)) packets->scope = nemesis::Scope::clients;
  return entry;
}

bool addresses_all_nodes(const Script& script, const Target& target) {
  const auto names_followers = [](const Step& step) {
    return awaited<Leader>(step) && !awaited<Leader>(step)->followers.empty();
  };
  return script.settings.nodes == cluster_size(target, 0) && std::ranges::none_of(script.steps, names_followers);
}

Compiled compile(const Scenario& scenario, const Capabilities& capabilities) {
  Compiled compiled = compile_script(scenario.script, scenario, capabilities);
  if (!scenario.names_target) {
    compiled.unsupported.insert(compiled.unsupported.begin(),
                                "the scenario needs another server's flags: its `extra-args` have no entry for " +
                                    capabilities.target.name + "; see docs/reference/shipped-scenarios.md");
  }
  if (compiled.unsupported.empty() || !scenario.fallback) return compiled;
  return compile_script(*scenario.fallback, scenario, capabilities);
}

Duration election_timeout(const Script& script, const Target& target) {
  return script.election_timeout.value_or(harness::election_timeout(target, script.settings.knobs));
}

std::string why_skipped(const Step& step, const Target& target) {
  if (const auto* line = awaited<LogLine>(step); line && line->is_activity && !target.activities.contains(line->text)) {
    std::vector<std::string_view> names;
    for (const auto& [name, text] : target.activities) names.push_back(name);
    const std::string_view similar = similar_word(line->text, names);
    return fmt::format("whether it happened is unknown, because the target file defines no activities.{}{}", line->text,
                       similar.empty() ? "" : fmt::format(" (it defines {})", similar));
  }
  Mentioned mentioned;
  if (const auto* assertion = std::get_if<Assert>(&step.action)) mentioned = mentioned_in(assertion->conditions);
  if (const auto* let = std::get_if<Let>(&step.action)) {
    mentioned = mentioned_in(let->value);
    if (!let->only_reports && is_inferable(mentioned)) return "";
  }
  return Capabilities(target).lack_of(mentioned).value_or(Lack()).reason;
}

}  // namespace ordeal::harness::script
