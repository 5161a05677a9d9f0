#include "harness/campaign/study_failures.h"

#include <fmt/format.h>

#include <algorithm>
#include <tuple>

#include "harness/batch/trial.h"
#include "harness/cluster/probes/probe_cache.h"
#include "harness/record/directory/recorded_run.h"
#include "harness/report/write_reports.h"
#include "harness/run/process/interruption.h"
#include "harness/study/explain/causality_run.h"
#include "harness/study/explain/explain_run.h"
#include "harness/study/shrink/shrink_run.h"
#include "harness/text/quantities.h"
#include "os/log.h"

namespace ordeal::harness {
namespace {

using Clock = std::chrono::steady_clock;

std::filesystem::path scratch_beside(const RunDirectory& run) {
  return run.path().string() + "-replays";
}

// The simulated network is a model, so a failure is also tried on the real one.
void confirm_failure(const Campaign& campaign, RunRow run, const RunDirectory& folder, const BatchOptions& batch,
                     CampaignIndex& index) try {
  if (!run.cause.repeatability.empty() || batch.interrupted() || !can_replay_exactly(folder)) return;
  const auto say = [&](const std::string& line) { os::log_info("run {}: {}", run_label(run.number), line); };
  say("replaying it exactly and in real time");
  const Causality causality =
      test_repeatability(folder, {.batch = batch,
                                  .directory = scratch_beside(folder),
                                  .budget = {},
                                  .runs = campaign.replays > 0 ? campaign.replays : real_time_replays,
                                  .report = say});
  if (interrupted()) return;
  run.cause.repeatability = repeatability_text(causality);
  if (!run.cause.repeatability.empty()) say(run.cause.repeatability);
  index.record_cause(run.id, run.cause);
} catch (const std::runtime_error& error) {
  os::log_warning("cannot replay run {}: {}", run_label(run.number), error.what());
}

void replay_failure(const Campaign& campaign, const RunRow& run, const RunDirectory& folder,
                    std::optional<Clock::time_point> end, CampaignIndex& index, Ledger& ledger) {
  const auto add_other_failure = [&](const RunSpec& replay, const RunOutcome& outcome) {
    const auto is_other = [&](const RunFailure& one) { return one.family() != run.failures.front().family(); };
    if (outcome.results && std::ranges::any_of(outcome.results->failures, is_other))
      ledger.add({"replay", run.build, replay.directory, outcome});
  };
  BatchOptions batch{.jobs = campaign.jobs, .observe = add_other_failure};
  if (end) batch = batch.within(*end - Clock::now());
  if (is_simulated(folder)) return confirm_failure(campaign, run, folder, batch, index);
  if (campaign.replays == 0 || run.replays.runs > 0 || interrupted()) return;
  os::log_info("replaying run {} ({})", run_label(run.number),
               counted(static_cast<std::uint64_t>(campaign.replays), "replay"));
  const Tally tally = trial(read_recorded_run(folder).test, std::nullopt,
                            {.batch = batch, .directory = scratch_beside(folder), .times = campaign.replays});
  index.record_replays(run.id, tally.rate);
  std::filesystem::remove_all(scratch_beside(folder));
}

// `waiting` runs share the time until `end`.
void shrink_failure(const Campaign& campaign, const RunRow& run, const RunDirectory& folder, Clock::time_point end,
                    std::ptrdiff_t waiting, CampaignIndex& index) {
  const auto is_over = [&] { return interrupted() || Clock::now() >= end; };
  if (is_over() || !run.shrunk.empty()) return;
  refresh_suspects(folder);  // its unusual lines identify the bug
  const RecordedRun recorded = can_replay_exactly(folder) ? read_simulated_run(folder) : read_recorded_run(folder);
  if (!recorded.has_failed() || !why_not_shrunk(recorded).empty()) return;
  const auto say = [&](const std::string& line) { os::log_info("shrinking run {}: {}", run_label(run.number), line); };
  const ShrunkRun small = shrink_run(folder, recorded,
                                     {.batch = {.jobs = campaign.jobs, .interrupted = is_over},
                                      .directory = scratch_beside(folder),
                                      .budget = (end - Clock::now()) / waiting,
                                      .report = say,
                                      .may_simulate = campaign.mixes_modes});
  if (interrupted()) return;  // so that --resume shrinks it to the end
  const auto keep = [&](const Shrunk& result, const char* unit, const std::filesystem::path& file) {
    write_file(file, result.text);
    index.record_shrunk(
        run.id, file.filename(),
        fmt::format("{}, failing {}", counted(result.size, unit),
                    recorded.test.clock.is_simulated ? "with --deterministic" : to_string(result.rate)));
  };
  // The index names one file: the plan if there are both, because its rate rests on more runs.
  const bool is_smaller = small.scenario && (small.plan || small.scenario->size < small.scenario->size_before);
  if (is_smaller) keep(*small.scenario, "step", folder.shrunk_scenario());
  if (small.plan) keep(*small.plan, "fault", folder.shrunk_plan());
}

// The shortest run of each new group that has not been tested yet.
std::vector<RunRow> runs_to_explain(const CampaignSummary& night) {
  std::vector<RunRow> runs;
  for (const FailureGroup& group : night.failures) {
    const RunRow run = std::ranges::min(group.runs, {}, [](const RunRow& one) {
      return std::tuple(one.is_further_failure, !one.cause.was_tested, one.kept != Kept::all, one.load_s);
    });
    if (!group.is_known && !run.is_further_failure && !run.cause.was_tested && run.kept == Kept::all)
      runs.push_back(run);
  }
  return runs;
}

void explain_campaign_run(const Campaign& campaign, RunRow run, const RunDirectory& folder, Clock::duration budget,
                          CampaignIndex& index) {
  const auto say = [&](const std::string& line) { os::log_info("explaining run {}: {}", run_label(run.number), line); };
  BatchOptions batch{.jobs = campaign.jobs};
  // A simulated run is first replayed, for which explain_run() has no limit.
  if (is_simulated(folder)) batch = batch.within(budget);
  say("repeating it for about " + duration_text(std::chrono::ceil<std::chrono::seconds>(budget)));
  const Experiments experiments =
      explain_run(folder, {.batch = batch, .directory = scratch_beside(folder), .budget = budget, .report = say});
  if (interrupted()) return;  // so that --resume starts again
  run.cause = {.was_tested = true, .needs = needs_text(experiments), .needed_faults = experiments.needed_fault_kinds()};
  if (experiments.needs_no_fault()) run.cause.needed_faults = {no_fault_needed};
  record_results(results_in(folder), run);
  index.record_cause(run.id, run.cause);
}

}  // namespace

void study_failures(const Campaign& campaign, const std::function<CampaignSummary()>& read_summary,
                    const std::filesystem::path& store, CampaignIndex& index, Ledger& ledger) {
  const ProbeCache probe_cache;
  CampaignSummary night = read_summary();
  const std::chrono::duration<double> searched(night.campaign.spent_s);
  std::optional<Clock::time_point> end_of_replays;
  if (const auto time = time_for_replays(campaign, searched)) end_of_replays = Clock::now() + *time;
  // An explanation often covers several groups, so the first gets most of the time, and the groups are formed again.
  auto end = Clock::now() + time_for_experiments(campaign, searched);
  for (; Clock::now() < end && !interrupted(); night = read_summary()) {
    const std::vector<RunRow> runs = runs_to_explain(night);
    if (runs.empty()) break;
    const Clock::duration left = end - Clock::now();
    const Clock::duration share = runs.size() > 1 && left > std::chrono::minutes(2) ? left / 2 : left;
    RunRow run = runs.front();
    try {
      explain_campaign_run(campaign, run, RunDirectory(store / run.folder), share, index);
    } catch (const std::runtime_error& error) {  // the failure stands without its explanation
      os::log_warning("cannot explain run {}: {}", run_label(run.number), error.what());
      run.cause.was_tested = true;
      index.record_cause(run.id, run.cause);
    }
  }
  std::vector<RunRow> runs;
  for (const FailureGroup& group : night.failures) {
    const RunRow& run = group.runs.front();
    if (!group.is_known && !run.is_further_failure && run.kept == Kept::all) runs.push_back(run);
  }
  for (const RunRow& run : runs)
    replay_failure(campaign, run, RunDirectory(store / run.folder), end_of_replays, index, ledger);
  end = Clock::now() + campaign.shrink;
  std::ptrdiff_t waiting = std::ssize(runs);
  for (const RunRow& run : runs) shrink_failure(campaign, run, RunDirectory(store / run.folder), end, waiting--, index);
}

}  // namespace ordeal::harness
