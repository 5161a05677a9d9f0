// The steps that inject, heal and wait for faults.

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "harness/run/executor/executor.h"
#include "harness/spec/plan/nemesis_section.h"
#include "harness/spec/script/names.h"

namespace ordeal::harness {
namespace {

std::string evidence_summary(const nemesis::Evidence& evidence) {
  std::string text;
  for (const auto& [name, count] : evidence.counts)
    text += fmt::format("{}{} {}", text.empty() ? "" : ", ", count, name);
  std::ranges::replace(text, '_', ' ');
  return text + (text.empty() || evidence.note.empty() ? "" : "; ") + evidence.note;
}

// A fault without effect proves nothing.
StepOutcome require_effect(const nemesis::Evidence& evidence) {
  const std::string summary = evidence_summary(evidence);
  if (evidence.effect) return passed(summary);
  return {StepEnd::missed, "no effect was observed" + (summary.empty() ? "" : ": " + summary)};
}

// A step does all of its parts even if one fails, since a search continues. Its outcome is the first failure.
void add_part(StepOutcome& whole, const StepOutcome& part, const std::string& label = "") {
  if (whole.failed()) return;
  whole = part.failed() ? part : passed(whole.detail + (whole.detail.empty() ? "" : "; ") + label + part.detail);
}

// The step that heals such a fault by its node; Kind::faults: there is none.
script::Heal::Kind healed_by(const nemesis::Fault& fault) {
  if (std::holds_alternative<nemesis::Pause>(fault)) return script::Heal::Kind::resume;
  const bool is_down = std::holds_alternative<nemesis::Kill>(fault) || std::holds_alternative<nemesis::Stop>(fault);
  return is_down ? script::Heal::Kind::start : script::Heal::Kind::faults;
}

const char* state_before(script::Heal::Kind kind) {
  return kind == script::Heal::Kind::start ? "down" : "paused";
}

}  // namespace

// The driver gets them in one call, so that it knows which of them begin together. Returns their number.
std::size_t Executor::schedule_leading_faults(std::span<const script::Step> steps) {
  std::vector<script::Inject> faults;
  for (const script::Step& step : steps) {
    const auto* inject = std::get_if<script::Inject>(&step.action);
    if (inject == nullptr || !inject->is_scheduled()) break;
    faults.push_back(*inject);
    record(as_recorded(step, passed("scheduled")));
  }
  if (faults.empty()) return 0;
  const FaultId first = run_.faults.schedule(faults, bindings_for(steps.first(faults.size())));
  for (std::size_t i = 0; i < faults.size(); ++i) {
    background_faults_[first + i] = &steps[i];
    if (!faults[i].name.empty()) named_faults_[faults[i].name] = first + i;
  }
  return faults.size();
}

// A trigger keeps a copy of the bindings, of which a long script has thousands.
Bindings Executor::bindings_for(std::span<const script::Step> steps) const {
  script::Names names = node_names(cluster_size(run_.target, run_.script.settings.nodes) + run_.script.settings.spares);
  names.emplace_back(nemesis::clients_name);
  names.emplace_back(current_leader_name);
  for (const script::Step& step : steps) {
    for (const script::Name& name : names_in(step).uses) names.push_back(name.text);
  }
  Bindings used;
  for (const std::string& name : names) {
    if (const auto bound = bindings_.nodes.find(name); bound != bindings_.nodes.end()) used.nodes.insert(*bound);
    if (const auto note = bindings_.notes.find(name); note != bindings_.notes.end()) used.notes.insert(*note);
  }
  return used;
}

bool Executor::background_fault_was_missed() const {
  return std::ranges::any_of(background_faults_, [this](const auto& entry) {
    const FaultState fault = run_.faults.state(entry.first);
    const bool is_over = fault.phase == FaultState::Phase::skipped || fault.phase == FaultState::Phase::healed;
    return is_over && !fault.evidence.effect;
  });
}

void Executor::report_background_faults_without_effect() const {
  for (const auto& [id, step] : background_faults_) {
    FaultState fault = run_.faults.state(id);
    if (fault.phase == FaultState::Phase::scheduled) fault.evidence.note = "the scenario ended before the fault's time";
    if (fault.evidence.effect) continue;
    // The step's variables may stand for other nodes by now.
    record(as_recorded(*step, require_effect(fault.evidence),
                       fmt::format("the fault \"{}\" to take effect", to_string(fault))));
  }
}

StepOutcome Executor::execute(const script::Inject& inject) {
  script::Inject part = inject;
  const std::optional<Duration> wait = inject.name.empty() ? std::exchange(part.duration, {}) : std::nullopt;
  const script::Heal::Kind heal = healed_by(inject.fault);
  std::vector<FaultId> injected;
  StepOutcome outcome;
  if (heal == script::Heal::Kind::faults || !inject.name.empty() || inject.nodes.empty()) {
    outcome = inject_now(part, injected);
  } else {
    // One fault per node, so that each can be started or resumed by itself.
    for (const std::string& name : inject.nodes) {
      part.nodes = {name};
      const StepOutcome redundant{StepEnd::missed, fmt::format("{} was already {}", node(name), state_before(heal))};
      add_part(outcome, faults_healed_by(heal, node(name)).empty() ? inject_now(part, injected) : redundant,
               node(name) + ": ");
      if (heal == script::Heal::Kind::start) restore(script::Heal::Kind::resume, {name});  // its pause has ended
    }
  }
  if (!wait) return outcome;
  observe(script::Elapsed{*wait});
  if (!outcome.failed()) outcome = {};
  for (const FaultId id : injected) add_part(outcome, require_effect(run_.faults.heal(id)));
  return outcome;
}

StepOutcome Executor::inject_now(const script::Inject& inject, std::vector<FaultId>& injected) {
  const FaultState fault = run_.faults.inject(inject, bindings_);
  injected.push_back(fault.id);
  if (!inject.name.empty()) named_faults_[inject.name] = fault.id;
  // The effect of most faults is known only when they heal.
  const bool is_known =
      fault.phase == FaultState::Phase::skipped || healed_by(inject.fault) != script::Heal::Kind::faults;
  return is_known ? require_effect(fault.evidence) : passed(evidence_summary(fault.evidence));
}

StepOutcome Executor::execute(const script::Heal& heal) {
  if (heal.kind != script::Heal::Kind::faults) return restore(heal.kind, heal.names);
  StepOutcome outcome;
  script::Names names = heal.names;
  if (names.empty()) {
    for (const auto& [name, id] : named_faults_) names.push_back(name);
  }
  for (const std::string& name : names) {
    const auto fault = named_faults_.extract(name);
    add_part(outcome, require_effect(fault ? run_.faults.heal(fault.mapped())
                                           : nemesis::Evidence{.note = "the fault was not active"}));
  }
  return outcome;
}

// A fault heals as a whole, so one that also holds other nodes stays active.
StepOutcome Executor::restore(script::Heal::Kind kind, const script::Names& names) {
  std::map<std::string, std::vector<FaultId>> holders;
  for (const std::string& name : names) holders[name] = faults_healed_by(kind, node(name));
  StepOutcome outcome;
  for (const std::string& name : names) {
    StepOutcome part{StepEnd::missed, fmt::format("{} was not {}", node(name), state_before(kind))};
    if (!holders[name].empty()) part = {};
    for (const FaultId id : holders[name]) {
      const FaultState fault = run_.faults.state(id);
      add_part(part,
               std::ranges::includes(nodes(names), fault.aim.nodes)
                   ? passed(evidence_summary(run_.faults.heal(id)))
                   : StepOutcome{StepEnd::missed, to_string(fault) + " heals only as a whole; name all of its nodes"});
    }
    add_part(outcome, part, node(name) + ": ");
  }
  return outcome;
}

std::vector<FaultId> Executor::faults_healed_by(script::Heal::Kind kind, const nemesis::Node& node) const {
  std::vector<FaultId> ids;
  for (const FaultState& fault : run_.faults.active()) {
    if (healed_by(fault.step.fault) == kind && fault.aim.nodes.contains(node)) ids.push_back(fault.id);
  }
  return ids;
}

Observation Executor::observe(const script::FaultInjected& awaited) const {
  const auto fault = named_faults_.find(awaited.name);
  return fault == named_faults_.end() ? Observation{.lacking = "the fault was not active"}
                                      : observe_start_of(fault->second);
}

Observation Executor::observe(const nemesis::Trigger& trigger) const {
  const script::Step step{script::Await{trigger}};
  const FaultId id = run_.faults.watch(trigger, bindings_for({&step, 1}));
  return run_.poll(Duration::max(), [&] { return observe_start_of(id); });
}

Observation Executor::observe_start_of(FaultId id) const {
  const FaultState fault = run_.faults.state(id);
  if (fault.phase == FaultState::Phase::scheduled) return {.holds = false, .seen = "its time or trigger has not come"};
  if (fault.phase != FaultState::Phase::skipped) return {.holds = true, .seen = fault.trigger};
  return {.lacking = fault.evidence.note.empty() ? fault.trigger : fault.evidence.note};
}

}  // namespace ordeal::harness
