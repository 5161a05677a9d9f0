#include "harness/study/shrink/shrink_run.h"

#include <fmt/format.h>

#include <algorithm>

#include "harness/cluster/builds/version.h"
#include "harness/record/directory/scratch_directory.h"
#include "harness/spec/schema/config_error.h"
#include "harness/spec/script/scenario.h"
#include "harness/spec/target/capabilities.h"
#include "harness/study/bisect/confidence.h"
#include "harness/study/shrink/candidate.h"
#include "harness/study/shrink/exact_shrink.h"
#include "harness/study/shrink/fault_script.h"
#include "harness/study/shrink/leads.h"
#include "harness/study/shrink/rate_search.h"
#include "harness/study/shrink/same_bug.h"
#include "harness/study/shrink/shrink_rules.h"
#include "harness/text/quantities.h"

namespace ordeal::harness {
namespace {

using script::Script;
using Clock = std::chrono::steady_clock;

constexpr int runs_to_reproduce = 12;
constexpr int runs_per_measurement = RateSearch::runs_per_measurement;

class Shrinker {
 public:
  Shrinker(const RunDirectory& directory, const RecordedRun& run, const Leads& leads, const ShrinkOptions& options)
      : directory_(directory), run_(run), leads_(leads), options_(options) {}

  ShrunkRun shrink() {
    const bool is_plan = run_.test.policy.is_schedule && !options_.is_regression;
    const Measured simulated = search_in_simulator();
    Measured best = measure_in_real_time(simulated);
    if (best.rate.failed == 0) best = search();
    if (best.rate.failed == 0 && simulated.rate.failed > 0 && options_.is_regression) {
      options_.report("warning: the result has failed only in the simulator, so run it with --deterministic");
      best = simulated;
      is_simulated_ = true;
    }
    if (best.rate.failed == 0) return give_up();
    if (time_is_up() && !options_.batch.interrupted())
      options_.report("out of time; a larger --budget may give a smaller result");
    if (best.has_idle_faults)
      options_.report("warning: some faults have no effect but were not removed, so a fixed build may be inconclusive");
    if (!is_plan) return {.scenario = result(best, steps_before_, to_yaml(best.script))};

    try_triggers(best);
    best.script.settings.seed.reset();  // it fails with other seeds, too
    ShrunkRun shrunk{.plan = result(best, faults_before_failure(run_), to_yaml(to_plan(best.script)))};
    if (best.script.steps.empty()) return shrunk;
    make_candidate_ = candidate_of_steps;
    const Script steps = as_shrunk_scenario(steps_of(best.script), *run_.results);
    if (const Measured all = reproduce(steps, "the plan as a scenario"); all.rate.failed > 1)
      shrunk.scenario = result(all, steps.steps.size(), to_yaml(steps));
    return shrunk;
  }

 private:
  // Simulated waits cost nothing, but each system call costs more. So this gives up if the simulator is the slower one.
  Measured search_in_simulator() {
    if (is_simulated_ || !options_.may_simulate || !run_.test.settings().hosts.empty()) return {};
    const std::chrono::nanoseconds attempt = run_.results->ended + std::chrono::seconds(10);
    end_of_simulation_ = Clock::now() + std::min(attempt, options_.budget / 4);
    is_simulated_ = true;
    options_.report("trying the simulator first");
    const Measured best = search();
    is_simulated_ = false;
    end_of_simulation_ = Clock::time_point::max();
    all_runs_ = {};
    if (best.rate.failed == 0 && !interrupted())
      options_.report("the simulator did not show the failure quickly; continuing in real time");
    return best;
  }

  Measured measure_in_real_time(const Measured& simulated) {
    if (simulated.rate.failed == 0) return {};
    options_.report("measuring the result in real time");
    const Measured real = run(simulated.script, runs_per_measurement, [](const Rate& rate) {
      return rate.failed == 0 && 2 * rate.runs > runs_per_measurement;
    });
    if (real.rate.failed == 0 && !interrupted()) options_.report("it did not fail; starting again in real time");
    return real;
  }

