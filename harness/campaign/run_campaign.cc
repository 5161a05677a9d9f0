#include "harness/campaign/run_campaign.h"

#include <fmt/chrono.h>
#include <fmt/format.h>

#include <map>
#include <set>
#include <stdexcept>

#include "harness/campaign/coverage/coverage_collector.h"
#include "harness/campaign/index/retention.h"
#include "harness/campaign/run_scheduler.h"
#include "harness/campaign/shards/move_directory.h"
#include "harness/campaign/summary/dead_links.h"
#include "harness/record/directory/compact_directory.h"
#include "harness/record/directory/run_directory.h"
#include "harness/record/events/history_digest.h"
#include "harness/record/history/history_source.h"
#include "harness/record/results/results.h"
#include "harness/report/write_reports.h"
#include "harness/run/before_start.h"
#include "harness/text/quantities.h"

namespace ordeal::harness {
namespace {

namespace fs = std::filesystem;
using std::chrono::nanoseconds;
using Clock = std::chrono::steady_clock;

class LocalCampaign {
 public:
  LocalCampaign(const Campaign& campaign, const CampaignRow& row, const CampaignOptions& options, CampaignIndex& index,
                Ledger& ledger)
      : campaign_(campaign), row_(row), options_(options), index_(index), ledger_(ledger) {
    if (!options.scratch.empty()) fs::create_directories(options.scratch);
    fs::create_directories(options.store / row.folder);
  }

  CampaignEnd run() {
    const auto is_enough = [&](const RunRow& run) { return run.number > last_numbered_run && options_.is_enough(run); };
    if (std::ranges::any_of(index_.runs(row_.id, RunStatus::failed), is_enough)) return CampaignEnd::enough;
    const BatchEnd end = run_batch({.next = std::bind_front(&LocalCampaign::next, this),
                                    .finished = std::bind_front(&LocalCampaign::record, this),
                                    .should_stop =
                                        [&] {
                                          show_progress();
                                          return end_ == CampaignEnd::enough || end_ == CampaignEnd::hopeless;
                                        },
                                    .grace = std::chrono::seconds(1)},
                                   options_.batch);
    index_.spend(row_.id, spent().count());
    coverage_.finish(index_);
    add_earlier_sweep_failures();
    write_sweep_pages(campaign_, scheduler_.sweeps(), options_.shard, options_.store / row_.folder);
    return end == BatchEnd::interrupted ? CampaignEnd::interrupted : end_;
  }

 private:
  std::chrono::duration<double> spent() const {
    return std::chrono::duration<double>(row_.spent_s) + (Clock::now() - began_);
  }

  std::optional<RunSpec> next(std::size_t running) {
    if (!repeats_.empty()) return std::move(repeats_.extract(repeats_.begin()).mapped());
    const auto left = std::chrono::duration_cast<nanoseconds>(campaign_.budget - reserved_ - spent());
    // A run that would end long after the budget is not started.
    if (end_ != CampaignEnd::done || left <= scheduler_.usual_length()) return std::nullopt;
    std::uint64_t free = fs::space(options_.store).available;
    if (!options_.scratch.empty()) free = std::min<std::uint64_t>(free, fs::space(options_.scratch).available);
    const std::uint64_t taken = campaign_.keep.free + scheduler_.reserved_bytes() + (running + 1) * overhead_;
    if (free < taken && running > 0) return std::nullopt;  // the running runs will release space
    const ScheduledRun* run = free < taken ? scheduler_.peek() : scheduler_.peek(free - taken);
    if (run == nullptr) return std::nullopt;
    const std::uint64_t wanted = taken + run->profile.disk_bytes;
    if (free >= wanted) return prepare(run->run, left);
    if (running == 0) stop_for_disk_space(free, wanted);
    return std::nullopt;
  }

  void show_progress() {
    if (Clock::now() < shown_ + std::chrono::seconds(30)) return;
    shown_ = Clock::now();
    const auto left = std::chrono::round<std::chrono::seconds>(campaign_.budget - spent());
    options_.say(fmt::format("{} checked, {} running; {}", counted(checked_, "run"), running_.size(),
                             left.count() > 0 ? duration_text(left) + " left" : "the budget is used up"));
  }

  void record_avoided(const AvoidedRun& run) {
    index_.add_avoided(row_.id, run);
    if (announced_.insert(run.feature).second)
      options_.say(fmt::format("avoiding most further runs {}, because {}", run.feature, run.reason));
  }

  void stop_for_disk_space(std::uint64_t free, std::uint64_t wanted) {
    const std::string text =
        fmt::format("no more runs were started: the disk has {} of free space, and keep.free and the next runs need {}",
                    bytes_text(free), bytes_text(wanted));
    options_.say(text);
    index_.add_problem(row_.id, {.kind = ProblemKind::stopped_early, .text = text});
    end_ = CampaignEnd::disk_full;
  }

