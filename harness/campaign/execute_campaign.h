// A whole campaign: makes its builds, starts or resumes its runs, and studies its failures. Main thread only.
#pragma once

#include "harness/campaign/campaign_request.h"
#include "harness/campaign/summary/campaign_summary.h"

namespace ordeal::harness {

CampaignSummary execute_campaign(const CampaignRequest& flags);
CampaignSummary merge_stores(const CampaignRequest& flags);

}  // namespace ordeal::harness