  Measured search() {
    make_candidate_ = run_.test.policy.is_schedule ? candidate_of_faults : candidate_of_steps;
    Measured first = run_.test.policy.is_schedule ? reproduce_plan() : reproduce_steps(run_.test.script);
    if (first.rate.failed > 0 && run_.test.policy.is_schedule && options_.is_regression)
      first = reproduce_steps(steps_of(first.script));
    if (first.rate.failed == 0 || (tries_simulator() && is_slower_than_real_time_)) return {};
    if (tries_simulator()) end_of_simulation_ = start_ + options_.budget / 6 * 5;
    const auto reduce = [&](Script script, const StillFails& fails) {
      const StillFails test = [&](const Script& candidate, const std::string& change) {
        const auto completed = options_.is_regression ? with_first_write(first.script, candidate) : candidate;
        return completed ? fails(*completed, change) : false;
      };
      if (script == first.script) script = follow_leads(script, leads_, test);  // the others have other lines
      minimize(make_candidate_ == candidate_of_steps ? make_cheaper(script, test) : script, test);
    };
    const auto is_allowed = [&](const Script& one) { return keeps_preconditions(first.script, one) && is_valid(one); };
    return RateSearch{.run = std::bind_front(&Shrinker::run, this),
                      .reduce = reduce,
                      .is_allowed = is_allowed,
                      .accept = std::bind_front(&Shrinker::accept, this),
                      .time_is_up = [&] { return time_is_up(); },
                      .report = options_.report}
        .smallest(first);
  }

  Script steps_of(const Script& faults) const { return with_schedule(run_.test, to_plan(faults)).script; }

  ShrunkRun give_up() const {
    if (interrupted()) {
      options_.report(options_.batch.interrupted()
                          ? "interrupted before the failure was reproduced"
                          : "out of time before the failure was reproduced; try a larger --budget");
    } else if (all_runs_.runs > 0 && !has_failed_control_) {
      const std::string why = fmt::format("the failure recurred in {} of {} with new seeds, too rarely to be shrunk",
                                          all_runs_.failed, counted(static_cast<std::uint64_t>(all_runs_.runs), "run"));
      options_.report(why);
      return {.too_rare = why};
    }
    return {};
  }

  // A regression test starts without idle faults, in case there is time for only one run.
  Measured reproduce_steps(const Script& steps) {
    make_candidate_ = candidate_of_steps;
    Script all = as_shrunk_scenario(numbered(steps), *run_.results);
    steps_before_ = all.steps.size();
    all = up_to_line(all, static_cast<std::uint64_t>(leads_.failed_line - 1));
    if (options_.is_regression) all.settings.name = regression_name;
    // A verifier may fail for a reason of its own, such as too little work, and then also fails after the fix.
    needs_faults_ = options_.is_regression && !sends_requests(run_.test.target.target) && !fails_without_faults(all);
    const auto attempt = [&](const Script& script, std::size_t times) {
      if (!keeps_preconditions(all, script)) return Measured{};
      return reproduce(script, "a scenario of " + counted(script.steps.size(), "step"), static_cast<int>(times));
    };
    const FaultEffects effects = fault_effects_in(directory_, run_.test.settings());
    const Script effective = options_.is_regression && !effects.suffice ? with_only_faults(all, effects.kinds) : all;
    Measured found;
    // The largest cuts come first. They must fail twice in a few runs, since the rate of all steps is not known yet.
    follow_leads(effective, leads_, [&](const Script& steps, const std::string& what) -> std::optional<bool> {
      if (found.rate.failed > 0 || needs_faults_ || time_is_up()) return std::nullopt;
      const std::optional<Script> part = options_.is_regression ? with_first_write(all, steps) : steps;
      if (!part || 2 * part->steps.size() > all.steps.size() || !keeps_preconditions(all, *part)) return false;
      const Measured few = run(*part, 4, [](const Rate& rate) { return rate.failed > 1 || rate == Rate{0, 2}; });
      if (report(few.rate.failed > 1, what) && !few.has_idle_faults && passes_control(*part)) found = few;
      return false;
    });
    if (found.rate.failed == 0) found = attempt(effective, runs_to_reproduce / (effective == all ? 1 : 3));
    if (found.rate.failed == 0 && effective != all) found = attempt(all, runs_to_reproduce);
    // A rare failure needs many runs, which are cheaper with only the steps around it.
    follow_leads(all, leads_, [&](const Script& part, const std::string&) -> std::optional<bool> {
      if (found.rate.failed > 0 || needs_faults_ || time_is_up()) return std::nullopt;
      found = attempt(part, runs_to_reproduce * (all.steps.size() + 10) / (part.steps.size() + 10));
      return false;
    });
    return found;
  }

