// Fits a scenario to a target, and says what the target lacks for it.

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "harness/config/client_abilities.h"
#include "harness/config/promise_section.h"
#include "harness/scenario/scenario.h"
#include "harness/scenario/stage.h"

namespace ordeal::harness {
namespace {

// What the target does not tell of these; empty: it tells everything.
std::string untold(const Mentioned& mentioned, const Target& target) {
  for (const std::string& field : mentioned.fields) {
    if (scenarios_may_ask(target, field)) continue;
    return target.status_path.empty() ? "no status" : "no status." + field;
  }
  return mentioned.metrics && target.metrics_path.empty() ? "no metrics" : "";
}

// What this step needs and the target lacks; empty: nothing.
std::string need_of(const Step& step, const Target& target) {
  if (std::holds_alternative<TransferTo>(step.what) && !target.transfer) return "no transfer";
  if (std::holds_alternative<TransferTo>(step.what) && !target.leader) return "no leader";
  if (const auto* member = std::get_if<Member>(&step.what)) {
    if (!target.members) return "no members";
    if (member->change == Change::promote && !target.members->promote) return "no members.promote";
  }
  const auto* inject = std::get_if<Inject>(&step.what);
  if (inject != nullptr && std::holds_alternative<nemesis::CorruptFile>(inject->fault) && target.corruptible.empty()) {
    return "no disk.corruptible";
  }
  const auto* await = std::get_if<Await>(&step.what);
  if (await == nullptr) return "";
  if (std::holds_alternative<AwaitLeader>(await->what)) return target.leader ? "" : "no leader";
  if (std::holds_alternative<AwaitSameMembers>(await->what)) return target.members ? "" : "no members";
  const auto* awaited = std::get_if<AwaitConditions>(&await->what);
  if (awaited == nullptr) return "";
  for (const Condition& condition : awaited->conditions) {
    if (stage_for(condition, target)) continue;
    if (const std::string lacking = untold(mentioned_in(condition), target); !lacking.empty()) return lacking;
  }
  return "";
}

// An assertion of several conditions becomes several, so that only those are skipped that the target does not tell.
void add_assertions(std::vector<Step>& steps, const Step& step, const Assert& assertion, const Target& target) {
  std::vector<Condition> reported;
  std::vector<Condition> others;
  for (const Condition& condition : assertion.conditions) {
    (untold(mentioned_in(condition), target).empty() ? reported : others).push_back(condition);
  }
  for (const std::vector<Condition>& conditions : {reported, others}) {
    if (conditions.empty()) continue;
    steps.push_back(step);
    std::get<Assert>(steps.back().what).conditions = conditions;
  }
}

void choose_read_mode(Call& call, const Target& target) {
  if (call.f != "read" || why_not_able(target.client, call.f, call.read_mode).empty()) return;
  for (const std::string& mode : call.other_read_modes) {
    if (!why_not_able(target.client, call.f, mode).empty()) continue;
    call.read_mode = mode;
    return;
  }
}

Expectation* expectation_in(Step& step) {
  if (auto* invoke = std::get_if<Invoke>(&step.what)) return &invoke->expectation;
  auto* answer = std::get_if<Answer>(&step.what);
  return answer == nullptr ? nullptr : &answer->expectation;
}

// A history is checked against one model: that of the default read mode. Reads in a mode with a weaker model of its own
// stay out of it. A read that may be stale may return any value, and may succeed at a node that is cut off.
void fit_reads_to_model(std::vector<Step>& steps, const Target& target) {
  std::map<std::string, Call> sent;
  for (Step& step : steps) {
    Call* call = call_in(step);
    if (const auto* send = std::get_if<Send>(&step.what)) sent[send->as] = send->call;
    if (const auto* answer = std::get_if<Answer>(&step.what)) call = &sent[answer->to];
    if (call == nullptr || call->f != "read") continue;
    const std::string& mode = call->read_mode;
    const bool may_be_stale = allows_stale_reads(target, mode);
    call->recorded = mode != "local" && !(may_be_stale && mode != Call().read_mode && target.promises.contains(mode));
    Expectation* expectation = expectation_in(step);
    if (!may_be_stale || expectation == nullptr) continue;
    expectation->sees.clear();
    if (std::ranges::count(expectation->types, checker::EventType::ok) == 0) {
      expectation->types.push_back(checker::EventType::ok);
    }
  }
}

void fit_steps(Scenario& scenario, const Target& target) {
  std::vector<Step> steps;
  for (Step& step : scenario.steps) {
    if (step.but_on == target.name || (!step.only_on.empty() && step.only_on != target.name)) continue;
    if (Call* call = call_in(step)) choose_read_mode(*call, target);
    if (const auto* assertion = std::get_if<Assert>(&step.what)) {
      add_assertions(steps, step, *assertion, target);
    } else {
      steps.push_back(std::move(step));
    }
  }
  scenario.steps = std::move(steps);
  fit_reads_to_model(scenario.steps, target);
  if (!watches_wire(scenario, target)) return;
  for (Step& step : scenario.steps) {
    if (Call* call = call_in(step)) call->key.insert(0, marked_keys);
  }
}

}  // namespace

// Numbers are made long by leading zeros. That works where values are texts; in JSON they must stand in quotes.
bool writes_long_numbers(const ClientSpec& client) {
  if (client.kind == ClientKind::raftd) return true;
  if (client.kind != ClientKind::http) return false;
  const std::string& body = client.http.write.body;
  const std::size_t value = body.find("${value");
  if (value == std::string::npos) return false;
  return !body.starts_with("{") || body[value - 1] == '"';
}

Scenario for_target(Scenario scenario, const Target& target) {
  std::vector<Step> otherwise = std::exchange(scenario.otherwise, {});
  fit_steps(scenario, target);
  if (otherwise.empty() || why_not_playable(scenario, target).empty()) return scenario;
  scenario.workload = ScenarioWorkload::register_;
  scenario.arguments.clear();
  scenario.joining.clear();
  scenario.knobs = scenario.knobs_otherwise;
  scenario.steps = std::move(otherwise);
  fit_steps(scenario, target);
  return scenario;
}

bool watches_wire(const Scenario& scenario, const Target& target) {
  return std::ranges::any_of(scenario.steps, [&](const Step& step) {
    const auto* await = std::get_if<Await>(&step.what);
    const auto* awaited = await == nullptr ? nullptr : std::get_if<AwaitConditions>(&await->what);
    return awaited != nullptr && std::ranges::any_of(awaited->conditions, [&](const Condition& condition) {
             return stage_for(condition, target).has_value();
           });
  });
}

std::vector<std::string> why_not_playable(const Scenario& scenario, const Target& target) {
  std::vector<std::string> reasons;
  const auto add = [&](const std::string& reason) {
    if (std::ranges::find(reasons, reason) == reasons.end()) reasons.push_back(reason);
  };
  const auto silent = [&](const auto& words) {
    return !words.empty() && !words.contains(target.name) && !words.contains(other_targets);
  };
  if (silent(scenario.arguments) || silent(scenario.joining)) {
    add(fmt::format("the scenario needs target-specific flags, and its `extra-args` have no entry for {}",
                    target.name));
  }
  if (scenario.workload == ScenarioWorkload::counter && allows_stale_reads(target, Call().read_mode)) {
    add("the counter check needs linearizable reads, and the target declares a weaker consistency model");
  }
  for (const auto& [knob, choice] : scenario.knobs) {
    const auto choices = target.knobs.find(knob);
    if (choices != target.knobs.end() && choices->second.contains(choice)) continue;
    add(fmt::format("the target file defines no knobs.{}.{}, which the scenario needs", knob, choice));
  }
  for (const Step& step : scenario.steps) {
    if (const std::string need = need_of(step, target); !need.empty()) {
      add(fmt::format("the target file defines {}, which line {} needs", need, step.line));
    }
    const Call* call = call_in(step);
    if (call == nullptr) continue;
    if (const std::string why = why_not_able(target.client, call->f, call->read_mode); !why.empty()) {
      add(fmt::format("line {}: the {} client {}", step.line, target.name, why));
    }
    if (call->bytes > 0 && !writes_long_numbers(target.client)) {
      add(
          fmt::format("line {}: the {} client cannot write large values: `bytes` needs the raftd client, or an http "
                      "client that writes strings",
                      step.line, target.name));
    }
  }
  return reasons;
}

std::set<nemesis::Mechanism> mechanisms_for(const Scenario& scenario) {
  std::set<nemesis::Mechanism> needed;
  for (const Step& step : scenario.steps) {
    if (const auto* inject = std::get_if<Inject>(&step.what)) needed.insert(nemesis::mechanism_of(inject->fault));
  }
  needed.erase(nemesis::Mechanism::none);
  return needed;
}

std::string why_skipped(const Step& step, const Target& target) {
  std::string lacking;
  if (const auto* assertion = std::get_if<Assert>(&step.what)) {
    for (const Condition& condition : assertion->conditions) {
      if (lacking.empty()) lacking = untold(mentioned_in(condition), target);
    }
  }
  if (const auto* report = std::get_if<Report>(&step.what)) lacking = untold(mentioned_in(report->value), target);
  if (const auto* note = std::get_if<Note>(&step.what)) lacking = untold(mentioned_in(note->value), target);
  return lacking.empty() ? "" : fmt::format("the target file defines {}", lacking);
}

}  // namespace ordeal::harness
