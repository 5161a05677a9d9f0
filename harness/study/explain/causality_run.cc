#include "harness/study/explain/causality_run.h"

#include <fmt/format.h>

#include "harness/record/directory/recorded_run.h"
#include "harness/record/directory/scratch_directory.h"
#include "harness/record/history/history_source.h"
#include "harness/run/process/program.h"
#include "harness/study/replay/exact_replay.h"
#include "harness/text/quantities.h"
#include "harness/verdict/diagnosis/find_suspects.h"

namespace ordeal::harness {
namespace {

RecordedRun on_chosen_build(RecordedRun run, const ExplainOptions& options) {
  if (!options.binary.empty()) run.test.build = options.binary;
  return run;
}

// A branch without faults is often inconclusive, which here means that it did not fail.
Rate rate_of_branches(const Tally& tally) {
  return {tally.rate.failed, tally.among_conclusive().runs + tally.inconclusive - tally.harness_failures};
}

Rate run_branches(const RecordedRun& run, std::int64_t moment, const ExplainOptions& options,
                  const BatchOptions& batch) {
  const ScratchDirectory scratch(options.directory);
  // Time for the same failure to come a little later.
  const auto load = run.results->load_ended - run.results->load_began;
  const auto end = run.results->load_ended + std::min<std::chrono::nanoseconds>(load / 2, std::chrono::seconds(3));
  const auto branch = [&](Test test, std::uint64_t number) {
    test.clock.recorded->branch = {moment, test.seed() + static_cast<std::uint64_t>(moment) + number, end.count()};
    return test;
  };
  // Most moments lie far from the rise, which half of the branches suffice to show.
  const auto is_clear = [&](const Tally& so_far) {
    const Rate rate = rate_of_branches(so_far);
    return rate.runs >= std::max(4, options.runs / 2) && rate.failed % rate.runs == 0;
  };
  const auto remove = [](const RunSpec& ended, const RunOutcome&) { std::filesystem::remove_all(ended.directory); };
  const Tally tally = trial(run.test, run.results, {batch, scratch.path(), options.runs, branch, is_clear, remove});
  return batch.interrupted() ? Rate() : rate_of_branches(tally);
}

}  // namespace

Causality test_repeatability(const RunDirectory& folder, const ExplainOptions& options) {
  const RecordedRun run = on_chosen_build(read_recorded_run(folder), options);
  const ScratchDirectory scratch(options.directory);
  TrialOptions replays{.batch = options.batch, .directory = scratch.path()};
  update_causality(folder, [&](Causality& known) {
    if (known.identical_replays == 0 && known.divergence.empty()) {
      const ExactTally tally =
          replay_exactly(folder, on_chosen_build(read_simulated_run(folder), options).test, replays);
      if (!tally.error.empty()) options.report("the exact replay ended with an error: " + tally.error);
      add_to_causality(tally, known);
    }
    if (known.real_time.runs >= options.runs) return;
    replays.times = options.runs - known.real_time.runs;
    // In real time, other nodes win the elections.
    const Rate added = trial(retargeted(run.test), run.results, replays).among_conclusive();
    known.real_time = {known.real_time.failed + added.failed, known.real_time.runs + added.runs};
  });
  return causality_in(folder);
}

void measure_causality(const RunDirectory& folder, const ExplainOptions& options) {
  const RecordedRun run = on_chosen_build(read_simulated_run(folder), options);
  if (first_failure(*run.results).is_failed_step())
    return options.report("no causality curve: without the later faults, a correct system could fail this step, too");
  HistoryDigest history;
  if (exists(folder.history()))
    for_each_event(folder.history(), [&](const checker::Event& event) { history.observe(event); });
  const BatchOptions batch = options.batch.within(options.budget);
  CausalityCurve curve = causality_in(folder).curve;  // a second call continues the first
  const auto measure = [&](std::int64_t moment) {
    const auto place = std::ranges::lower_bound(curve, moment, {}, &CurvePoint::time_ns);
    if (place != curve.end() && place->time_ns == moment) return true;
    const Rate rate = run_branches(run, moment, options, batch);
    if (rate.runs == 0) return false;
    curve.insert(place, {moment, rate});
    options.report(fmt::format("{:>2} of {:>2} branches failed from {}", rate.failed, rate.runs,
                               moment_text(std::chrono::nanoseconds(moment))));
    return true;
  };
  const std::vector<RunEvent> events = notable_events(history);
  const std::int64_t before_first_fault = std::max<std::int64_t>(0, run.results->load_began.count() - 1'000);
  if (measure(before_first_fault) && measure(run.results->ended.count()) && !needs_no_fault(curve)) {
    for (auto next = next_moment(curve, events); next && measure(*next);) next = next_moment(curve, events);
  }
  if (batch.interrupted())
    options.report(fmt::format("the causality curve is incomplete; `{}` continues it",
                               ordeal_command({"explain", as_typed(folder.path())})));
  update_causality(folder, [&](Causality& known) { known.curve = curve; });
}

}  // namespace ordeal::harness
