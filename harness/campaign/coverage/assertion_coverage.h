// Which assertions of the Antithesis SDK the runs of a campaign have satisfied. Pure; any thread.

#pragma once

#include <string>

#include "harness/campaign/summary/campaign_summary.h"
#include "harness/report/html/markup.h"

namespace ordeal::harness {

// Both are empty if the target has reported no assertion that counts as coverage.
std::string assertion_summary(const CampaignSummary& night);
Markup assertion_table(const CampaignSummary& night);

}  // namespace ordeal::harness
