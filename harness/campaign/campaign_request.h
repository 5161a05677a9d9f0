// The flags of `ordeal campaign`, and what follows from them. One thread.

#pragma once

#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "harness/campaign/campaign.h"
#include "harness/campaign/numbered_run.h"
#include "harness/campaign/run_campaign.h"
#include "harness/campaign/shards/run_on_slurm.h"
#include "harness/campaign/summary/known_failures.h"

namespace ordeal::harness {

struct CampaignRequest {
  std::vector<std::string> words;  // the file; or "merge" and the stores
  std::string store = "store";
  std::string budget, explain, shrink, known, notify, shard, target;
  std::string scratch;              // a folder on a local disk in which runs are played
  std::string engine;               // "slurm"; empty: this machine plays
  int shards = 0;                   // in how many parts an engine plays
  std::vector<std::string> sbatch;  // additional options for sbatch, each like a part of its command line
  std::vector<std::string> built;   // NAME=PROGRAM: builds that exist already; without a program: left out
  std::vector<std::string> binaries, left_out;
  std::optional<std::uint64_t> seed;
  int jobs = 0;
  bool stop_on_failure = false;
  bool deterministic = false, real_time = false;
  bool resume = false;
  bool json = false;
};

// The campaign of the file, changed by the flags. Throws ConfigError, which names the flag, or the place in the file
// and the cure.
Campaign load_campaign(const CampaignRequest& flags);

Shard shard_of(const std::string& text);  // "3/16"; empty: the whole campaign

std::string today();                                                // in UTC, such as "2027-03-01"
std::vector<KnownFailure> known_failures(const std::string& file);  // an empty name: none

// What `--built` says about a build: its program, or an empty path if it is left out; nullopt: nothing.
std::optional<std::filesystem::path> built_already(const CampaignRequest& flags, const std::string& build);

// `shards` is 0 if this machine plays. Throws ConfigError when Slurm is missing, or when flags contradict each other.
SlurmOptions slurm_options(const CampaignRequest& flags);

// Throws ConfigError when a campaign would be resumed with another number of shards than it was begun with, since its
// runs are in the stores of those shards.
void refuse_another_engine(const CampaignRequest& flags, const CampaignRow& row);

// The command that plays a part of this campaign elsewhere, without --shard and --store. It draws the same runs, and
// uses the builds that were made here.
std::vector<std::string> command_of_shard(const CampaignRequest& flags, const Campaign& campaign, std::uint64_t seed,
                                          const CampaignOptions& options);

}  // namespace ordeal::harness
