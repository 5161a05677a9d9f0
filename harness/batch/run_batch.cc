#include "harness/batch/run_batch.h"

#include <poll.h>
#include <unistd.h>

#include <algorithm>
#include <csignal>
#include <list>
#include <map>
#include <set>
#include <utility>

#include "harness/batch/child_run.h"
#include "harness/batch/machine_use.h"
#include "harness/batch/throttle.h"
#include "harness/cluster/probes/probe_cache.h"
#include "harness/record/directory/run_directory.h"
#include "os/process.h"

namespace ordeal::harness {
namespace {

namespace fs = std::filesystem;

class BatchLoop {
 public:
  BatchLoop(const Batch& batch, const BatchOptions& options) : batch_(batch), options_(options) {}

  BatchEnd run() {
    while (true) {
      if (end_ == BatchEnd::complete) cancel_if_requested();
      const bool is_quiet = std::ranges::all_of(jobs_, [](const Job& job) { return job.spec.limits.is_long; });
      if (end_ == BatchEnd::complete && is_quiet && !repeats_.empty()) {
        start(std::move(repeats_.front()));
        repeats_.pop_front();
        jobs_.back().is_repeat = true;
      }
      while (end_ == BatchEnd::complete && has_capacity()) {
        std::optional<RunSpec> next = batch_.next(jobs_.size());
        if (!next) break;
        start(std::move(*next));
      }
      if (jobs_.empty()) return end_;
      wait();
      jobs_.remove_if([&](Job& job) { return collect(job); });
    }
  }

 private:
  using Clock = std::chrono::steady_clock;

  struct Job {
    RunSpec spec;
    fs::path log;
    Throttle::Moment began;
    Clock::time_point deadline;
    Clock::time_point started = Clock::now();
    std::optional<ChildRun> child{};  // nullopt: the test was rejected
    bool killed = false, was_alone = true, is_repeat = false, beside_heavy_run = false;
  };

  void cancel_if_requested() {
    if (!options_.interrupted() && !batch_.should_stop()) return;
    end_ = options_.interrupted() ? BatchEnd::interrupted : BatchEnd::stopped;
    const auto grace = end_ == BatchEnd::stopped ? batch_.grace : options_.interruption_grace;
    for (Job& job : jobs_) {
      if (job.child) job.child->process().signal(SIGTERM);
      job.deadline = std::min(job.deadline, Clock::now() + grace);
    }
  }

  bool has_capacity() const {
    constexpr double min_free_memory = 0.25;
    if (jobs_.empty()) return true;
    if (!repeats_.empty() || (jobs_.back().is_repeat && !jobs_.back().spec.limits.is_long)) return false;
    if (options_.jobs == 0 && jobs_.back().spec.limits.uses_hosts) return false;
    // A simulation never waits, so one for each CPU is enough.
    const auto simulations =
        std::ranges::count_if(jobs_, [](const Job& job) { return job.spec.test.clock.is_simulated; });
    if (options_.jobs == 0 && simulations >= usable_cpus()) return false;
    return std::ssize(jobs_) < (options_.jobs > 0 ? options_.jobs : throttle_.limit()) &&
           free_memory() >= min_free_memory;
  }

  void start(RunSpec spec) {
    if (spec.series.empty()) {
      fs::remove_all(spec.directory);  // left by a batch that was killed
      fs::create_directories(fs::absolute(spec.directory).parent_path());
    } else {
      const auto now = std::chrono::system_clock::now();
      spec.directory =
          RunDirectory::create(spec.series.parent_path(), spec.series.filename(), spec.test.seed(), now).path();
    }
    const fs::path log = spec.directory.string() + ".log";
    write_file(log, spec.rejection);  // its error explains what is wrong with the store
    const os::Descriptor errors = os::open_file(log, O_WRONLY | O_APPEND);
    const auto timeout = spec.limits.timeout * (spec.test.clock.is_simulated ? slowest_simulation : 1);
    jobs_.push_back({.spec = spec, .log = log, .began = throttle_.now(), .deadline = Clock::now() + timeout});
    if (spec.rejection.empty()) jobs_.back().child.emplace(options_.program, spec, errors.get());
    if (const auto& calibration = spec.test.target.target.calibration) throttle_.expect_startup(calibration->startup);
    const bool any_heavy = std::ranges::any_of(jobs_, [](const Job& job) { return job.spec.limits.is_heavy; });
    for (Job& job : jobs_) {
      job.was_alone = jobs_.size() == 1;
      job.beside_heavy_run |= any_heavy;
    }
  }

