#include "harness/shrink/shrink_run.h"

#include <fmt/format.h>

#include <algorithm>
#include <vector>

#include "harness/campaign/replay.h"
#include "harness/config/config_error.h"
#include "harness/report/text/quantities.h"
#include "harness/shrink/fewer_steps.h"
#include "harness/shrink/last_faults.h"
#include "harness/shrink/plan_as_steps.h"
#include "harness/shrink/smaller_plan.h"

namespace ordeal::harness {
namespace {

using Clock = std::chrono::steady_clock;

constexpr int most_runs_a_question = 12;  // if it is still undecided then, the majority decides
constexpr int runs_at_the_end = 10;       // to measure the final rate

class Shrink {
 public:
  Shrink(const RecordedRun& run, const ShrinkOptions& options) : run_(run), options_(options) {}
  ~Shrink() {
    std::error_code ignored;  // leftover files do no harm
    std::filesystem::remove_all(options_.folder, ignored);
  }
  Shrink(const Shrink&) = delete;
  Shrink& operator=(const Shrink&) = delete;

  ShrunkRun of_plan() {
    const std::size_t faults_before = faults_until_failure(run_);
    const std::optional<Plan> first = failing_plan(faults_before);
    if (!first) return give_up();
    std::vector<Plan> smaller_ones{*first};
    shrunk(*first, [&](const Plan& smaller, const std::string& what) { return try_one(smaller, what, smaller_ones); });
    Measured<Plan> best = smallest_that_fails_often(smaller_ones);
    if (best.rate.failed == 0) return give_up();
    tie_to_events(best);
    const std::optional<WrittenSteps> steps = plan_as_steps(best.what, target_);
    best.what.seed.reset();  // it fails with other seeds, too
    return {.plan = result_of(best, best.what.nemesis.faults.size(), faults_before),
            .scenario = steps ? fewest_of(*steps) : std::nullopt};
  }

  ShrunkRun of_scenario() {
    std::optional<Shrunk> fewest = fewest_of(written_steps(*run_.scenario).value());
    return fewest ? ShrunkRun{.scenario = std::move(fewest)} : give_up();
  }

 private:
  template <typename Playable>  // a Plan, or WrittenSteps
  struct Measured {
    Playable what;
    Rate rate;
  };

  ShrunkRun give_up() const {
    if (options_.interrupted()) {
      options_.say("stopped before the failure was reproduced");
    } else if (has_counted_) {
      options_.say("the failure reproduces too rarely to be shrunk; measure its rate with `ordeal replay`");
    }
    return {};
  }

  std::optional<Shrunk> fewest_of(const WrittenSteps& all) {
    const auto size_of = [](const WrittenSteps& scenario) { return counted(scenario.steps.size(), "step"); };
    if (!tell(still_fails(all), "a scenario of " + size_of(all))) return std::nullopt;
    std::vector<WrittenSteps> smaller_ones{all};
    with_fewer_steps(all, [&](const WrittenSteps& fewer) { return try_one(fewer, size_of(fewer), smaller_ones); });
    const Measured<WrittenSteps> best = smallest_that_fails_often(smaller_ones);
    if (best.rate.failed == 0) return std::nullopt;
    return result_of(best, best.what.steps.size(), all.steps.size());
  }

  template <typename Playable>
  std::optional<bool> try_one(const Playable& smaller, const std::string& what, std::vector<Playable>& failing) {
    if (time_is_up()) return std::nullopt;
    const bool fails = tell(still_fails(smaller), what);
    if (fails) failing.push_back(smaller);
    return fails;
  }

  // One failure more in ten runs is chance.
  void tie_to_events(Measured<Plan>& best) {
    constexpr int clearly_more = 2;
    for (const Plan& tied : tied_to_events(best.what, target_)) {
      const int wanted = best.rate.failed + clearly_more;
      if (time_is_up() || wanted >= runs_at_the_end) return;
      const Rate rate = measure(tied, wanted);
      options_.say(fmt::format("failure rate with event-triggered faults: {}", to_string(rate)));
      if (rate.failed >= wanted) best = {tied, rate};
    }
  }

  // Tries the last three faults, then three times as many, in the end all of them. If striking once does not fail twice
  // in a row, the same faults are tried again_and_again().
  std::optional<Plan> failing_plan(std::size_t all) {
    constexpr std::size_t first = 3;
    for (std::size_t size = std::min(first, all);; size = std::min(3 * size, all)) {
      const Plan once = plan_of_last_faults(run_, size, Whom::as_drawn);
      const std::string what =
          size == all ? counted(all, "recorded fault") : fmt::format("the last {} of {}", size, counted(all, "fault"));
      if (tell(fails_twice(once), what)) return once;
      if (all > 0) {
        Plan again = again_and_again(once);
        if (tell(still_fails(again), what + ", injected repeatedly")) {
          again.duration = std::min<std::chrono::nanoseconds>(again.duration, 3 * slowest_failure());
          return again;
        }
      }
      if (size == all || options_.interrupted()) break;
    }
    const Plan plan = plan_of_last_faults(run_, all, Whom::as_struck);
    if (tell(still_fails(plan), fmt::format("{} on the recorded nodes", counted(all, "fault")))) return plan;
    return std::nullopt;
  }

  bool tell(bool fails, const std::string& what) const {
    if (!options_.interrupted()) options_.say(fmt::format("{:<7}with {}", fails ? "fails" : "passes", what));
    return fails;
  }

