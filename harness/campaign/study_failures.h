// What a campaign does after its runs: it explains, replays and shrinks one run of each new group of failures. Main
// thread only.

#pragma once

#include <filesystem>
#include <functional>

#include "harness/campaign/campaign.h"
#include "harness/campaign/ledger.h"
#include "harness/campaign/summary/campaign_summary.h"

namespace ordeal::harness {

// Puts each result into the index when it is known, and skips those that are there. A signal ends it.
void study_failures(const Campaign& campaign, const std::function<CampaignSummary()>& read_summary,
                    const std::filesystem::path& store, CampaignIndex& index, Ledger& ledger);

}  // namespace ordeal::harness