  RunSpec prepare(NumberedRun run, nanoseconds left) {
    running_[run.number] = {.number = run.number,
                            .plan = campaign_.plans[run.plan].name,
                            .build = campaign_.builds[run.build].name,
                            .seed = run.seed,
                            .started = utc_text(std::chrono::system_clock::now()),
                            .folder = fmt::format("{}/{:05}", row_.folder, run.number)};
    RunSpec spec = scheduler_.start(left, reserved_);
    if (campaign_.plans[run.plan].source().is_sweep) running_[run.number].seed = spec.test.seed();
    if (options_.known) spec.test.known = options_.known(spec.test.target.target.name);
    coverage_.prepare(run.build, spec);
    spec.directory = fs::absolute(options_.store) / running_[run.number].folder;
    if (options_.scratch.empty()) return spec;
    // Other campaigns may share the scratch directory. The name stays the same on --resume, which removes leftovers.
    const std::size_t hash = std::hash<std::string>()(
        fmt::format("{} {} {}", spec.directory.parent_path().string(), row_.seed, row_.started));
    spec.directory = fs::absolute(options_.scratch) / fmt::format("ordeal-{:016x}-{:05}", hash, run.number);
    return spec;
  }

  // The journal of a sweep also holds the failures that earlier commands have found in the same build.
  void add_earlier_sweep_failures() {
    for (const auto& [place, sweep] : scheduler_.sweeps()) {
      for (const auto& [key, failure] : sweep.report().failures) {
        const RunDirectory directory(sweep.directory() / failure.result.run);
        const bool is_kept = fs::exists(directory.results());
        Results results = is_kept ? results_in(directory) : Results();
        results.fingerprint = failure.result.fingerprint;
        results.failures = failure.result.failures;
        results.verdict = static_cast<checker::Verdict>(failure.result.verdict);
        complete_stored(results);
        ledger_.add({"earlier sweep",
                     campaign_.builds[place.second].name,
                     is_kept ? directory.path() : "",
                     {RunStatus::failed, RunEnd::checked, failure.result.reason, results}});
      }
    }
  }

  // False: the run needs the simulator, as when it stalls a thread, or it is one of a sweep and the time is up.
  bool repeat_in_real_time(RunSpec run, const RunOutcome& outcome) try {
    if (source_named(running_.at(run.id).plan).is_sweep && spent() > campaign_.budget) return false;
    require_venue(run.test.script, run.test.target.target, /*is_simulated=*/false);
    options_.say(fmt::format("repeating run {} in real time, because its simulation did not finish: {}", run.id,
                             outcome.reason));
    scheduler_.move_to_real_time(run.id);
    run.test.clock = {};
    run.test.command.clear();
    run.limits.timeout = limits_of(run.test).timeout;
    fs::remove(run.directory.native() + ".log");
    repeats_.emplace(run.id, run);
    return true;
  } catch (const std::runtime_error&) {
    return false;
  }

  void record(const RunSpec& run, RunOutcome outcome) {
    constexpr int max_failures_without_verdict = 8;
    if (scheduler_.chose_to_simulate(run.id) && outcome.status == RunStatus::harness_failure && run.rejection.empty()) {
      outcome = with_proven_violation(run, outcome);
      if (!outcome.results && outcome.end != RunEnd::crashed && repeat_in_real_time(run, outcome)) return;
    }
    scheduler_.interpret(run.id, run.directory, outcome);
    const NumberedRun numbered = scheduler_.running(run.id);
    const std::string& identity = campaign_.plans[numbered.plan].fits.at(numbered.build).identity;
    const RunDirectory directory(run.directory);
    if (outcome.results)
      identities_.at(identity).add_run(
          directory,
          options_.store / row_.folder / fmt::format("{}.{}{}", identity, options_.shard.k, identity_extension));
    fs::remove(directory.inputs());
    const bool passed = outcome.status == RunStatus::passed,
               harness_failed = outcome.status == RunStatus::harness_failure;
    RunRow row = std::move(running_.extract(run.id).mapped());
    if (fs::exists(run.directory)) row.workload = workloads::name_of(run.test.settings().workload);
    const Behaviors behaviors = coverage_.collect(numbered.build, run.directory);
    if (passed && source_named(row.plan).is_sweep) fs::remove_all(run.directory);
    if (outcome.results) ++checked_;
    if (!options_.scratch.empty()) move_to_store(run.directory, options_.store / row.folder);
    row = ledger_.add(row, outcome, behaviors);
    nemesis::FaultKinds::for_each([&]<typename Spec>(std::type_identity<Spec>) {
      if (outcome.results && run.test.capabilities().can({Spec{}}) && allowed_faults_.insert(Spec::Fault::name).second)
        index_.add_allowed_fault(row_.id, std::string(Spec::Fault::name));
    });
    index_.spend(row_.id, spent().count());
    const std::uint64_t expected = scheduler_.finish(run.id, outcome).disk_bytes;
    overhead_ = std::max(overhead_, row.bytes - std::min(row.bytes, expected));
    if (options_.has_new_failure(row)) reserved_ = study_reserve(campaign_);
    if (!passed) shrink_store(campaign_, options_.store, index_);
    if (harness_failed && checked_ == 0 && ++harness_failures_ >= max_failures_without_verdict)
      end_ = CampaignEnd::hopeless;
    if (options_.is_enough(row)) end_ = CampaignEnd::enough;
  }

