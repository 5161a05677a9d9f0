#include "harness/study/shrink/leads.h"

#include <algorithm>
#include <map>
#include <vector>

#include "harness/record/directory/test_files.h"
#include "harness/record/events/run_events.h"
#include "harness/record/history/history_source.h"
#include "harness/study/shrink/fault_steps.h"
#include "harness/verdict/diagnosis/find_suspects.h"
#include "harness/verdict/exercise_check.h"
#include "harness/verdict/failure_evidence.h"

namespace ordeal::harness {

Leads leads_in(const RunDirectory& directory, const RecordedRun& run) {
  Leads leads;
  if (!exists(directory.history())) return leads;
  const RunFailure& failure = first_failure(*run.results);
  const bool is_found_by_step = failure.kind == FailureKind::outage || failure.is_failed_step();
  HistoryDigest digest;
  // The history cites the lines of the stored script, of which that of `run` is a prefix.
  const std::vector<script::Step> steps = read_test(directory).script.steps;
  std::map<std::chrono::nanoseconds, int> step_ends;
  auto next = steps.begin();  // repeated steps share a line
  for_each_event(directory.history(), [&](const checker::Event& event) {
    digest.observe(event);
    const auto step = step_of(event);
    const auto ended =
        step && step->line > 0 ? std::ranges::find(next, steps.end(), step->line, &script::Step::line) : steps.end();
    if (ended == steps.end()) return;
    next = ended + 1;
    leads.last_ended = static_cast<int>(next - steps.begin());
    step_ends.try_emplace(event.time, leads.last_ended);
    if (is_found_by_step && step->verdict >= checker::Verdict::unavailable)
      leads.failed_line = std::min(leads.failed_line, leads.last_ended);
  });
  const auto line_at = [&](std::chrono::nanoseconds time) {
    const auto running = step_ends.lower_bound(time);
    return running == step_ends.end() ? Leads::no_line : running->second;
  };
  const auto crashes = std::ranges::count(run.results->failures, FailureKind::crash, &RunFailure::kind);
  if (const auto exits = unexpected_exits(*run.results);
      failure.kind == FailureKind::crash && crashes == 1 && !exits.empty()) {
    leads.failed_line = line_at(exits.front().time);
    const auto time = std::chrono::floor<std::chrono::seconds>((exits.front().time - run.results->load_began) * 5 / 4);
    if (!step_ends.empty()) leads.delay = std::min<script::Duration>(time, run.test.target.target.elects_within);
  }
  if (const std::vector<FailureMoment> moments = locate_failure(*run.results, digest, directory).moments;
      !moments.empty()) {
    leads.first_line = line_at(moments.front().time);
    leads.last_line = line_at(moments.back().time);
  }
  const Experiments experiments = experiments_in(directory);
  const bool needs_none = experiments.needs_no_fault() || needs_no_fault(causality_in(directory).curve);
  for (const script::Step& step : steps) {
    const std::string kind = fault_kind_of(step);
    if (!kind.empty() && (needs_none || experiments.rules_out(Factor::fault_kind, kind)))
      leads.unneeded_faults.insert(kind);
  }
  return leads;
}

FaultEffects fault_effects_in(const RunDirectory& directory, const Plan& settings) {
  if (!exists(directory.history())) return {};
  FaultSpans faults;
  RunStages stages;
  ExerciseCheck exercise(settings, stages);
  for_each_event(directory.history(), [&](const checker::Event& event) {
    faults.observe(event);
    exercise.observe(event);
    stages.observe(event);
  });
  FaultEffects effects{.suffice = !exercise.lacks_faults(faults.spans())};
  for (const FaultSpan& fault : faults.spans()) {
    if (fault.effect) effects.kinds.insert(fault.kind);
  }
  return effects;
}

}  // namespace ordeal::harness