  void wait() {
    constexpr std::chrono::milliseconds poll_interval{250};
    std::vector<pollfd> exits;
    for (Job& job : jobs_) {
      if (!job.child) continue;
      job.killed = Clock::now() >= job.deadline;
      if (job.killed) job.child->process().kill();
      exits.push_back({.fd = job.child->process().pollable(), .events = POLLIN, .revents = 0});
    }
    ::poll(exits.data(), exits.size(), poll_interval.count());
    if (Clock::now() < sampled_at_ + throttle_.idle_window()) return;
    const ProcessorTime before = std::exchange(cpu_time_, processor_time());
    throttle_.observe_idle(idle_share(before, cpu_time_), static_cast<int>(jobs_.size()));
    sampled_at_ = Clock::now();
  }

  // Returns false while the job is running.
  bool collect(Job& job) {
    std::optional<RunOutcome> ended =
        RunOutcome{.end = RunEnd::rejected, .reason = job.spec.rejection, .error = job.spec.rejection};
    if (job.child) ended = job.child->outcome();
    if (!ended) return false;
    RunOutcome& outcome = *ended;
    if (job.killed && !outcome.results && outcome.end != RunEnd::crashed) {
      // A killed run has not collected the CPU time of its nodes.
      outcome = {.end = RunEnd::hung, .reason = "ordeal hung and was killed", .cpu = Clock::now() - job.started};
    }
    outcome.log = read_file(job.log);
    const bool must_repeat =
        batch_.repeats_failed_starts && outcome.end == RunEnd::no_cluster && !job.was_alone && !job.is_repeat;
    if (must_repeat) repeats_.push_back(job.spec);
    throttle_.observe(job.began, outcome.saw_overload() || must_repeat, job.beside_heavy_run);
    // A batch system signals all processes of a job, so a run may end before the loop has cancelled it.
    const bool cancelled = end_ != BatchEnd::complete || options_.interrupted();
    const bool counts =
        (!cancelled && !must_repeat) || outcome.status == RunStatus::failed || outcome.end == RunEnd::crashed;
    clean_up(job, outcome, counts);
    if (counts) options_.observe(job.spec, outcome);
    if (counts) batch_.finished(job.spec, outcome);
    return true;
  }

  static void clean_up(const Job& job, const RunOutcome& outcome, bool counts) {
    std::error_code ignored;  // leftover files do no harm
    if (outcome.results || !counts) fs::remove(job.log, ignored);
    const RunDirectory directory(job.spec.directory);
    const bool has_started = outcome.results || exists(directory.log()) || exists(directory.history());
    if (!has_started || (!counts && job.spec.series.empty())) fs::remove_all(directory.path(), ignored);
    if (job.spec.series.empty()) return;
    ::rmdir(job.spec.series.c_str());  // if it is empty
    if (has_started) directory.mark_latest();
  }

  const Batch& batch_;
  const BatchOptions& options_;
  const ProbeCache probe_cache_;
  Throttle throttle_{2 * usable_cpus(), 16 * usable_cpus()};
  std::list<Job> jobs_;
  std::list<RunSpec> repeats_;  // each waits until it can run alone
  BatchEnd end_ = BatchEnd::complete;
  Clock::time_point sampled_at_ = Clock::now();
  ProcessorTime cpu_time_ = processor_time();
};

}  // namespace

BatchOptions BatchOptions::within(std::chrono::nanoseconds budget) const {
  const auto is_over = [earlier = interrupted, start = std::chrono::steady_clock::now(), budget] {
    return earlier() || std::chrono::steady_clock::now() - start > budget;
  };
  return {jobs, program, is_over, {}, observe};
}

BatchEnd run_batch(const Batch& batch, const BatchOptions& options) {
  return BatchLoop(batch, options).run();
}

BatchEnd run_in_order(std::size_t count, const std::function<RunSpec(std::size_t)>& run_at, const RunHandler& finished,
                      const BatchOptions& options, const std::function<bool()>& should_stop) {
  std::size_t started = 0, reported = 0;
  std::set<std::size_t> repeats;
  std::map<std::size_t, std::pair<RunSpec, RunOutcome>> unreported;
  const auto next = [&](std::size_t running) -> std::optional<RunSpec> {
    if (repeats.empty() ? started == count : running > 0) return std::nullopt;
    const std::size_t id = repeats.empty() ? started++ : *repeats.begin();
    RunSpec run = run_at(id);
    run.id = id;
    return run;
  };
  const auto collect = [&](const RunSpec& run, const RunOutcome& outcome) {
    const bool was_repeated = repeats.erase(run.id) > 0;
    if (!was_repeated && outcome.status == RunStatus::inconclusive && outcome.saw_overload()) {
      repeats.insert(run.id);
      return;
    }
    unreported.try_emplace(run.id, run, outcome);
    while (unreported.contains(reported) && !should_stop())
      std::apply(finished, unreported.extract(reported++).mapped());
  };
  const BatchEnd end = run_batch(
      {.next = next, .finished = collect, .should_stop = should_stop, .repeats_failed_starts = true}, options);
  for (const auto& [id, run] : unreported) {  // an interruption leaves gaps
    if (!should_stop()) std::apply(finished, run);
  }
  return end;
}

}  // namespace ordeal::harness
