#include "harness/study/shrink/fault_script.h"

#include <algorithm>
#include <chrono>
#include <span>

#include "harness/spec/generate/from_plan.h"
#include "harness/spec/plan/nemesis_section.h"

namespace ordeal::harness {
namespace {

using namespace std::chrono_literals;
using script::Duration;
using script::Inject;
using script::Script;
using std::chrono::milliseconds;

Duration time_to_failure(const RecordedRun& run) {
  return run.results->load_ended - run.results->load_began;
}

auto& fault_in(auto& step) {
  return std::get<Inject>(step.action);
}

nemesis::Schedule before_failure(const RecordedRun& run) {
  nemesis::Schedule faults = schedule_in(run.test.script);
  std::erase_if(faults, [&](const nemesis::ScheduledFault& fault) { return fault.at >= time_to_failure(run); });
  return faults;
}

}  // namespace

std::size_t faults_before_failure(const RecordedRun& run) {
  return before_failure(run).size();
}

Script last_faults(const RecordedRun& run, std::size_t count, FaultTargets targets) {
  const nemesis::Schedule all = before_failure(run);
  const auto last = std::span(all).last(count);
  const Duration skipped = count == 0 || count == all.size() ? 0s : std::max<Duration>(0s, last.front().at - 1s);
  Script script{.settings = run.test.settings(), .has_load = true};
  Duration& duration = script.settings.duration;
  duration = std::min<Duration>(duration, std::chrono::ceil<std::chrono::seconds>(time_to_failure(run) - skipped) + 5s);
  for (const nemesis::ScheduledFault& fault : last) {
    const Duration at = std::chrono::floor<milliseconds>(fault.at - skipped);  // rounded, because people read it
    const Duration lasting = std::max(1ms, std::chrono::ceil<milliseconds>(std::min(fault.lasting, duration - at)));
    const auto aim = targets == FaultTargets::recorded ? fault.aim : std::nullopt;
    script.steps.push_back(
        {Inject{.fault = fault.fault, .aim = aim, .at = at, .when = fault.when, .duration = lasting}});
  }
  return script;
}

Script repeated(Script faults) {
  std::vector<script::Step>& steps = faults.steps;
  const Duration span = *fault_in(steps.back()).at - *fault_in(steps.front()).at;
  const Duration mean_gap = steps.size() < 2 ? 1s : span / (std::ssize(steps) - 1);
  std::ptrdiff_t concurrent = 1;
  for (const script::Step& step : steps) {
    const auto is_active = [&](const script::Step& other) {
      const Duration age = *fault_in(step).at - *fault_in(other).at;
      return age >= 0s && age < *fault_in(other).duration;
    };
    concurrent = std::max(concurrent, std::ranges::count_if(steps, is_active));
  }
  for (script::Step& step : steps) fault_in(step).at.reset();
  Plan& plan = faults.settings;
  plan.duration = 20s;
  plan.nemesis.episodes.reset();
  plan.nemesis.interval = std::clamp(std::chrono::floor<milliseconds>(mean_gap), 500ms, 2000ms);
  plan.nemesis.at_once = std::min(static_cast<int>(concurrent), plan.nodes);
  return faults;
}

std::vector<Script> with_triggers(const Script& faults, const Target& target) {
  using nemesis::EventKind;
  std::vector<Script> scripts;
  for (const EventKind kind : {EventKind::acknowledged, EventKind::append, EventKind::fsync}) {
    Script triggered = faults;
    for (script::Step& step : triggered.steps) {
      if (!fault_in(step).when) fault_in(step).when = {.events = {{.kind = kind}}, .within = 1s};
    }
    if (triggered != faults && Capabilities(target).can(nemesis::Trigger{{{.kind = kind}}}))
      scripts.push_back(triggered);
  }
  return scripts;
}

Plan to_plan(const Script& faults) {
  Plan plan = faults.settings;
  plan.nemesis.faults.clear();
  for (const script::Step& step : faults.steps) {
    if (!std::holds_alternative<Inject>(step.action)) continue;  // the wait that replaces a removed fault
    const Inject& inject = fault_in(step);
    const nemesis::ScheduledFault fault{
        .lasting = *inject.duration, .fault = inject.fault, .when = inject.when, .aim = inject.aim};
    plan.nemesis.faults.emplace_back(entry_of(fault, node_names(plan.nodes))).at = inject.at;
  }
  return plan;
}

}  // namespace ordeal::harness
