#include "harness/study/shrink/shrink_run.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>
#include <vector>

#include "harness/batch/trial.h"
#include "harness/record/directory/scratch_directory.h"
#include "harness/record/events/fault_spans.h"
#include "harness/record/history/history_source.h"
#include "harness/spec/schema/config_error.h"
#include "harness/spec/script/scenario.h"
#include "harness/spec/target/capabilities.h"
#include "harness/study/bisect/confidence.h"
#include "harness/study/shrink/candidate.h"
#include "harness/study/shrink/exact_shrink.h"
#include "harness/study/shrink/fault_script.h"
#include "harness/study/shrink/minimize.h"
#include "harness/study/shrink/shrink_rules.h"
#include "harness/text/quantities.h"

namespace ordeal::harness {
namespace {

using script::Script;
using Clock = std::chrono::steady_clock;

constexpr int max_runs_per_test = 12;  // if the test is still undecided then, the majority decides
constexpr int runs_per_measurement = 10;
constexpr int failures_in_a_row = 5;  // for a candidate of a regression test

std::set<std::string> effective_fault_kinds(const RunDirectory& run) {
  FaultSpans faults;
  for_each_event(run.history(), [&](const checker::Event& event) { faults.observe(event); });
  std::set<std::string> kinds;
  for (const FaultSpan& fault : faults.spans()) {
    if (fault.effect) kinds.insert(fault.kind);
  }
  return kinds;
}

class Shrinker {
 public:
  Shrinker(const RecordedRun& run, const ShrinkOptions& options) : run_(run), options_(options) {}

  ShrunkRun shrink_steps(const Script& steps) {
    make_candidate_ = candidate_of_steps;
    batch_ = batch_.within(options_.budget + options_.overtime);
    Script all = as_shrunk_scenario(steps, *run_.results);
    if (options_.is_regression) all.settings.name = regression_name;
    const std::string what = "a scenario of " + counted(all.steps.size(), "step");
    // A regression test that fails rarely only needs more runs.
    if (!(options_.is_regression ? fails_once(all, what) : fails(all, what))) return give_up();
    // A verifier may fail for a reason of its own, such as too little work, and then also fails after the fix.
    needs_faults_ = options_.is_regression && !sends_requests(run_.test.target.target) && !fails_without_faults(all);
    const Measured best = search(without_idle_faults({all, last_rate_, last_effects_}));
    return best.rate.failed == 0 ? give_up()
                                 : ShrunkRun{.scenario = result(best, all.steps.size(), to_yaml(best.script))};
  }

  ShrunkRun shrink_schedule() {
    make_candidate_ = candidate_of_faults;
    const std::optional<Script> first = reproduce_plan();
    if (first && options_.is_regression) return shrink_steps(steps_of(*first));
    Measured best = first ? search({*first, last_rate_}) : Measured{};
    if (best.rate.failed == 0) return give_up();
    try_triggers(best);
    best.script.settings.seed.reset();  // it fails with other seeds, too
    ShrunkRun shrunk{.plan = result(best, faults_before_failure(run_), to_yaml(to_plan(best.script)))};
    if (best.script.steps.empty()) return shrunk;

    make_candidate_ = candidate_of_steps;
    const Script steps = as_shrunk_scenario(steps_of(best.script), *run_.results);
    if (fails(steps, "the plan as a scenario"))
      shrunk.scenario = result({steps, last_rate_}, steps.steps.size(), to_yaml(steps));
    return shrunk;
  }

 private:
  struct Measured {
    Script script;
    Rate rate;
    std::multiset<std::string> effects{};  // each kind of fault once per failed run in which it took effect
  };

  Script steps_of(const Script& faults) const { return with_schedule(run_.test, to_plan(faults)).script; }

  ShrunkRun give_up() const {
    if (interrupted()) {
      options_.report("interrupted or out of time before the failure was reproduced");
    } else if (all_runs_.runs > 0 && !has_failed_control_) {
      const std::string why = fmt::format("the failure recurred in {} of {} with new seeds, too rarely to be shrunk",
                                          all_runs_.failed, counted(static_cast<std::uint64_t>(all_runs_.runs), "run"));
      options_.report(why);
      return {.too_rare = why};
    }
    return {};
  }

  // Tries the last three faults, then three times as many, and finally all. Faults that do not fail twice in a row are
  // tried with repetition.
  std::optional<Script> reproduce_plan() {
    const std::size_t all = faults_before_failure(run_);
    for (std::size_t count = std::min<std::size_t>(3, all);; count = std::min(3 * count, all)) {
      const Script once = last_faults(run_, count, FaultTargets::chosen_again);
      const std::string what = count == all ? counted(all, "recorded fault")
                                            : fmt::format("the last {} of {}", count, counted(all, "fault"));
      if (accept(once, measure(once, 2, 2).failed >= 2, what)) return once;
      if (all > 0 && fails(repeated(once), what + ", injected repeatedly")) {
        Script script = repeated(once);
        script.settings.duration = std::min<script::Duration>(script.settings.duration, 3 * slowest_failure_);
        return script;
      }
      if (count == all || interrupted()) break;
    }
    const Script exact = last_faults(run_, all, FaultTargets::recorded);
    return fails(exact, counted(all, "fault") + " on the recorded nodes") ? std::optional(exact) : std::nullopt;
  }

