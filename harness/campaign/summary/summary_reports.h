// Writes the report of a night: as a page, as Markdown for a chat or an issue, as JUnit XML for a CI server, and as
// JSON for scripts. All present outcome_of() the night. Texts of users and targets are escaped. Pure; any thread.

#pragma once

#include <string>

#include "harness/campaign/summary/campaign_summary.h"
#include "harness/report/html/markup.h"
#include "harness/report/table.h"

namespace ordeal::harness {

// "2 new failures, 1 known; 9 of 323 runs failed, 311 passed, 3 inconclusive". The most serious problem, if there is
// one, comes first: "INCOMPLETE (shards 3-4 of 4 are missing); no new failure; 80 runs passed". The text is not
// escaped.
std::string headline(const CampaignSummary& night);

std::string tested_systems(const CampaignSummary& night);  // "etcd, raftd"; not escaped
std::string page_title(const CampaignSummary& night);      // "etcd: general"; not escaped

ReportTable plan_table(const std::vector<PlanTally>& plans);

// Links lead to folders beside the page.
std::string to_html(const CampaignSummary& night);
// The contents of that page's <main>, for use in another page at the same address. Links to runs lead to the file
// `run_page` in the run's folder, or to the folder itself if that is "".
Markup to_sections(const CampaignSummary& night, const char* run_page);
// `folder` contains the night's runs; written as a person would type it. Empty: there is none.
std::string to_markdown(const CampaignSummary& night, const std::string& folder);
// Has a failed test case for each new failure, a skipped one for each known failure, one with an error for each
// problem, and one for all runs that passed.
std::string to_junit(const CampaignSummary& night);
std::string to_json(const CampaignSummary& night);

}  // namespace ordeal::harness