  // Two failures in a row may be chance, and each of many smaller plans had its chance. So the last plans are measured
  // again, the smallest first, until one fails in half of its runs.
  template <typename Playable>
  Measured<Playable> smallest_that_fails_often(const std::vector<Playable>& failing) {
    constexpr std::size_t most = 5;
    Measured<Playable> best{failing.back(), {}};
    for (std::size_t at = 0; at < std::min(most, failing.size()) && !options_.interrupted(); ++at) {
      const Playable& one = failing[failing.size() - 1 - at];
      options_.say("measuring how often the result fails; this is not limited by --budget");
      const Rate rate = measure(one, runs_at_the_end / 2);
      options_.say(fmt::format("failure rate: {}", to_string(rate)));
      if (at == 0 || rate.failed * best.rate.runs > best.rate.failed * rate.runs) best = {one, rate};
      if (2 * rate.failed >= rate.runs) break;
    }
    return best;
  }

  // Ends early when `wanted` failures can no longer come.
  Rate measure(const auto& playable, int wanted) {
    ReplayOptions all = options_for_runs();
    all.times = runs_at_the_end;
    all.is_enough = [&](const ReplayTally& tally) {
      return tally.rate.runs - tally.rate.failed > runs_at_the_end - wanted;
    };
    return replay(with(playable), all).rate;
  }

  bool time_is_up() const { return Clock::now() - began_ > options_.budget || options_.interrupted(); }

  bool still_fails(const auto& playable) {
    const Rate rate = ask(with(playable), [](const Rate& so_far) { return is_failing(so_far).has_value(); });
    return is_failing(rate).value_or(2 * rate.failed > rate.runs);
  }

  // Costs a run or two.
  bool fails_twice(const Plan& plan) {
    const Rate rate =
        ask(with(plan), [](const Rate& so_far) { return so_far.runs > so_far.failed || so_far.failed == 2; });
    return rate.failed >= 2 && rate.failed == rate.runs;
  }

  Rate ask(const RecordedRun& run, const std::function<bool(const Rate&)>& enough) {
    ReplayOptions question = options_for_runs();
    question.times = most_runs_a_question;
    question.is_enough = [&](const ReplayTally& tally) { return enough(tally.rate); };
    question.finished = [&](const RunSpec&, const RunOutcome& outcome) {
      if (outcome.status != RunStatus::failed) return;
      const Results& results = *outcome.results;
      slowest_failure_ = std::max(slowest_failure_, results.load_ended - results.load_began);
    };
    slowest_failure_ = {};
    const ReplayTally tally = replay(run, question);
    if (tally.rate.runs == 0 && tally.inconclusive > 0)
      options_.say("all runs were inconclusive: " + tally.last_reason);
    has_counted_ = has_counted_ || tally.rate.runs > 0;
    return tally.rate;
  }

  // Of the last question, in whole seconds of load.
  std::chrono::seconds slowest_failure() const {
    return std::max(std::chrono::ceil<std::chrono::seconds>(slowest_failure_), std::chrono::seconds(2));
  }

  RecordedRun with(const Plan& plan) const {
    return {.plan = plan,
            .target_yaml = run_.target_yaml,
            .schedule = {},
            .scenario = {},
            .build = run_.build,
            .results = {}};
  }

  RecordedRun with(const WrittenSteps& scenario) const {
    RecordedRun run = with(run_.plan);
    run.plan.name = shrunk_scenario;
    run.scenario = to_yaml(scenario);
    return run;
  }

  ReplayOptions options_for_runs() {
    return {.batch = {.jobs = options_.jobs, .program = options_.program, .interrupted = options_.interrupted},
            .binary = options_.binary,
            .directory = options_.folder / std::to_string(++question_),
            .vary_seed = true,
            .like = run_.results->fingerprint};
  }

  Shrunk result_of(const auto& best, std::size_t size, std::size_t size_before) const {
    return {
        .size = size,
        .size_before = size_before,
        .rate = best.rate,
        .text = fmt::format("# Fails {}: {}\n{}", to_string(best.rate), run_.results->fingerprint, to_yaml(best.what))};
  }

  const RecordedRun& run_;
  const ShrinkOptions& options_;
  const Target target_ = parse_target(run_.target_yaml, "target.yaml");
  const Clock::time_point began_ = Clock::now();
  int question_ = 0;
  bool has_counted_ = false;  // some run was worth counting
  std::chrono::nanoseconds slowest_failure_{0};
};

}  // namespace

std::string why_not_shrunk(const RecordedRun& run) {
  if (!run.results || run.results->fingerprint.empty()) {
    return "nothing to shrink: this run did not fail or has no verdict yet; `ordeal check RUN` computes the verdict";
  }
  if (!run.scenario) return "";
  if (run.results->fingerprint.starts_with("steps/")) {
    return "cannot shrink this run: it failed the expectation of a step, which depends on all earlier steps; the "
           "report names the step";
  }
  return written_steps(*run.scenario)
             ? ""
             : "cannot shrink this scenario: several steps share a line; put each step on its own line";
}

ShrunkRun shrink_run(const RecordedRun& run, const ShrinkOptions& options) {
  if (const std::string why = why_not_shrunk(run); !why.empty()) throw ConfigError(why);
  Shrink shrink(run, options);
  return run.scenario ? shrink.of_scenario() : shrink.of_plan();
}

}  // namespace ordeal::harness
