// Which of the target's SDK assertions, test commands and failpoints a campaign has covered. Pure; any thread.

#pragma once

#include <string>

#include "harness/campaign/summary/campaign_summary.h"
#include "harness/report/html/markup.h"

namespace ordeal::harness {

// Both are empty if the target has none of these.
std::string assertion_summary(const CampaignSummary& night);
Markup assertion_table(const CampaignSummary& night);

}  // namespace ordeal::harness
