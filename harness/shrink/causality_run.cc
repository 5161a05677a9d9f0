#include "harness/shrink/causality_run.h"

#include <fmt/format.h>

#include "harness/campaign/exact_replay.h"
#include "harness/campaign/reproducer.h"
#include "harness/report/diagnosis/symptom.h"
#include "harness/report/text/quantities.h"
#include "harness/run/directory/scratch_directory.h"
#include "harness/run/verdict/find_suspects.h"
#include "harness/run/verdict/history_source.h"

namespace ordeal::harness {
namespace {

bool fails_like(const RunOutcome& outcome, const RecordedRun& run) {
  return outcome.status == RunStatus::failed && is_same_failure(*outcome.results, *run.results);
}

// A branch without faults is often inconclusive, which here means that it did not fail.
Rate run_branches(RecordedRun run, std::int64_t moment, const ExplainOptions& options, const BatchOptions& batch) {
  const ScratchDirectory scratch(options.directory);
  // Time for the same failure to come a little later.
  const auto load = run.results->load_ended - run.results->load_began;
  const auto end = run.results->load_ended + std::min<std::chrono::nanoseconds>(load / 2, std::chrono::seconds(3));
  std::vector<RunSpec> branches;
  for (int number = 1; number <= options.runs; ++number) {
    const std::filesystem::path directory = scratch.path() / std::to_string(number);
    run.simulation->branch = {moment, *run.plan.seed + static_cast<std::uint64_t>(moment + number), end.count()};
    RunSpec& branch = branches.emplace_back(stage_run(run, directory));
    branch.binary = options.binary.empty() ? run.build.program : options.binary.string();
    branch.directory = directory / "run";
  }
  Rate rate;
  const auto count = [&](const RunSpec& branch, const RunOutcome& outcome) {
    if (outcome.results) rate = {.failed = rate.failed + (fails_like(outcome, run) ? 1 : 0), .runs = rate.runs + 1};
    std::filesystem::remove_all(branch.directory);
  };
  // Most moments lie far from the rise, which half of the branches suffice to show.
  const auto is_clear = [&] { return rate.runs >= std::max(4, options.runs / 2) && rate.failed % rate.runs == 0; };
  return run_in_order(std::move(branches), count, batch, is_clear) == BatchEnd::interrupted ? Rate() : rate;
}

}  // namespace

Causality test_repeatability(const RunFolder& folder, const ExplainOptions& options) {
  RecordedRun run = read_recorded_run(folder);
  retarget(run);  // in real time, other nodes win the elections
  const ScratchDirectory scratch(options.directory);
  ReplayOptions replays{.batch = options.batch,
                        .binary = options.binary.empty() ? run.build.program : options.binary.string(),
                        .directory = scratch.path()};
  update_causality(folder, [&](Causality& known) {
    if (known.identical_replays == 0 && known.divergence.empty()) {
      const ExactTally tally = replay_exactly(folder, replays);
      if (!tally.error.empty()) options.report("the exact replay ended with an error: " + tally.error);
      add_to_causality(tally, known);
    }
    if (known.real_time.runs >= options.runs) return;
    replays.times = options.runs - known.real_time.runs;
    replays.finished = [&](const RunSpec&, const RunOutcome& outcome) {
      if (!is_conclusive(outcome.status) || options.batch.interrupted()) return;
      ++known.real_time.runs;
      known.real_time.failed += fails_like(outcome, run) ? 1 : 0;
    };
    replay(run, replays);
  });
  return causality_in(folder);
}

void measure_causality(const RunFolder& folder, const ExplainOptions& options) {
  const RecordedRun run = read_simulated_run(folder);
  if (symptom_of(*run.results).starts_with("steps/"))
    return options.report("no causality curve: without the later faults, a correct system could fail this step, too");
  HistoryDigest history;
  if (exists(folder.history()))
    for_each_event(folder.history(), [&](const checker::Event& event) { history.observe(event); });
  BatchOptions batch = options.batch;
  batch.interruption_grace = {};
  batch.interrupted = [&, start = std::chrono::steady_clock::now()] {
    return options.batch.interrupted() || std::chrono::steady_clock::now() - start > options.budget;
  };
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
  if (batch.interrupted()) options.report("the causality curve is incomplete; `ordeal explain RUN` continues it");
  update_causality(folder, [&](Causality& known) { known.curve = curve; });
}

}  // namespace ordeal::harness
