// Plays a campaign on a cluster: each shard is an element of a Slurm job array. It has a store of its own below the
// campaign's folder, which all nodes must share. What the elements print is printed here, too. When all have ended,
// their runs are moved into the campaign. From the main thread only.
//
//   store/campaigns/night/20261224T220000Z/shards/3/       the store of the third shard, until the campaign is complete
//   store/campaigns/night/20261224T220000Z/shards/3.log    what it printed

#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "harness/campaign/run_campaign.h"

namespace ordeal::harness {

struct SlurmOptions {
  int shards = 1;
  std::vector<std::string> sbatch{};   // additional options; of two that contradict each other the later one counts
  std::vector<std::string> command{};  // what an element runs, without --shard, --store and --resume
};

// The number of shards with which this campaign was begun; 0: it was begun without shards.
int count_shards(const CampaignRow& row, const std::filesystem::path& store);

// Like run_campaign(). `row` may be a campaign that was interrupted, even by the loss of this machine: elements that
// still play are followed, the others are submitted again. Options for single runs have no effect here, since the
// elements get theirs from `slurm.command`. All jobs are cancelled when it returns or throws, and when this process is
// killed.
CampaignEnd run_on_slurm(const Campaign& campaign, const CampaignRow& row, const SlurmOptions& slurm,
                         const CampaignOptions& options, CampaignIndex& index);

}  // namespace ordeal::harness
