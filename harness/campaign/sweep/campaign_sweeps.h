// The sweeps of a campaign: one for each such entry and each build that can run it. Their runs are ordinary runs of the
// campaign. Their pages are files in its directory, which a merge of shards copies. One thread.

#pragma once

#include <filesystem>
#include <map>
#include <string_view>

#include "harness/campaign/summary/campaign_summary.h"
#include "harness/campaign/sweep/sweep.h"

namespace ordeal::harness {

using CampaignSweeps = std::map<std::pair<std::size_t, std::size_t>, Sweep>;  // by plan and build

inline constexpr std::string_view sweep_page_prefix = "sweep-";

CampaignSweeps open_sweeps(const Campaign& campaign, SweepOptions options);
void write_sweep_pages(const Campaign& campaign, const CampaignSweeps& sweeps, const Shard& shard,
                       const std::filesystem::path& directory);
std::vector<SweepPage> sweep_pages_in(const std::filesystem::path& directory);

}  // namespace ordeal::harness
