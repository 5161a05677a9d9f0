// Spends a campaign's budget: decides which of its numbered runs (numbered_run.h) are executed, for how long, and in
// which mode. Only its sweeps touch files. One thread.
//
// Each policy is a class of its own: CpuShares gives a number to one of the entries with a `share`, SeedChooser may
// replace its seed, LargeRunShare may skip it, SimulationShare chooses its mode, and a Sweep supplies its next attempt.

#pragma once

#include <chrono>
#include <cstdint>
#include <deque>
#include <functional>
#include <limits>
#include <map>
#include <optional>
#include <set>
#include <vector>

#include "harness/batch/machine_use.h"
#include "harness/campaign/cpu_shares.h"
#include "harness/campaign/seed_chooser.h"
#include "harness/campaign/sweep/campaign_sweeps.h"
#include "harness/campaign/time_shares.h"

namespace ordeal::harness {

struct SchedulerOptions {
  std::uint64_t seed = 0;  // of the campaign
  Shard shard{};
  std::set<std::size_t> missing{};  // builds that get no runs; not all
  int jobs = 0;                     // as in BatchOptions
  bool avoids_failures = true;
  std::function<void(const AvoidedRun&)> avoided = [](const AvoidedRun&) {};
  std::filesystem::path store{};  // for the journals of sweeps
  int cpus = usable_cpus();
};

class RunScheduler {
 public:
  // The campaign must outlive it. `done`: the runs that ended before the campaign was resumed, by ascending number.
  RunScheduler(const Campaign& campaign, SchedulerOptions options, const std::vector<BriefRun>& done = {});

  // The run that start() would return; nullptr: there is none for now. A new run may use `spare_bytes` of the disk.
  const ScheduledRun* peek(std::uint64_t spare_bytes = std::numeric_limits<std::uint64_t>::max());
  // Call it after peek() has returned a run. `left` is the rest of the budget, without the part that is
  // `reserved` for other work. The id is the run's number.
  RunSpec start(std::chrono::nanoseconds left, std::chrono::nanoseconds reserved = {});
  const NumberedRun& running(std::uint64_t number) const { return running_.at(number).run; }
  bool chose_to_simulate(std::uint64_t number) const {
    return running_.at(number).is_simulated && !campaign_.deterministic;
  }
  void move_to_real_time(std::uint64_t number) { running_.at(number).is_simulated = false; }
  // Call it before finish(). A run is inconclusive if it has missed its point, or has met a limit of a simulation that
  // the user did not ask for.
  void interpret(std::uint64_t number, const std::filesystem::path& directory, RunOutcome& outcome);
  // Returns the profile of that run.
  RunProfile finish(std::uint64_t number, const RunOutcome& outcome);

  std::chrono::nanoseconds usual_length() const;  // the mean over the finished runs, apart from long generated scripts
  std::uint64_t reserved_bytes() const;           // of the disk, for the running runs
  const CampaignSweeps& sweeps() const { return sweeps_; }

 private:
  NumberedRun assign_by_share(NumberedRun first);
  void schedule_round(const NumberedRun& first, std::uint64_t spare_bytes);
  bool is_sweep(const NumberedRun& run) const { return campaign_.plans[run.plan].source().is_sweep; }
  Sweep& sweep_of(const NumberedRun& run) { return sweeps_.at({run.plan, run.build}); }
  bool should_simulate(const ScheduledRun& next);
  RunSpec spec_of(const ScheduledRun& next) const;

  const Campaign& campaign_;
  const SchedulerOptions options_;
  std::map<std::uint64_t, NumberedRun> done_;  // by number
  SeedChooser seeds_{campaign_, options_.avoided};
  std::uint64_t next_number_ = 1;
  std::deque<ScheduledRun> queue_;
  std::map<std::uint64_t, ScheduledRun> running_;
  LargeRunShare large_runs_;
  int short_runs_ = 0;
  CampaignSweeps sweeps_;
  CpuShares shares_{campaign_};
  std::map<std::size_t, std::uint64_t> next_seeds_;  // by plan, for those with a share
  std::optional<std::chrono::nanoseconds> left_;     // of the budget, at the last start
  std::chrono::nanoseconds reserved_{0};             // likewise
  SimulationShare simulations_;
};

}  // namespace ordeal::harness
