#include "harness/study/explain/explain_run.h"

#include <fmt/format.h>

#include <algorithm>

#include "harness/batch/trial.h"
#include "harness/cluster/builds/version.h"
#include "harness/record/directory/recorded_run.h"
#include "harness/report/write_reports.h"
#include "harness/spec/schema/config_error.h"
#include "harness/spec/schema/input_file.h"
#include "harness/spec/script/scenario.h"
#include "harness/study/explain/ablation.h"
#include "harness/study/explain/causality_run.h"
#include "harness/study/shrink/candidate.h"
#include "harness/study/shrink/fault_script.h"

namespace ordeal::harness {
namespace {

using script::Script;

// Without one of its faults, a script misses states that later steps wait for. Those waits must neither take long nor
// blame the target. In an outage, the steps that require service still may.
Script tolerating_changes(Script script, bool is_outage, const Target& target) {
  const auto limit = 4 * script::election_timeout(script, target) + std::chrono::milliseconds(500);
  const bool moves_data = script::has_step<script::Bulk>(script);
  script.exploratory = true;
  script.strict = script.strict && is_outage;
  std::erase_if(script.steps, [](const auto& step) { return std::holds_alternative<script::Assert>(step.action); });
  for (script::Step& step : script.steps) {
    auto* await = std::get_if<script::Await>(&step.action);
    const auto* leader = script::awaited<script::Leader>(step);
    const bool awaits_state = script::awaited<script::Conditions>(step) || script::awaited<script::Progress>(step);
    const bool awaits_election = leader != nullptr && (!leader->except.empty() || leader->newly_elected);
    if (!awaits_election && (!awaits_state || moves_data || is_outage)) continue;
    await->within = std::min(await->within.value_or(limit), limit);
    await->may_not_happen = true;
  }
  return script;
}

// A change that speeds up the steps must not shorten the load, or the failure would seem to need what was changed.
script::Step wait_until(script::Duration time) {
  const auto end = std::chrono::ceil<std::chrono::milliseconds>(time + std::chrono::seconds(1));
  const auto condition = parse_condition(fmt::format("{} > {}", now_note, end.count()));
  return {script::Await{script::Conditions{{std::get<Condition>(condition)}}, 2 * end, /*may_not_happen=*/true}};
}

class Experimenter {
 public:
  Experimenter(const RecordedRun& run, const ExplainOptions& options) : run_(run), options_(options) {}

  Experiments run(const RunDirectory& folder) && {
    if (std::filesystem::exists(folder.shrunk_scenario()))
      try_steps(
          with_listing(run_.test, read_input_file(folder.shrunk_scenario(), "scenario"), "shrunk-scenario").script, {},
          "the shrunk scenario");
    if (!run_.test.policy.is_schedule) {
      try_steps(run_.test.script, run_.results->load_ended, "the recorded scenario");
    } else {
      const std::size_t faults = faults_before_failure(run_);
      const Script once = last_faults(run_, faults, FaultTargets::chosen_again);
      try_script({once, candidate_of_faults}, "the recorded faults");
      if (faults > 0) try_script({repeated(once), candidate_of_faults}, "the recorded faults in random order");
    }
    if (found_.baseline.failed > 0 && !asserts_invariant()) {
      const auto run = [&](const Script& script, int runs, int failures) {
        return measure({script, best_.make}, runs, failures);
      };
      const auto report = [&](const Experiment& one) { report_rate(one.without, "without " + one.description); };
      found_.all = ablate(best_.script, found_.baseline, target_,
                          {.run = run,
                           .time_is_up = [this] { return time_is_up(); },
                           .report = report,
                           .runs = options_.runs,
                           .is_outage = failure_.kind == FailureKind::outage});
    }
    found_.is_complete = !time_is_up();
    return std::move(found_);
  }

 private:
  struct Candidate {
    Script script{};
    MakeCandidate make = candidate_of_steps;
  };