  // A failure counts even if some faults had no effect, but a pass does not. Such faults would make a regression test
  // inconclusive once the bug is fixed, so they are removed whatever the budget.
  Measured without_idle_faults(const Measured& failing) {
    if (!options_.is_regression) return failing;
    std::set<std::string> effective;
    for (const std::string& kind : failing.effects) {
      if (std::cmp_greater_equal(2 * failing.effects.count(kind), failing.rate.failed)) effective.insert(kind);
    }
    const Script candidate = with_only_faults(failing.script, effective);
    if (candidate == failing.script || interrupted()) return failing;
    if (keeps_preconditions(failing.script, candidate) && fails_once(candidate, "only the faults that took effect"))
      return {candidate, last_rate_, last_effects_};
    options_.report(
        "warning: some faults have no effect but could not be removed, so a fixed build may be inconclusive");
    return failing;
  }

  // Among many candidates, some fail twice in a row by chance. So the last five that were accepted are measured, the
  // smallest first, until one fails in half of its runs, or for a regression test in nine of ten.
  Measured search(const Measured& first) {
    std::vector<Measured> accepted{first};
    minimize(first.script, [&](const Script& candidate, const std::string& change) -> std::optional<bool> {
      if (time_is_up()) return std::nullopt;
      if (!keeps_preconditions(first.script, candidate)) return false;
      if (!(options_.is_regression ? always_fails(candidate, change) : fails(candidate, change))) return false;
      accepted.push_back({candidate, last_rate_, last_effects_});
      return true;
    });
    if (time_is_up() && !interrupted()) options_.report("out of time; a larger --budget may give a smaller result");
    if (options_.is_regression && accepted.size() > 5) accepted.erase(accepted.begin() + 1, accepted.end() - 4);
    Measured best{};
    for (int left = 5; left > 0 && !accepted.empty(); --left, accepted.pop_back()) {
      accepted.back() = without_idle_faults(accepted.back());
      if (!interrupted())
        options_.report(fmt::format("measuring how often {} fails; this can exceed --budget",
                                    best.rate.runs == 0 ? "the result" : "an earlier, larger candidate"));
      const Rate rate =
          measure(accepted.back().script, options_.is_regression ? 0 : runs_per_measurement / 2, runs_per_measurement);
      if (interrupted() && rate.failed == 0) return best.rate.failed > 0 ? best : accepted.back();
      options_.report("failure rate: " + to_string(rate));
      if (best.rate.runs == 0 || rate.failed * best.rate.runs > best.rate.failed * rate.runs)
        best = {accepted.back().script, rate};
      if (10 * rate.failed >= (options_.is_regression ? 9 : 5) * rate.runs) break;
    }
    return best;
  }

  void try_triggers(Measured& best) {
    for (const Script& triggered : with_triggers(best.script, run_.test.target.target)) {
      const int wanted = best.rate.failed + 2;  // one more failure in ten runs may be chance
      if (time_is_up() || wanted >= runs_per_measurement || !is_valid(triggered)) continue;
      const Rate rate = measure(triggered, wanted, runs_per_measurement);
      options_.report("failure rate with event-triggered faults: " + to_string(rate));
      if (rate.failed >= wanted && passes_control(triggered)) best = {triggered, rate};
    }
  }

  bool fails(const Script& candidate, const std::string& what) {
    if (!is_valid(candidate)) return false;
    const Rate rate =
        run(candidate, max_runs_per_test, [](const Rate& so_far) { return is_failing(so_far).has_value(); });
    return accept(candidate, is_failing(rate).value_or(2 * rate.failed > rate.runs), what);
  }

  bool fails_once(const Script& candidate, const std::string& what) {
    const Rate rate = run(candidate, max_runs_per_test, [](const Rate& so_far) { return so_far.failed > 0; });
    return accept(candidate, rate.failed > 0, what);
  }

  bool always_fails(const Script& candidate, const std::string& what) {
    return is_valid(candidate) &&
           accept(candidate, measure(candidate, failures_in_a_row, failures_in_a_row).failed >= failures_in_a_row,
                  what);
  }

  // Ends early when `wanted` failures in `runs` conclusive runs have become impossible.
  Rate measure(const Script& candidate, int wanted, int runs) {
    return run(candidate, runs_per_measurement,
               [&](const Rate& rate) { return rate.runs >= runs || rate.runs - rate.failed > runs - wanted; });
  }

