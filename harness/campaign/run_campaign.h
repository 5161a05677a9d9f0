// Executes a campaign as a batch: starts runs until its budget, its seeds or the disk are used up, and adds each run to
// the index when it ends. Main thread only.

#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <set>
#include <string>
#include <vector>

#include "harness/batch/run_batch.h"
#include "harness/campaign/campaign.h"
#include "harness/campaign/index/campaign_index.h"
#include "harness/campaign/ledger.h"
#include "harness/campaign/numbered_run.h"

namespace ordeal::harness {

struct CampaignOptions {
  BatchOptions batch{};
  std::filesystem::path store;
  std::vector<std::filesystem::path> binaries{};  // for each build; empty: the target's own
  std::set<std::size_t> missing{};                // builds that could not be made; their runs are skipped
  Shard shard{};
  std::filesystem::path scratch{};  // where runs are executed, on a disk of this machine; empty: in the store
  std::function<bool(const RunRow& run)> is_enough;  // true: the campaign ends after this run
  std::function<void(const std::string& line)> say;
  std::function<bool(const RunRow& run)> has_new_failure = [](const RunRow& run) { return !run.failures.empty(); };
  std::function<std::vector<KnownPattern>(const std::string& target)> known{};  // for Test::known
};

// hopeless: none of the first runs came to a verdict.
enum class CampaignEnd : std::uint8_t { done, enough, interrupted, disk_full, hopeless };

// `row` must be in the index. Runs of it that have already ended are not repeated. If the campaign is interrupted, its
// running runs get time to end, but only those that have failed by then are added to the index.
CampaignEnd run_campaign(const Campaign& campaign, const CampaignRow& row, const CampaignOptions& options,
                         CampaignIndex& index, Ledger& ledger);

// Removes what the campaign's rules do not allow to be kept, and the links to it in the stored pages.
void shrink_store(const Campaign& campaign, const std::filesystem::path& store, CampaignIndex& index);

std::string utc_text(std::chrono::system_clock::time_point time);  // "2026-12-18T05:57:09Z"

}  // namespace ordeal::harness
