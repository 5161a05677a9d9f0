// What a campaign does with its new failures when its runs are over: the smallest run of each is played again, and
// shrunk, as far as the campaign asks for that. Only for the main thread.

#pragma once

#include <filesystem>

#include "harness/campaign/campaign.h"
#include "harness/campaign/night.h"

namespace ordeal::harness {

// Puts each result into the index when it is known, and passes over those that are there. A signal ends it.
void study_failures(const Campaign& campaign, const Night& night, const std::filesystem::path& store,
                    CampaignIndex& index);

}  // namespace ordeal::harness
