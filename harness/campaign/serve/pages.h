// The pages of the server as HTML, made from what site.h has looked up. All texts are escaped, since the names of plans
// and builds, and what targets print, may be anything. The pages work without scripts: filters are forms, and the page
// of what runs now reloads itself. Pure; any thread.

#pragma once

#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "harness/campaign/index/campaign_index.h"
#include "harness/campaign/serve/active_runs.h"
#include "harness/campaign/summary/campaign_summary.h"
#include "harness/record/directory/store_files.h"

namespace ordeal::harness {

inline constexpr int rows_a_page = 50;

// The failures of the campaigns that a page mentions, by the directory of the campaign.
using CampaignFailures = std::map<std::string, std::vector<FailureGroup>>;

struct RunPage {
  RunFilter filter{};
  std::optional<CampaignRow> campaign{};  // the one that the filter names
  int number = 1;
  std::vector<RunRow> runs{};    // of this page
  std::vector<RunRow> latest{};  // the filter suggests their names
  bool has_more = false;         // there are older runs
  std::size_t unread = 0;        // runs that were not read yet, and may belong here
  CampaignFailures failures{};
};

// The folder of a run, or a folder below it.
struct DirectoryPage {
  std::string folder{};  // below the store
  bool is_run = false;   // it is the run's own folder, not one below it
  std::vector<StoreEntry> entries{};
  std::vector<std::pair<std::string, std::vector<StoreEntry>>> nodes{};  // only of a run: the entries of nodes/n1, ...
  std::optional<RunRow> run{};                                           // only of a run that was judged
};

// `campaigns` come from count_campaign(), the newest first.
std::string overview_page(const std::vector<ActiveRun>& playing, const std::vector<CampaignSummary>& campaigns,
                          const std::vector<RunRow>& runs, const CampaignFailures& failures = {});
std::string runs_page(const RunPage& page);
// `number`: of the page, from 1.
std::string campaigns_page(const std::vector<CampaignSummary>& campaigns, int number = 1, bool has_more = false,
                           const CampaignFailures& failures = {});
std::string campaign_page(const CampaignSummary& night);
std::string active_runs_page(const std::vector<ActiveRun>& playing);
std::string folder_page(const DirectoryPage& page);
// `text`: why the request is refused, and the cure.
std::string refusal_page(const std::string& title, const std::string& text);

// Merges two lists that have the newest runs first, and keeps the first `most`.
std::vector<RunRow> newest_of(const std::vector<RunRow>& some, const std::vector<RunRow>& others, std::size_t most);

}  // namespace ordeal::harness