  // Tries the last three faults, then three times as many, and finally all. Faults that do not fail twice in a row are
  // tried with repetition.
  Measured reproduce_plan() {
    const std::size_t all = faults_before_failure(run_);
    for (std::size_t count = std::min<std::size_t>(3, all);; count = std::min(3 * count, all)) {
      const Script once = last_faults(run_, count, FaultTargets::chosen_again);
      const std::string what = count == all ? counted(all, "recorded fault")
                                            : fmt::format("the last {} of {}", count, counted(all, "fault"));
      Measured found = reproduce(once, what, 2);
      if (found.rate.failed > 1 || (found.rate.failed > 0 && time_is_up())) return found;
      found = all > 0 ? reproduce(repeated(once), what + ", injected repeatedly", 4) : Measured{};
      script::Duration& duration = found.script.settings.duration;
      duration = std::min<script::Duration>(duration, 3 * slowest_failure_);
      if (found.rate.failed > 1) return found;
      if (count == all || interrupted()) break;
    }
    return reproduce(last_faults(run_, all, FaultTargets::recorded), counted(all, "fault") + " on the recorded nodes");
  }

  // The rate is empty unless the script has failed and is acceptable.
  Measured reproduce(const Script& script, const std::string& what, int times = runs_to_reproduce) {
    const Measured found = run(script, times, [](const Rate& rate) { return rate.failed > 1; });
    return is_valid(script) && report(found.rate.failed > 0, what) && passes_control(script) ? found : Measured{};
  }

  void try_triggers(Measured& best) {
    for (const Script& triggered : with_triggers(best.script, run_.test.target.target)) {
      const int wanted = best.rate.failed + 2;  // one more failure in ten runs may be chance
      if (time_is_up() || wanted >= runs_per_measurement || !is_valid(triggered)) continue;
      const Measured found = run(triggered, runs_per_measurement, [&](const Rate& rate) {
        return rate.runs - rate.failed > runs_per_measurement - wanted;
      });
      options_.report("failure rate with event-triggered faults: " + to_string(found.rate));
      if (found.rate.failed >= wanted && passes_control(triggered)) best = found;
    }
  }

  std::optional<Test> test_of(const Script& candidate) const {
    std::optional<Test> test = make_candidate_(run_.test, candidate);
    if (test) test->clock.is_simulated = is_simulated_;
    return test;
  }

  Measured run(const Script& candidate, int times, const std::function<bool(const Rate&)>& is_enough) {
    const std::optional<Test> test = test_of(candidate);
    if (!test || interrupted()) return {candidate};
    slowest_failure_ = std::chrono::seconds(2);
    int idle = 0;
    const auto record = [&](const RunSpec& spec, const RunOutcome& outcome) {
      has_run_ |= !tries_simulator();
      if (outcome.results) is_slower_than_real_time_ = outcome.cpu > outcome.results->ended + std::chrono::seconds(2);
      if (outcome.status != RunStatus::failed) return;
      if (options_.is_regression && !fault_effects_in(RunDirectory(spec.directory), test->settings()).suffice) ++idle;
      const auto load = outcome.results->load_ended - outcome.results->load_began;
      slowest_failure_ = std::max(slowest_failure_, std::chrono::ceil<std::chrono::seconds>(load));
    };
    const ScratchDirectory scratch(options_.directory);
    const Tally tally =
        trial_of_candidate(*test, directory_, *run_.results,
                           {.batch = batch_,
                            .directory = scratch.path(),
                            .times = times,
                            .vary = [&](const Test& one, std::uint64_t) { return vary_seed(one, ++seeds_used_); },
                            .is_enough = [&](const Tally& so_far) { return is_enough(rate_of(so_far)); },
                            .finished = record});
    if (tally.among_conclusive().runs == 0 && tally.inconclusive > 0)
      options_.report("all runs were inconclusive: " + tally.last_reason);
    const Rate rate = rate_of(tally);
    all_runs_.failed += rate.failed;
    all_runs_.runs += rate.runs;
    return {candidate, rate, 2 * idle > rate.failed};
  }

  // A candidate that mostly fails in another way is no use. Nor is a regression test that misses its states.
  Rate rate_of(const Tally& tally) const {
    Rate rate = tally.among_conclusive();
    if (options_.is_regression && !interrupted()) rate.runs += tally.inconclusive;
    return rate;
  }

  bool tries_simulator() const { return is_simulated_ != run_.test.clock.is_simulated; }
  bool is_valid(const Script& candidate) const { return make_candidate_(run_.test, candidate).has_value(); }

  // The first run may end late, so that even the smallest budget gives a result.
  bool interrupted() const {
    const Clock::time_point now = Clock::now();
    return options_.batch.interrupted() || now > end_of_simulation_ || (has_run_ && now - start_ > options_.budget);
  }
  // The rest of the budget is for measuring the result.
  bool time_is_up() const { return Clock::now() - start_ > options_.budget / 4 * 3 || interrupted(); }

