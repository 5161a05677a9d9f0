// What a campaign's passes are worth: what it did to the cluster, what it never reached, and how long a search must be
// to mean something. Pure; any thread.

#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "harness/campaign/summary/campaign_summary.h"

namespace ordeal::harness {

struct RaftActivity {
  std::string name;                    // "elections"
  std::optional<std::uint64_t> times;  // nullopt: the target does not report enough to count it
  std::string note;                    // what exactly was counted
};

std::vector<RaftActivity> raft_activities(const CampaignSummary& night);

std::map<std::string, CoverageRow> sums_by_kind(const std::vector<CoverageRow>& rows);  // "kill leader" is a kill
// Lists the allowed kinds that never took effect: "disk-full (2 attempts), stop (not injected)".
std::string faults_without_effect(const CampaignSummary& night);

// The kinds of operations and faults that were tried too often to have failed by chance, and did not work in any run.
std::vector<std::string> never_worked(const CampaignSummary& night);
// Those that the target declares, such as backups, if generated tests have tried them. Other tests may expect failures.
std::vector<std::string> broken_operations(const CampaignSummary& night);
// The main classes of faults that a search lacks, such as "no node was killed".
std::vector<std::string> never_tried(const CampaignSummary& night);

// One sentence for each coverage point that no run reached, or that the target cannot show, and one for the kinds of
// faults that never took effect.
std::vector<std::string> unreached_points(const CampaignSummary& night);

// Whether it is a search with too few runs for the generators to try each of their activities once.
bool is_too_short(const CampaignSummary& night);

// Whether its passes mean little: it is too short, or is a list of tests of which some never ran.
bool needs_more_time(const CampaignSummary& night);

// The budget that a rare bug needs at this pace, such as "12h". Empty: the pace is unknown, or the search was that
// long.
std::string advised_budget(const CampaignSummary& night);

// Which failures the passes rule out, and the budget that a rare bug needs. Empty: it is no search, or has found a new
// failure.
std::string search_length_advice(const CampaignSummary& night);

}  // namespace ordeal::harness
