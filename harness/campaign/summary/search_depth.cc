#include "harness/campaign/summary/search_depth.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>
#include <map>

#include "checker/coverage/situations.h"
#include "harness/campaign/numbered_run.h"
#include "harness/text/escape.h"
#include "harness/text/quantities.h"
#include "nemesis/plan/fault.h"

namespace ordeal::harness {
namespace {

constexpr std::uint64_t min_runs = 20;
// See the rates in docs/results/bugs-found.md. A failure that occurs in 1 of n runs stays hidden for 3n runs with a
// probability of 5%.
constexpr std::uint64_t rare_bug_one_in = 1000, runs_for_rare_bug = 3 * rare_bug_one_in;

const CampaignCoveragePoint* find_point(const CampaignSummary& night, std::string_view name) {
  const auto found = std::ranges::find(night.situations, name, &CampaignCoveragePoint::name);
  return found == night.situations.end() ? nullptr : &*found;
}

// Of the build that has the fewest.
std::uint64_t count_runs(const CampaignSummary& night, std::uint64_t (*counts)(const PlanTally&)) {
  std::map<std::string, std::uint64_t> by_build;
  for (const PlanTally& row : night.plans) by_build[row.build] += counts(row);
  const auto fewest = std::ranges::min_element(by_build, {}, [](const auto& entry) { return entry.second; });
  return fewest == by_build.end() ? 0 : fewest->second;
}

// Only generated runs are independent samples. A known failure may have ended its run before another could show.
std::uint64_t independent_passes(const CampaignSummary& night) {
  if (!defines_search(night.campaign.definition)) return 0;
  return count_runs(night, [](const PlanTally& row) { return source_named(row.plan).is_search ? row.passed : 0; });
}

// Counts the faults that took effect.
std::uint64_t effective(const CampaignSummary& night, std::initializer_list<std::string_view> kinds) {
  std::uint64_t times = 0;
  for (const auto& [kind, sum] : sums_by_kind(night.faults))
    times += std::ranges::count(kinds, kind) > 0 ? sum.with_effect : 0;
  return times;
}

std::uint64_t crashes(const CampaignSummary& night) {
  return effective(night, {"kill", "power-failure", "crash-loop"});
}

std::vector<std::string> kinds_without_success(const CampaignSummary& night, bool only_requests) {
  constexpr std::uint64_t min_operations = 10, min_faults = 3;
  std::vector<std::string> kinds;
  for (const auto& [kind, sum] : sums_by_kind(night.operations)) {
    if (sum.with_effect == 0 && sum.times >= min_operations) kinds.push_back(valid_utf8(kind) + " operations");
  }
  for (const auto& [kind, sum] : sums_by_kind(night.faults)) {
    if (only_requests && nemesis::effect_of(kind) != nemesis::Effect::request) continue;
    if (sum.with_effect == 0 && sum.times >= min_faults)
      kinds.push_back(valid_utf8(kind) + (only_requests ? " requests" : " faults"));
  }
  return kinds;
}

}  // namespace

std::vector<RaftActivity> raft_activities(const CampaignSummary& night) {
  const auto hits = [&](std::string_view name) {
    const CampaignCoveragePoint* point = find_point(night, name);
    return point == nullptr ? std::nullopt : std::optional(point->times);
  };
  return {{"elections", hits(checker::election_under_load), "while clients were writing"},
          {"crashes", crashes(night), "kills and power failures"},
          {"partitions", effective(night, {"partition"}), "that dropped packets"},
          {"snapshots", hits("caught-up-by-snapshot"), "that a lagging node installed"},
          {"log truncations", hits("entries-truncated"), "that a status showed"},
          {"membership changes", effective(night, {"membership"}), "that took effect"}};
}

std::map<std::string, CoverageRow> sums_by_kind(const std::vector<CoverageRow>& rows) {
  std::map<std::string, CoverageRow> sums;
  for (const CoverageRow& row : rows) {
    CoverageRow& sum = sums[row.what.substr(0, row.what.find(' '))];
    sum.times += row.times;
    sum.with_effect += row.with_effect;
  }
  return sums;
}

std::string faults_without_effect(const CampaignSummary& night) {
  std::vector<std::string> kinds;
  for (const auto& [kind, sum] : sums_by_kind(night.faults)) {
    if (sum.with_effect == 0)
      kinds.push_back(fmt::format("{} ({})", kind, sum.times > 0 ? counted(sum.times, "attempt") : "not injected"));
  }
  return fmt::to_string(fmt::join(kinds, ", "));
}

std::vector<std::string> never_worked(const CampaignSummary& night) {
  return kinds_without_success(night, /*only_requests=*/false);
}

std::vector<std::string> broken_operations(const CampaignSummary& night) {
  const auto is_generated = [](const PlanTally& row) { return source_named(row.plan).is_search; };
  if (std::ranges::none_of(night.plans, is_generated)) return {};
  return kinds_without_success(night, /*only_requests=*/true);
}

std::vector<std::string> never_tried(const CampaignSummary& night) {
  std::vector<std::string> classes;
  if (!defines_search(night.campaign.definition) || night.passed == 0) return classes;
  if (crashes(night) == 0) classes.emplace_back("no node was killed");
  if (effective(night, {"partition"}) == 0) classes.emplace_back("no link was cut");
  if (effective(night, {"membership"}) == 0) classes.emplace_back("the members never changed");
  return classes;
}

std::vector<std::string> unreached_points(const CampaignSummary& night) {
  std::vector<std::string> sentences;
  if (night.situations.empty()) return sentences;  // no run has results
  for (const checker::Situation& situation : checker::situations()) {
    const CampaignCoveragePoint* point = find_point(night, situation.name);
    if (point != nullptr && point->times > 0) continue;
    const char* field = situation.needs == checker::Needs::leaders    ? "a leader"
                        : situation.needs == checker::Needs::commits  ? "status.commit_index"
                        : situation.needs == checker::Needs::log_ends ? "status.last_log_index"
                                                                      : "status.log_base";
    sentences.push_back(
        fmt::format("{} ({})", situation.words,
                    point != nullptr ? point->why_never : fmt::format("unknown: no run observed {}", field)));
  }
  if (const std::string kinds = faults_without_effect(night); !kinds.empty())
    sentences.push_back("faults that never took effect: " + kinds);
  return sentences;
}

bool is_too_short(const CampaignSummary& night) {
  const auto conclusive = [](const PlanTally& row) {
    return source_named(row.plan).is_sweep ? 0 : row.passed + row.failed;
  };
  return defines_search(night.campaign.definition) && count_runs(night, conclusive) < min_runs;
}

bool needs_more_time(const CampaignSummary& night) {
  return is_too_short(night) || (!night.never_run.empty() && !defines_search(night.campaign.definition));
}

std::string advised_budget(const CampaignSummary& night) {
  const std::uint64_t runs = independent_passes(night);
  if (runs == 0 || runs >= runs_for_rare_bug) return "";
  const double minutes = night.campaign.spent_s / 60 * runs_for_rare_bug / static_cast<double>(runs);
  return minutes > 120 ? fmt::format("{}h", std::ceil(minutes / 60))
                       : fmt::format("{}m", std::max(1.0, std::ceil(minutes)));
}

std::string search_length_advice(const CampaignSummary& night) {
  const std::uint64_t runs = independent_passes(night);
  if (runs == 0 || night.new_failures() > 0) return "";
  std::string text =
      runs < min_runs ? "This search is too short to rule out even a frequent failure."
                      : fmt::format("These {} would have found, with 95% confidence, a failure that occurs in 1 of {}.",
                                    counted(runs, "generated run"), counted(runs / 3, "run"));
  if (runs >= runs_for_rare_bug) return text;
  return text + fmt::format(
                    " A bug in a mature system may need {} runs to occur once. At this pace, finding it takes "
                    "at least --budget {}.",
                    grouped(rare_bug_one_in), advised_budget(night));
}

}  // namespace ordeal::harness
