// What a campaign found, prepared for its reports. Plain values; any thread.

#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "harness/campaign/coverage/behavior_curve.h"
#include "harness/campaign/index/campaign_index.h"
#include "harness/campaign/summary/failure_groups.h"
#include "harness/campaign/summary/known_failures.h"

namespace ordeal::harness {

const char* status_of(const FailureGroup& group);  // "new", "recurring" or "known"

std::string folder_name(const RunRow& run);  // below the folder of its night

// The results of one build in one night.
struct TrendRow {
  std::string night;  // when the night began
  std::string build;
  int runs = 0, failed = 0, silent = 0;
  double ok_per_second = 0;    // averaged over all its load
  double longest_stall_s = 0;  // among all its runs
  double first_verdict_s = 0;  // median over the failures that were seen under load; 0: there were none
};

// How often a situation came up in all runs of a night.
struct CampaignCoveragePoint {
  std::string name;
  std::uint64_t times = 0, runs = 0;
  std::map<std::string, std::uint64_t> under{};  // how often by the kind of fault that was active
  std::string why_never{};                       // empty: it came up
};

// The runs of one plan on one build.
struct PlanTally {
  std::string plan{}, build{};
  std::uint64_t failed = 0, passed = 0, inconclusive = 0;  // harness failures count as inconclusive
};

// A build, as its runs recorded it.
struct TestedBuild {
  std::string name{}, target{};
  std::string identity{};  // build_text()
};

struct SweepPage {
  std::string file, headline;
};

// An entry of the `known` file that is in force, but matches no failure of the campaign.
struct UnusedEntry {
  KnownFailure entry{};
  bool is_long_unused = false;  // no campaign of the last 30 days has had such a failure
};

struct CampaignSummary {
  CampaignRow campaign{};
  int passed = 0, failed = 0, silent = 0;
  double load_s = 0;
  std::vector<FailureGroup> failures{};  // new ones first, then by urgency and frequency
  std::vector<RunRow> silent_runs{};     // runs that prove nothing, with the reason
  std::vector<std::string> workloads{};
  std::vector<CoverageRow> faults{}, operations{};
  std::vector<BehaviorCurve> curves{};  // those that are not empty
  std::vector<BuildCoverage> code_coverage{};
  std::vector<CampaignCoveragePoint> situations{};  // those that the target shows
  std::uint64_t situations_a_minute = 0;            // of the campaign's time, however many runs shared it
  std::vector<TrendRow> trend{};                    // the newest night first
  std::vector<UnusedEntry> unused_known{};
  std::vector<KnownFailure> expired{};  // known failures that count as new again
  std::vector<RunRow> harness_failures{};
  std::vector<std::string> inconclusive_builds{};  // builds that have runs, none of which passed or failed
  std::vector<Problem> recorded_problems{};        // outcome_of() adds those that follow from the runs
  std::vector<AvoidedFeature> avoided{};
  std::vector<std::string> missing{};  // as in Results, of any run
  std::vector<PlanTally> plans{};      // those with the most failed runs first
  std::vector<UntestedPart> untested{};
  std::vector<std::string> never_run{};  // entries of the campaign; a single shard has none
  std::vector<SweepPage> sweeps{};
  std::vector<TestedBuild> builds{};  // those that have results
  std::string next_command{};         // set by the caller that knows the store (campaign_report.h)

  int new_failures() const;  // how many groups are new
};

// Reads the campaign's current row from the index. `today`: "2026-12-18".
CampaignSummary summarize_campaign(CampaignIndex& index, const CampaignRow& campaign,
                                   const std::vector<KnownFailure>& known, const std::string& today);

// The part of summarize_campaign() that counts runs, and names builds and problems. This is much faster.
CampaignSummary count_campaign(CampaignIndex& index, const CampaignRow& campaign);

// Only the failures of summarize_campaign(), without `bisect`. This is much faster.
std::vector<FailureGroup> failures_of(CampaignIndex& index, const CampaignRow& campaign,
                                      const std::vector<KnownFailure>& known, const std::string& today);

}  // namespace ordeal::harness
