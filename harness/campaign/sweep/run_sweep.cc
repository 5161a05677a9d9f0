#include "harness/campaign/sweep/run_sweep.h"

#include <fmt/format.h>

#include <algorithm>

#include "harness/batch/trial.h"
#include "harness/run/before_start.h"
#include "harness/run/process/program.h"
#include "harness/text/quantities.h"
#include "os/log.h"

namespace ordeal::harness {
namespace {

std::optional<std::chrono::nanoseconds> time_left(const SweepLimits& limits) {
  return limits.deadline ? std::optional(*limits.deadline - std::chrono::steady_clock::now()) : std::nullopt;
}

BatchOptions batch_until_deadline(const SweepLimits& limits) {
  return limits.deadline ? limits.batch.within(*time_left(limits)) : limits.batch;
}

void show_sweep_progress(const Sweep& sweep, std::chrono::nanoseconds spent, std::size_t runs,
                         const std::optional<std::chrono::nanoseconds>& until_deadline) {
  const SweepReport report = sweep.report();
  if (report.images) return os::log_info("{}", report.headline());
  if (report.singles.total == 0) return os::log_info("listing the points: {} left", counted(report.gaps.size(), "run"));
  const std::chrono::nanoseconds estimate = spent / runs * sweep.queued_runs();
  const auto left = std::max<std::chrono::nanoseconds>(until_deadline.value_or(estimate), std::chrono::seconds(1));
  os::log_info("{} About {} left.", report.headline(), duration_text(left));
}

void execute_sweep(Sweep& sweep, const SweepLimits& limits) {
  using Clock = std::chrono::steady_clock;
  constexpr int max_kept = 3;  // for each fingerprint, and for each other way not to pass
  const Clock::time_point began = Clock::now();
  Clock::time_point shown = began;
  std::map<std::pair<RunStatus, std::string>, int> kept;
  std::size_t started = 0;
  bool must_stop = false;
  const auto next = [&](std::size_t) {
    // A run that the deadline kills would lose the results of its crash images.
    const std::chrono::nanoseconds left = time_left(limits).value_or(std::chrono::hours(1)) * 4 / 5;
    return sweep.has_next() ? std::optional(sweep.start(started++, left)) : std::nullopt;
  };
  const auto finished = [&](const RunSpec& run, RunOutcome outcome) {
    const bool has_failed = outcome.status == RunStatus::failed;
    const bool is_surplus =
        outcome.status != RunStatus::passed &&
        ++kept[{outcome.status, has_failed ? SweepResult{.failures = outcome.results->failures}.failure_key() : ""}] >
            max_kept;
    sweep.finish(run.id, run.directory, outcome, !is_surplus);
    if (is_surplus || outcome.status == RunStatus::passed) std::filesystem::remove_all(run.directory);
    must_stop |= !limits.keeps_going && (has_failed || outcome.status == RunStatus::harness_failure);
    if (Clock::now() < shown + std::chrono::seconds(20)) return;
    shown = Clock::now();
    show_sweep_progress(sweep, shown - began, started, time_left(limits));
  };
  run_batch({.next = next, .finished = finished, .should_stop = [&] { return must_stop; }},
            batch_until_deadline(limits));
}

std::optional<Rate> repeat_in_real_time(Test test, const RunDirectory& run, const BatchOptions& batch) {
  test.clock = {};
  os::log_info("repeating a failure in real time");
  const Rate rate = trial(test, results_in(run), {.batch = batch, .directory = run.path() / "real-time", .times = 3})
                        .among_conclusive();
  return rate.runs > 0 ? std::optional(rate) : std::nullopt;
}

}  // namespace

ExitCode run_sweep(const SweepSubject& subject, const SweepOptions& options, const SweepLimits& limits) {
  const bool is_simulated = !subject.takes_images || subject.test.clock.is_simulated;
  for (const generate::SweptScript& swept : subject.scripts)
    require_venue(swept.script, subject.test.target.target, is_simulated);
  Sweep sweep(subject, options);
  execute_sweep(sweep, limits);
  SweepReport report = sweep.report();
  for (auto& [key, failure] : report.failures) {
    const auto needs_simulation = [](const auto& one) { return one.point.kind == nemesis::EventKind::thread; };
    const RunDirectory run(sweep.directory() / failure.result.run);
    const BatchOptions batch = batch_until_deadline(limits);
    if (is_simulated && !batch.interrupted() && !failure.first.disturbances.empty() &&
        std::ranges::none_of(failure.first.disturbances, needs_simulation) && exists(run.results()))
      failure.in_real_time = repeat_in_real_time(subject.test_of(failure.first), run, batch);
  }
  write_file(sweep.directory() / "sweep.html", report.html());
  fmt::print("{}", report.text(sweep.directory()));
  if (report.singles.tried < report.singles.total)
    fmt::print("To try the rest, repeat this command with --resume{}{}.\n",
               report.failures.empty() ? "" : " --keep-going", options.shard.n > 1 ? " and without --shard" : "");
  if (!report.failures.empty() && !report.failures.begin()->second.result.run.empty())
    print_next({"shrink", as_typed(sweep.directory() / report.failures.begin()->second.result.run)});
  return worse(report.exit_code(), interrupted() ? ExitCode::inconclusive : ExitCode::valid);
}

}  // namespace ordeal::harness