  static void move_to_store(const std::string& from, const std::string& to) {
    fs::create_directories(fs::path(to).parent_path());
    for (const char* suffix : {"", ".log"}) {
      fs::remove_all(to + suffix);  // left by a campaign that was killed
      if (fs::exists(from + suffix)) move_directory(from + suffix, to + suffix);
    }
  }

  const Campaign& campaign_;
  const CampaignRow& row_;
  const CampaignOptions& options_;
  CampaignIndex& index_;
  Ledger& ledger_;
  std::map<std::string, BuildIdentity> identities_ = campaign_.identities;
  CoverageCollector coverage_{campaign_, row_, options_.store, options_.say};
  const Clock::time_point began_ = Clock::now();
  Clock::time_point shown_ = began_;
  nanoseconds reserved_{0};  // of the budget, for the study of new failures
  CampaignEnd end_ = CampaignEnd::done;
  RunScheduler scheduler_{campaign_,
                          {.seed = row_.seed,
                           .shard = options_.shard,
                           .missing = options_.missing,
                           .jobs = options_.batch.jobs,
                           .avoided = std::bind_front(&LocalCampaign::record_avoided, this),
                           .store = options_.store},
                          index_.brief_runs(row_.id)};
  std::map<std::uint64_t, RunRow> running_;
  std::map<std::uint64_t, RunSpec> repeats_;   // in real time, by number
  std::set<std::string> announced_;            // avoided features
  std::set<std::string_view> allowed_faults_;  // that the index has
  std::uint64_t overhead_ = 0;  // the most by which a run directory has exceeded the estimate of its data
  int harness_failures_ = 0;
  std::uint64_t checked_ = 0;  // how many runs reached a verdict
};

// Writes the report again, since the old one has links to files that are removed.
void leave_results_of(const RunDirectory& folder) {
  if (!fs::exists(folder.path())) return;
  if (!fs::exists(folder.results())) return leave_results(folder);
  if (!fs::exists(folder.history())) return;  // only the results and reports are left already
  const Results results = results_in(folder);
  HistoryDigest digest;
  for_each_event(folder, [&](const checker::Event& event) { digest.observe(event); });
  leave_results(folder);
  write_reports(results, digest, folder);
}

}  // namespace

CampaignEnd run_campaign(const Campaign& campaign, const CampaignRow& row, const CampaignOptions& options,
                         CampaignIndex& index, Ledger& ledger) {
  shrink_store(campaign, options.store, index);  // first, since the new runs may need that space
  index.prune(campaign.name);
  return LocalCampaign(campaign, row, options, index, ledger).run();
}

void shrink_store(const Campaign& campaign, const fs::path& store, CampaignIndex& index) {
  const auto oldest = std::chrono::system_clock::now() -
                      std::chrono::duration_cast<std::chrono::system_clock::duration>(campaign.keep.age);
  KeepRules rules = campaign.keep;
  const auto [runs, other_bytes] = index.kept_runs(campaign.name, utc_text(oldest), rules.size);
  rules.size -= other_bytes;
  std::set<fs::path> pages;
  for (const RetentionChange& change : retention_changes(runs, rules, utc_text(oldest))) {
    if (!is_of_a_run(change.run->folder)) {
      throw std::runtime_error(
          fmt::format("{}: the index locates run {} in \"{}\", which is not a run directory, so nothing there was "
                      "deleted; move the index file away to start a new index",
                      (store / "campaigns.sqlite").string(), change.run->number, change.run->folder));
    }
    const RunDirectory folder(fs::absolute(store) / change.run->folder);
    // Somebody has spent time on such a test, and may not have copied it yet.
    const bool has_shrunk_test =
        fs::exists(folder.regression()) || fs::exists(folder.shrunk_plan()) || fs::exists(folder.shrunk_scenario());
    if (change.kept == Kept::nothing && !has_shrunk_test) {
      fs::remove_all(folder.path());
    } else {
      leave_results_of(folder);
    }
    index.keep(change.run->id, change.kept, bytes_of(folder));
    pages.insert(folder.path().parent_path() / "campaign.html");
  }
  for (const fs::path& page : pages) {
    if (fs::exists(page)) write_file(page, without_dead_links(read_file(page), page.parent_path()));
  }
}

std::string utc_text(std::chrono::system_clock::time_point time) {
  return fmt::format("{:%Y-%m-%dT%H:%M:%SZ}", fmt::gmtime(std::chrono::system_clock::to_time_t(time)));
}

}  // namespace ordeal::harness
