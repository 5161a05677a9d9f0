// Merges the parts of a campaign that several machines played (--shard) into one. One thread.

#pragma once

#include <cstdint>
#include <filesystem>
#include <optional>
#include <vector>

#include "harness/campaign/index/campaign_index.h"

namespace ordeal::harness {

struct MergeOptions {
  std::optional<std::uint64_t> seed{};               // every store must have this seed
  std::optional<std::vector<KnownFailure>> known{};  // replaces the known failures of the stores' campaigns
};

// Copies the newest campaign of each store, with its run folders, problems and known failures, into a new one in the
// store `into`, whose index is `index`. Shards that are missing or unfinished become problems. Throws ConfigError if a
// store has no campaign, if the campaigns differ in name, seed, definition or number of shards, or if they overlap.
CampaignRow merge_campaigns(const std::vector<std::filesystem::path>& stores, const std::filesystem::path& into,
                            const MergeOptions& options, CampaignIndex& index);

// Moves the runs of the newest campaign in the store `from`, with their folders and its problems, into `campaign` of
// the store `into`, which must be on the same disk. Runs that were moved already are passed over, so a call that was
// killed can simply be repeated.
void take_runs(const std::filesystem::path& from, const std::filesystem::path& into, const CampaignRow& campaign,
               CampaignIndex& index);

}  // namespace ordeal::harness