  Rate run(const Script& candidate, int times, const std::function<bool(const Rate&)>& is_enough) {
    const std::optional<Test> test = make_candidate_(run_.test, candidate);
    if (!test) return {};
    slowest_failure_ = std::chrono::seconds(2);
    last_effects_.clear();
    const auto record_failure = [&](const RunSpec& spec, const RunOutcome& outcome) {
      if (outcome.status != RunStatus::failed) return;
      if (options_.is_regression) last_effects_.merge(effective_fault_kinds(RunDirectory(spec.directory)));
      const auto load = outcome.results->load_ended - outcome.results->load_began;
      slowest_failure_ = std::max(slowest_failure_, std::chrono::ceil<std::chrono::seconds>(load));
    };
    const ScratchDirectory scratch(options_.directory);
    const Tally tally = trial(*test, run_.results,
                              {.batch = batch_,
                               .directory = scratch.path(),
                               .times = times,
                               .vary = [&](const Test& one, std::uint64_t) { return vary_seed(one, ++seeds_used_); },
                               .is_enough = [&](const Tally& so_far) { return is_enough(rate_of(so_far)); },
                               .finished = record_failure});
    last_rate_ = rate_of(tally);
    if (last_rate_.runs == 0 && tally.inconclusive > 0)
      options_.report("all runs were inconclusive: " + tally.last_reason);
    all_runs_.failed += last_rate_.failed;
    all_runs_.runs += last_rate_.runs;
    return last_rate_;
  }

  // A candidate that mostly fails in another way is no use. Nor is a regression test that misses its states.
  Rate rate_of(const Tally& tally) const {
    Rate rate = tally.among_conclusive();
    if (options_.is_regression && !interrupted()) rate.runs += tally.inconclusive;
    return rate;
  }

  bool is_valid(const Script& candidate) const { return make_candidate_(run_.test, candidate).has_value(); }

  bool interrupted() const { return batch_.interrupted(); }
  bool time_is_up() const { return Clock::now() - start_ > options_.budget || interrupted(); }

  bool accept(const Script& candidate, bool failed, const std::string& what) {
    if (!interrupted()) options_.report(fmt::format("{:<7}with {}", failed ? "fails" : "passes", what));
    if (failed && needs_faults_ && fails_without_faults(candidate)) {
      options_.report("rejected: it also fails without its faults");
      return false;
    }
    return failed && passes_control(candidate);
  }

  bool fails_without_faults(const Script& candidate) {
    const std::optional<Test> test = make_candidate_(run_.test, with_only_faults(candidate, {}));
    const ScratchDirectory scratch(options_.directory.string() + "-control");
    return test && trial(*test, std::nullopt, {.batch = batch_, .directory = scratch.path()}).rate.failed > 0;
  }

  bool passes_control(const Script& candidate) {
    const bool passes = passes_on_control(make_candidate_(run_.test, candidate).value(), options_);
    has_failed_control_ |= !passes;
    return passes;
  }

  Shrunk result(const Measured& best, std::size_t size_before, const std::string& yaml) const {
    std::string comment = fmt::format("# Fails {}: {}\n", to_string(best.rate), run_.results->fingerprint);
    const int passes = options_.is_regression ? replays_needed(best.rate, /*risk=*/0.01, /*most=*/1000) : 0;
    if (options_.is_regression) {
      comment +=
          fmt::format("# Measured in {} time. Without a fix, {} seeds in a row pass with a chance of at most 1%.\n",
                      run_.test.clock.is_simulated ? "simulated" : "real", passes);
    }
    return {best.script.steps.size(), size_before, best.rate, comment + yaml, passes};
  }

  const RecordedRun& run_;
  const ShrinkOptions& options_;
  BatchOptions batch_ = options_.batch;
  const Clock::time_point start_ = Clock::now();
  MakeCandidate make_candidate_ = candidate_of_steps;
  bool has_failed_control_ = false, needs_faults_ = false;
  Rate all_runs_;
  std::uint64_t seeds_used_ = 0;             // no seed is used twice, or the search would adapt the script to it
  Rate last_rate_;                           // of the last batch
  std::multiset<std::string> last_effects_;  // of the last batch; see Measured
  std::chrono::seconds slowest_failure_{0};  // of the last batch, from the start of the load
};

}  // namespace

std::string why_not_shrunk(const RecordedRun& run, bool has_control) {
  if (!run.has_failed()) {
    return "nothing to shrink: this run did not fail or has no verdict yet; `ordeal check RUN` computes the verdict";
  }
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

ShrunkRun shrink_run(const RecordedRun& run, const ShrinkOptions& options) {
  if (const std::string why = why_not_shrunk(run, !options.control.empty()); !why.empty()) throw ConfigError(why);
  if (run.test.clock.is_simulated && !options.is_regression) return {.scenario = shrink_exactly(run, options)};
  Shrinker shrinker(run, options);
  return run.test.policy.is_schedule ? shrinker.shrink_schedule() : shrinker.shrink_steps(run.test.script);
}

}  // namespace ordeal::harness
