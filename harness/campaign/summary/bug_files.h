// Completes the record of a campaign's bugs once its runs have ended. One thread.

#pragma once

#include <filesystem>

#include "harness/campaign/summary/campaign_summary.h"

namespace ordeal::harness {

// Remembers the bugs in the index, compares their early runs with the runs that have passed since, and writes a brief
// for each bug. A run directory that cannot be read only causes a warning.
void write_bug_files(const CampaignSummary& campaign, const std::filesystem::path& store);

}  // namespace ordeal::harness
