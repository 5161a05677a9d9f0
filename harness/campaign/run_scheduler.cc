#include "harness/campaign/run_scheduler.h"

#include <algorithm>
#include <span>
#include <string>
#include <utility>

#include "nemesis/plan/draw.h"

namespace ordeal::harness {

RunScheduler::RunScheduler(const Campaign& campaign, SchedulerOptions options, const std::vector<BriefRun>& done)
    : campaign_(campaign),
      options_(std::move(options)),
      sweeps_(open_sweeps(campaign, {.store = options_.store, .seed = options_.seed, .shard = options_.shard})) {
  for (const BriefRun& row : done) {
    const auto plan = std::ranges::find(campaign.plans, row.plan, &CampaignPlan::name) - campaign.plans.begin();
    if (row.number <= last_numbered_run)
      done_[row.number] = {row.number, static_cast<std::size_t>(plan), (row.number - 1) % campaign.builds.size(),
                           row.seed};
  }
  // The index does not record overload, so runs without a verdict are not held against their features.
  for (const BriefRun& row :
       std::span(done).last(std::min(done.size(), FeatureFilter::window * campaign.builds.size()))) {
    std::optional<NumberedRun> run = numbered_run(campaign, options_.seed, row.number);
    if (run && done_.contains(row.number) && shares_.includes(done_.at(row.number).plan)) run = done_.at(row.number);
    if (!run || is_sweep(*run) || !is_conclusive(row.outcome) || campaign.plans[run->plan].name != row.plan) continue;
    RunFailure failure{.fingerprint = row.fingerprint};
    if (!row.fingerprint.empty()) complete_stored(failure);
    seeds_.filter(run->build)
        .observe_verdict(seeds_.with_seed({{*run}}, row.seed).front().profile.features, failure.without_fault());
  }
}

const ScheduledRun* RunScheduler::peek(std::uint64_t spare_bytes) {
  // Without another endless plan, a sweep that waits or is complete would skip numbers forever.
  constexpr int max_skipped = 1000;
  const auto is_endless = [](const CampaignPlan& plan) { return plan.times == 0 && !plan.source().is_sweep; };
  const std::uint64_t first_number = next_number_;
  for (int skipped = 0; queue_.empty(); next_number_ += campaign_.builds.size()) {
    if (!options_.shard.has(next_number_, campaign_.builds.size())) continue;
    // Deriving a run from its number is slow, and a resumed campaign has ended most rounds.
    const auto ended =
        std::distance(done_.lower_bound(next_number_), done_.lower_bound(next_number_ + campaign_.builds.size()));
    if (ended == std::ssize(campaign_.builds)) continue;
    std::optional<NumberedRun> first = numbered_run(campaign_, options_.seed, next_number_);
    if (!first) return nullptr;
    if (shares_.includes(first->plan)) first = assign_by_share(*first);
    if (is_sweep(*first) && done_.upper_bound(next_number_) == done_.end() && ++skipped > max_skipped &&
        std::ranges::none_of(campaign_.plans, is_endless)) {
      next_number_ = first_number;
      return nullptr;
    }
    schedule_round(*first, spare_bytes);
  }
  return &queue_.front();
}

NumberedRun RunScheduler::assign_by_share(NumberedRun first) {
  const auto begun = done_.lower_bound(first.number);
  if (begun != done_.end() && begun->first < first.number + campaign_.builds.size()) {
    if (shares_.includes(begun->second.plan)) first.plan = begun->second.plan;
    return first;
  }
  const auto is_ready = [&](std::size_t plan) {
    return !is_sweep({.plan = plan}) || std::ranges::any_of(sweeps_, [&](auto& entry) {
      return entry.first.first == plan && entry.second.has_next();
    });
  };
  first.plan = shares_.next(is_ready).value_or(first.plan);
  for (const auto& [place, sweep] : sweeps_) {  // No other run is as likely to fail.
    if (sweep.confirms_next()) first.plan = place.first;
  }
  shares_.take_turn(first.plan);
  // The first seed of an entry depends on the number, so shards and resumed campaigns repeat no run.
  first.seed = next_seeds_.try_emplace(first.plan, nemesis::Draw(first.seed).next_seed() / 2).first->second++;
  return first;
}

void RunScheduler::schedule_round(const NumberedRun& first, std::uint64_t spare_bytes) {
  std::map<std::string, SeedChooser::Group> groups;  // by target
  std::map<std::string, std::uint64_t> begun_seeds;  // of the groups that an interruption has left incomplete
  for (NumberedRun run = first; run.build < campaign_.builds.size(); ++run.build, ++run.number) {
    const std::string& target = campaign_.builds[run.build].target;
    if (done_.contains(run.number)) {
      begun_seeds[target] = done_.at(run.number).seed;
    } else if (is_sweep(run)) {
      if (sweeps_.contains({run.plan, run.build}) && sweep_of(run).has_next()) queue_.push_back({.run = run});
    } else if (!options_.missing.contains(run.build)) {
      groups[target].push_back({.run = run});
    }
  }
  std::vector<RunProfile> running;
  for (const auto& [number, one] : running_) running.push_back(one.profile);
  const auto has_slot = [&](const RunProfile& next) {
    return large_runs_.admits(next, running, left_.value_or(campaign_.budget));
  };
  for (const auto& [target, group] : groups) {
    const bool was_skipped = done_.upper_bound(group.front().run.number) != done_.end();
    const SeedChooser::Group chosen =
        begun_seeds.contains(target)
            ? seeds_.with_seed(group, begun_seeds.at(target))
            : seeds_.choose(seeds_.with_seed(group, first.seed), {spare_bytes, has_slot, was_skipped});
    queue_.insert(queue_.end(), chosen.begin(), chosen.end());
  }
  std::ranges::sort(queue_, {}, [](const ScheduledRun& one) { return one.run.number; });
  if (!queue_.empty()) seeds_.note_progress();
}

bool RunScheduler::should_simulate(const ScheduledRun& next) {
  if (campaign_.deterministic) return true;
  if (is_sweep(next.run)) return campaign_.plans[next.run.plan].source().needs_simulation();
  return simulations_.includes(next.run.number - next.run.build) && next.profile.suits_simulation &&
         campaign_.plans[next.run.plan].fits.at(next.run.build).can_simulate;
}

RunSpec RunScheduler::start(std::chrono::nanoseconds left, std::chrono::nanoseconds reserved) {
  const std::chrono::nanoseconds newly_reserved = reserved - std::exchange(reserved_, reserved);
  const std::chrono::nanoseconds elapsed = std::exchange(left_, left).value_or(left) - left - newly_reserved;
  simulations_.pass(elapsed, options_.jobs > 0 ? std::min(options_.jobs, options_.cpus) : options_.cpus);
  ScheduledRun& next = running_[queue_.front().run.number] = queue_.front();
  queue_.pop_front();
  next.is_simulated = should_simulate(next);
  simulations_.running = std::ranges::count_if(running_, [](const auto& entry) { return entry.second.is_simulated; });
  // The crash images of a slow target could fill the budget, and leave no time to confirm what they have shown.
  RunSpec spec = is_sweep(next.run) ? sweep_of(next.run).start(next.run.number, left / 3) : spec_of(next);
  if (next.is_simulated && !campaign_.deterministic)  // the batch multiplies this timeout
    spec.limits.timeout = std::min(spec.limits.timeout, left + std::chrono::seconds(30)) / slowest_simulation;
  return spec;
}

RunSpec RunScheduler::spec_of(const ScheduledRun& next) const {
  constexpr std::chrono::nanoseconds min_time = std::chrono::seconds(5);  // a shorter run would be inconclusive
  constexpr int long_factor = 6;
  const auto& [run, profile, is_simulated] = next;
  const CampaignPlan& plan = campaign_.plans[run.plan];
  std::chrono::nanoseconds left = left_.value() / (is_simulated ? slowest_simulation : 1);  // the time limit is virtual
  const bool fills_all_slots = options_.jobs > 0 && options_.jobs <= std::ssize(campaign_.builds);
  if (profile.is_long && fills_all_slots && !profile.features.empty())
    left = std::min(left, campaign_.budget / LargeRunShare::one_in / std::ssize(campaign_.builds));
  // A generated script ends by itself at its time limit, so even an unexpectedly slow one is never taken for hung.
  const std::chrono::nanoseconds most = plan.timeout * (profile.is_long ? long_factor : 1);
  std::optional<std::chrono::nanoseconds> time_limit;
  if (plan.source().generate != nullptr)
    time_limit = std::chrono::ceil<std::chrono::seconds>(std::max(min_time, std::min(left, most)));
  TestSource source = plan.fits.at(run.build).source;
  source.request.deterministic = is_simulated;
  RunSpec spec = source.run(run.seed, time_limit);
  spec.id = run.number;
  spec.limits.is_long = profile.is_long;
  spec.limits.is_heavy = profile.is_heavy;
  if (time_limit) spec.limits.timeout = plan.timeout + *time_limit;
  return spec;
}

void RunScheduler::interpret(std::uint64_t number, const std::filesystem::path& directory, RunOutcome& outcome) {
  const ScheduledRun& ended = running_.at(number);
  if (is_sweep(ended.run)) sweep_of(ended.run).finish(number, directory, outcome);
  const bool has_met_limit = outcome.status == RunStatus::harness_failure && outcome.end != RunEnd::crashed;
  if (!has_met_limit || !chose_to_simulate(number)) return;
  outcome.status = RunStatus::inconclusive;
  outcome.reason =
      outcome.end == RunEnd::hung ? "the simulation took too long" : "in deterministic mode: " + outcome.reason;
}

RunProfile RunScheduler::finish(std::uint64_t number, const RunOutcome& outcome) {
  const auto [run, profile, is_simulated] = running_.extract(number).mapped();
  shares_.finish(run.plan, outcome.cpu);
  if (outcome.results) {
    if (profile.is_long || !is_simulated || campaign_.deterministic)
      (profile.is_long ? large_runs_.long_time : large_runs_.short_time) += outcome.results->ended;
    if (!profile.is_long) ++short_runs_;
  }
  if (is_sweep(run)) return profile;
  if (is_conclusive(outcome.status)) {
    seeds_.filter(run.build).observe_verdict(
        profile.features, options_.avoids_failures ? first_failure(*outcome.results).without_fault() : "");
  } else if (!outcome.saw_overload()) {  // otherwise the machine may be the cause
    seeds_.filter(run.build).observe_no_verdict(profile.features);
  }
  return profile;
}

std::chrono::nanoseconds RunScheduler::usual_length() const {
  return large_runs_.short_time / std::max(short_runs_, 1);
}

std::uint64_t RunScheduler::reserved_bytes() const {
  std::uint64_t bytes = 0;
  for (const auto& [number, one] : running_) bytes += one.profile.disk_bytes;
  return bytes;
}

}  // namespace ordeal::harness