  bool report(bool failed, const std::string& what) const {
    if (failed || !interrupted()) options_.report(fmt::format("{:<7}with {}", failed ? "fails" : "passes", what));
    return failed;
  }

  bool accept(const Script& candidate, bool failed, const std::string& what) {
    if (!report(failed, what)) return false;
    if (needs_faults_ && fails_without_faults(candidate)) {
      options_.report("rejected: it also fails without its faults");
      return false;
    }
    return !interrupted() && passes_control(candidate);
  }

  bool fails_without_faults(const Script& candidate) {
    const std::optional<Test> test = test_of(with_only_faults(candidate, {}));
    const ScratchDirectory scratch(options_.directory.string() + "-control");
    return test && trial(*test, std::nullopt, {.batch = batch_, .directory = scratch.path()}).rate.failed > 0;
  }

  bool passes_control(const Script& candidate) {
    const bool passes = passes_on_control(test_of(candidate).value(), options_);
    has_failed_control_ |= !passes;
    return passes;
  }

  Shrunk result(const Measured& best, std::size_t size_before, const std::string& yaml) const {
    std::string comment = fmt::format("# Fails {}: {}\n", to_string(best.rate), run_.results->fingerprint);
    const int passes = options_.is_regression ? replays_needed(best.rate, /*risk=*/0.01, /*most=*/1000) : 0;
    if (options_.is_regression) {
      comment +=
          fmt::format("# Measured in {} time. Without a fix, {} seeds in a row pass with a chance of at most 1%.\n",
                      is_simulated_ ? "simulated" : "real", passes);
    }
    return {best.script.steps.size(), size_before, best.rate, comment + yaml, passes, is_simulated_};
  }

  const RunDirectory& directory_;
  const RecordedRun& run_;
  const Leads& leads_;
  const ShrinkOptions& options_;
  const Clock::time_point start_ = Clock::now();
  Clock::time_point end_of_simulation_ = Clock::time_point::max();  // of a failure from real time
  const BatchOptions batch_{
      options_.batch.jobs, options_.batch.program, [this] { return interrupted(); }, {}, options_.batch.observe};
  MakeCandidate make_candidate_ = candidate_of_steps;
  bool is_simulated_ = run_.test.clock.is_simulated;
  bool has_run_ = false, is_slower_than_real_time_ = false, has_failed_control_ = false, needs_faults_ = false;
  std::size_t steps_before_ = 0;
  Rate all_runs_;
  std::uint64_t seeds_used_ = 0;             // no seed is used twice, or the search would adapt the script to it
  std::chrono::seconds slowest_failure_{0};  // of the last batch, from the start of the load
};

}  // namespace

std::string why_not_shrunk(const RecordedRun& run, bool has_control) {
  if (has_control || !needs_control(*run.results)) return "";
  return fmt::format(
      "cannot shrink the failure {}: with fewer steps, for example without a heal, a correct system could fail in the "
      "same way; use --control to compare each candidate with a correct build",
      run.results->fingerprint);
}

bool passes_on_control(Test test, const ShrinkOptions& options) {
  if (options.control.empty()) return true;
  test.build = options.control;
  const ScratchDirectory scratch(options.directory.string() + "-control");
  const Tally tally = trial(test, std::nullopt, {.batch = options.batch, .directory = scratch.path()});
  if (tally.passed() > 0) return true;
  options.report("the control build did not pass: " +
                 (tally.fingerprints.empty() ? tally.last_reason : tally.fingerprints.begin()->first));
  return false;
}

ShrunkRun shrink_run(const RunDirectory& directory, const RecordedRun& run, const ShrinkOptions& options) {
  require_failure(run, directory, "shrink");
  if (const std::string why = why_not_shrunk(run, !options.control.empty()); !why.empty()) throw ConfigError(why);
  if (!run.build.sha256.empty() && exists(run.test.build) &&
      build_of(run.test.target.target, run.test.build).sha256 != run.build.sha256) {
    options.report(fmt::format("warning: {} is not the build that failed, so the failure may not recur",
                               as_typed(run.test.build)));
  }
  const Leads leads = leads_in(directory, run);
  if (run.test.clock.is_simulated && !options.is_regression)
    return {.scenario = shrink_exactly(directory, run, leads, options)};
  return Shrinker(directory, run, leads, options).shrink();
}

}  // namespace ordeal::harness
