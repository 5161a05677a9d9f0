#include "harness/campaign/summary/campaign_summary.h"

#include <fmt/chrono.h>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>
#include <ctime>
#include <map>
#include <set>

#include "checker/coverage/situations.h"
#include "harness/campaign/build_identity.h"
#include "harness/campaign/numbered_run.h"
#include "harness/campaign/summary/bug_identity.h"
#include "harness/campaign/summary/regressions.h"
#include "harness/campaign/summary/search_depth.h"
#include "harness/campaign/sweep/campaign_sweeps.h"
#include "harness/text/escape.h"

namespace ordeal::harness {
namespace {

std::string month_before(const std::string& today) {
  std::tm time{};
  ::strptime(today.c_str(), "%F", &time);
  time.tm_mday -= 30;
  return fmt::format("{:%F}", fmt::gmtime(::timegm(&time)));
}

std::vector<FailureGroup> groups_of(CampaignIndex& index, const CampaignRow& campaign,
                                    const std::vector<KnownFailure>& known, const std::string& today) {
  const auto passed = [&](const std::string& target) {
    return passed_runs_near(index.store() / campaign.folder, target);
  };
  return group_failures(index.runs(campaign.id, RunStatus::failed),
                        {.find_known = [&](const RunFailure& one,
                                           const std::string& target) { return find_known(known, one, target, today); },
                         .passed_runs = passed});
}

std::vector<TrendRow> trend_of(CampaignIndex& index, const CampaignRow& night) {
  struct Sum {
    TrendRow row;
    double load_s = 0;
    std::uint64_t ok = 0;
  };
  std::map<std::string, Sum> builds;
  for (const RunTally& tally : index.tallies(night.id)) {
    Sum& sum = builds[tally.build];
    const auto runs = static_cast<int>(tally.runs);
    sum.row.runs += runs;
    sum.row.failed += tally.outcome == RunStatus::failed ? runs : 0;
    sum.row.silent += is_conclusive(tally.outcome) ? 0 : runs;
    sum.row.longest_stall_s = std::max(sum.row.longest_stall_s, tally.longest_stall_s);
    sum.load_s += tally.load_s;
    sum.ok += tally.ok_operations;
  }
  std::vector<TrendRow> rows;
  for (auto& [build, sum] : builds) {
    sum.row.night = night.started;
    sum.row.build = build;
    if (sum.load_s > 0) sum.row.ok_per_second = static_cast<double>(sum.ok) / sum.load_s;
    sum.row.first_verdict_s = index.median_first_verdict_s(night.id, build);
    rows.push_back(sum.row);
  }
  return rows;
}

std::vector<PlanTally> tally_plans(const std::vector<RunTally>& sums) {
  std::map<std::pair<std::string, std::string>, PlanTally> tallies;
  for (const RunTally& sum : sums) {
    PlanTally& tally = tallies.try_emplace({sum.plan, sum.build}, PlanTally{sum.plan, sum.build}).first->second;
    (sum.outcome == RunStatus::failed ? tally.failed
     : is_conclusive(sum.outcome)     ? tally.passed
                                      : tally.inconclusive) += sum.runs;
  }
  std::vector<PlanTally> rows;
  std::map<std::string, std::uint64_t> failed;  // by plan, so that its builds stay side by side
  for (const auto& [key, tally] : tallies) {
    rows.push_back(tally);
    failed[tally.plan] += tally.failed;
  }
  std::ranges::stable_sort(rows, std::greater(), [&](const PlanTally& row) { return failed.at(row.plan); });
  return rows;
}

// The index may hold one that another version has counted.
checker::Situation situation_called(std::string_view name) {
  const auto found = std::ranges::find(checker::situations(), name, &checker::Situation::name);
  return found != checker::situations().end() ? *found : checker::Situation{.name = name, .words = name};
}

std::string why_never(const std::vector<std::string_view>& needed_faults, const std::vector<CoverageRow>& injected) {
  const auto is_needed = [&](const CoverageRow& fault) {
    return fault.times > 0 && std::ranges::count(needed_faults, fault.what) > 0;
  };
  if (needed_faults.empty() || std::ranges::any_of(injected, is_needed)) return "not reached in any run";
  return fmt::format("needs a fault that no run injected: {}", fmt::join(needed_faults, ", "));
}

void count_situations(CampaignIndex& index, CampaignSummary& night) {
  const std::vector<CoverageRow> under_faults = index.coverage(night.campaign.id, Covered::situations_under_faults);
  std::uint64_t times = 0;
  for (const CoverageRow& row : index.coverage(night.campaign.id, Covered::situations)) {
    const checker::Situation kind = situation_called(row.what);
    CampaignCoveragePoint situation{.name = row.what, .times = row.times, .runs = row.with_effect};
    const std::string prefix = row.what + "/";
    for (const CoverageRow& under : under_faults) {
      if (under.what.starts_with(prefix)) situation.under[under.what.substr(prefix.size())] = under.times;
    }
    if (row.times == 0) situation.why_never = why_never(kind.faults, night.faults);
    night.situations.push_back(std::move(situation));
    times += row.times;
  }
  const double minutes = night.campaign.spent_s / 60;
  if (minutes > 0)
    night.situations_a_minute = static_cast<std::uint64_t>(std::llround(static_cast<double>(times) / minutes));
}

// A known failure counts as long not seen only if the index goes back that far.
void sort_out_known(const std::vector<KnownFailure>& known, const std::string& today, CampaignIndex& index,
                    CampaignSummary& night) {
  const std::vector<SeenFailure> seen = index.failures_seen(night.campaign.name);
  std::ranges::stable_sort(night.failures, std::greater(), &FailureGroup::run_count);
  const std::vector<RecordedBug> recorded = index.recorded_bugs(night.campaign.name);
  identify_bugs(night.failures, recorded);
  std::int64_t first_with_bugs = night.campaign.id;
  for (const RecordedBug& bug : recorded) first_with_bugs = std::min(first_with_bugs, bug.campaign);
  for (FailureGroup& group : night.failures) {
    // Campaigns of earlier versions have recorded only fingerprints.
    const auto is_older = [&](const RunRow& run) {
      return std::ranges::any_of(seen, [&](const SeenFailure& one) {
        return one.first_campaign != 0 && one.first_campaign < first_with_bugs && one.fingerprint == run.fingerprint;
      });
    };
    group.seen_before = group.first_seen < night.campaign.started || std::ranges::all_of(group.runs, is_older);
  }
  std::ranges::stable_sort(night.failures, {}, [](const FailureGroup& group) {
    return std::tuple(group.is_known, urgency_of(group.runs.front().failures.front()), group.seen_before,
                      -std::ssize(group.runs));
  });
  const std::string long_ago = month_before(today);
  const bool looked_for_long = index.first_started() < long_ago;
  for (const KnownFailure& one : known) {
    const bool lately = std::ranges::any_of(seen, [&](const SeenFailure& failure) {
      return fingerprint_matches(one.failure, failure.fingerprint) && failure.last_seen >= long_ago;
    });
    const auto is_listed = [&](const FailureGroup& group) {
      return std::ranges::any_of(group.runs, [&](const RunRow& run) {
        return find_known({one}, run.failures.front(), run.target, today) != nullptr;
      });
    };
    if (!one.until.empty() && today > one.until) {
      night.expired.push_back(one);
    } else if (std::ranges::none_of(night.failures, is_listed)) {
      night.unused_known.push_back({one, !lately && looked_for_long});
    }
  }
}

}  // namespace

const char* status_of(const FailureGroup& group) {
  return group.is_known ? "known" : group.seen_before ? "recurring" : "new";
}

std::string folder_name(const RunRow& run) {
  return run.folder.substr(run.folder.rfind('/') + 1);
}

int CampaignSummary::new_failures() const {
  return static_cast<int>(std::ranges::count(failures, false, &FailureGroup::is_known));
}

CampaignSummary count_campaign(CampaignIndex& index, const CampaignRow& campaign) {
  CampaignSummary night{.campaign = index.campaign(campaign.id).value_or(campaign),
                        .harness_failures = index.runs(campaign.id, RunStatus::harness_failure),
                        .recorded_problems = index.problems(campaign.id)};
  std::map<std::string, bool> build_is_conclusive;
  std::set<std::string> workloads;
  const std::vector<RunTally> tallies = index.tallies(campaign.id);
  for (const RunTally& tally : tallies) {
    const auto runs = static_cast<int>(tally.runs);
    night.passed += tally.outcome == RunStatus::passed ? runs : 0;
    night.failed += tally.outcome == RunStatus::failed ? runs : 0;
    night.silent += tally.outcome == RunStatus::inconclusive ? runs : 0;
    build_is_conclusive[tally.build] |= is_conclusive(tally.outcome);
    night.load_s += tally.load_s;
    if (!tally.workload.empty()) workloads.insert(tally.workload);
    if (!tally.target.empty() && std::ranges::count(night.builds, tally.build, &TestedBuild::name) == 0)
      night.builds.push_back({.name = tally.build, .target = tally.target, .identity = tally.build_text});
  }
  for (const auto& [build, conclusive] : build_is_conclusive) {
    if (!conclusive) night.inconclusive_builds.push_back(build);
  }
  night.workloads = {workloads.begin(), workloads.end()};
  night.plans = tally_plans(tallies);
  night.untested = index.untested(campaign.id, /*failures_are_known=*/true);
  for (const std::string& entry : entries_in(night.campaign.definition)) {
    const bool has_run = source_named(entry).is_sweep || std::ranges::count(night.plans, entry, &PlanTally::plan) > 0;
    if (!has_run && night.campaign.shards.size() == night.campaign.shard_count) night.never_run.push_back(entry);
  }
  return night;
}

CampaignSummary summarize_campaign(CampaignIndex& index, const CampaignRow& campaign,
                                   const std::vector<KnownFailure>& known, const std::string& today) {
  CampaignSummary night = count_campaign(index, campaign);
  night.silent_runs = index.runs(campaign.id, RunStatus::inconclusive);
  night.avoided = index.avoided(campaign.id);
  night.failures = groups_of(index, campaign, known, today);
  sort_out_known(known, today, index, night);
  night.faults = index.coverage(campaign.id, Covered::faults);
  for (const CoverageRow& allowed : index.coverage(campaign.id, Covered::allowed_faults)) {
    if (!sums_by_kind(night.faults).contains(allowed.what)) night.faults.push_back(allowed);
  }
  for (const CoverageRow& row : index.coverage(campaign.id, Covered::missing))
    night.missing.push_back(valid_utf8(row.what));
  night.operations = index.coverage(campaign.id, Covered::operations);
  count_situations(index, night);
  const std::vector<BriefRun> runs = index.brief_runs(campaign.id);
  for (const BehaviorKind kind : {BehaviorKind::log_template, BehaviorKind::interruption}) {
    BehaviorCurve curve = behavior_curve(kind, index.behaviors(campaign.id, kind), runs);
    if (!curve.behaviors.empty()) night.curves.push_back(std::move(curve));
  }
  night.code_coverage = index.code_coverage(campaign.id);
  night.sweeps = sweep_pages_in(index.store() / night.campaign.folder);
  if (const std::string name = conflict_among_identities(index.store() / night.campaign.folder); !name.empty()) {
    night.recorded_problems.push_back(
        {.kind = ProblemKind::inconclusive,
         .subject = name,
         .text = fmt::format(
             "the runs tested different builds: {} differs between the shards, or changed during the campaign", name)});
  }
  if (night.new_failures() > 0) night.untested = index.untested(campaign.id, /*failures_are_known=*/false);
  const std::vector<GitBuild> builds = index.git_builds(campaign.id);
  std::vector<TestedCommit> commits;
  for (const CampaignRow& other : index.nights(campaign.name, campaigns_in_trend)) {
    if (other.started > campaign.started) continue;
    const std::vector<TrendRow> rows = trend_of(index, other);
    night.trend.insert(night.trend.end(), rows.begin(), rows.end());
    if (builds.empty() || night.new_failures() == 0) continue;
    const std::vector<RunRow> failed = index.runs(other.id, RunStatus::failed);
    for (const GitBuild& build : index.git_builds(other.id))
      commits.push_back(tested_commit(build, index.tallies(other.id), failed));
  }
  for (FailureGroup& group : night.failures) {
    if (!group.is_known) group.bisect = suggest_bisect(group.runs, builds, commits, index.store());
  }
  return night;
}

std::vector<FailureGroup> failures_of(CampaignIndex& index, const CampaignRow& campaign,
                                      const std::vector<KnownFailure>& known, const std::string& today) {
  CampaignSummary night{.campaign = campaign};
  night.failures = groups_of(index, campaign, known, today);
  if (!night.failures.empty()) sort_out_known(known, today, index, night);
  return std::move(night.failures);
}

}  // namespace ordeal::harness