  // With fewer faults, a correct system could break the invariant of a step too.
  bool asserts_invariant() const { return failure_.is_failed_step(); }
  bool time_is_up() const { return batch_.interrupted(); }

  void report_rate(const Rate& rate, const std::string& what) const {
    if (rate.runs == 0 && time_is_up())
      return options_.report(
          fmt::format("out of time before a run {} had a verdict; use `ordeal explain` with a larger --budget", what));
    options_.report(fmt::format("{:>2} of {:>2} runs failed {}", rate.failed, rate.runs, what));
  }

  void try_steps(Script script, script::Duration min_duration, const std::string& what) {
    if (!failure_.is_of(checker::CheckKind::growth))
      std::erase_if(script.steps,
                    [](const auto& step) { return std::holds_alternative<script::Resources>(step.action); });
    if (!asserts_invariant()) script = tolerating_changes(script, failure_.kind == FailureKind::outage, target_);
    if (script.has_load && failure_.kind != FailureKind::outage) script.steps.push_back(wait_until(min_duration));
    try_script({script}, what);
  }

  // Keeps the script that fails most often, and is content with half of the runs.
  void try_script(const Candidate& candidate, const std::string& what) {
    if (2 * found_.baseline.failed >= options_.runs || time_is_up()) return;
    const Rate rate = measure(candidate, options_.runs, options_.runs);
    report_rate(rate, "with " + what);
    if (found_.baseline.runs > 0 && rate.failed <= found_.baseline.failed) return;
    best_ = candidate;
    found_ = {.script = what, .baseline = rate};
  }

  Rate measure(const Candidate& candidate, int runs, int failures) {
    const std::optional<Test> test = candidate.make(run_.test, candidate.script);
    if (!test) return {};
    const Tally tally =
        trial(*test, run_.results,
              {.batch = batch_, .directory = options_.directory, .times = runs, .is_enough = [&](const Tally& so_far) {
                 return so_far.rate.failed >= failures;
               }});
    std::filesystem::remove_all(options_.directory);
    if (tally.among_conclusive().runs == 0 && tally.inconclusive > 0)
      options_.report("all runs were inconclusive: " + tally.last_reason);
    return tally.rate;
  }

  const RecordedRun& run_;
  const ExplainOptions& options_;
  const Target& target_ = run_.test.target.target;
  const RunFailure failure_ = first_failure(*run_.results);
  const BatchOptions batch_ = options_.batch.within(options_.budget);
  Candidate best_;
  Experiments found_;
};

}  // namespace

Experiments explain_run(const RunDirectory& folder, const ExplainOptions& options) {
  RecordedRun run = read_recorded_run(folder);
  require_failure(run, folder, "explain");
  if (!options.binary.empty()) run.test.build = run.build.program = options.binary;
  const bool is_missing = !std::filesystem::exists(run.build.program);
  if (!run.build.sha256.empty() &&
      (is_missing || build_of(run.test.target.target, run.build.program).sha256 != run.build.sha256)) {
    throw ConfigError(fmt::format(
        "{} is {}; pass that build with --binary, or run `ordeal replay` and explain a failed replay",
        run.build.program, is_missing ? "the build that failed, but it is missing" : "not the build that failed"));
  }
  if (!options.real_time && can_replay_exactly(folder)) {
    ExplainOptions few = options;
    few.runs = real_time_replays;
    const Causality causality = test_repeatability(folder, few);
    if (causality.identical_replays > 0 && causality.divergence.empty()) measure_causality(folder, options);
    return {};
  }
  Experiments experiments = Experimenter(run, options).run(folder);
  if (experiments.baseline.runs == 0 || (options.batch.interrupted() && exists(folder.experiments())))
    return experiments;
  write_file(folder.experiments(), to_json(experiments));
  refresh_suspects(folder);
  return experiments;
}

}  // namespace ordeal::harness
