#include "harness/campaign/merge.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "harness/campaign/moved_folder.h"
#include "harness/config/config_error.h"

namespace ordeal::harness {
namespace {

namespace fs = std::filesystem;

struct Part {
  fs::path store;
  CampaignRow campaign;
  std::vector<RunRow> runs;
};

Part part_in(const fs::path& store) {
  if (!fs::exists(store / "campaigns.sqlite")) {
    throw ConfigError(fmt::format("{}: holds no campaign; give the --store of one", store.string()));
  }
  CampaignIndex index(store);
  const std::vector<CampaignRow> newest = index.nights("", 1);
  if (newest.empty()) throw ConfigError(fmt::format("{}: its index holds no campaign", store.string()));
  return {.store = store, .campaign = newest.front(), .runs = index.runs(newest.front().id)};
}

void refuse_what_does_not_fit(const std::vector<Part>& parts) {
  std::map<std::uint64_t, fs::path> numbers;
  for (const Part& part : parts) {
    if (part.campaign.name != parts.front().campaign.name) {
      throw ConfigError(fmt::format("{} holds the campaign {}, and {} {}; merge parts of one", part.store.string(),
                                    part.campaign.name, parts.front().store.string(), parts.front().campaign.name));
    }
    for (const RunRow& run : part.runs) {
      const auto [first, is_new] = numbers.emplace(run.number, part.store);
      if (is_new) continue;
      throw ConfigError(fmt::format("{} and {} both hold run {}; give each machine its own --shard",
                                    first->second.string(), part.store.string(), run.number));
    }
  }
}

// All that the runs left: their folders, and what those without results printed. Lists the campaign's folder only once,
// since on a network disk each question about a single file is slow.
std::vector<fs::path> remnants_of(const Part& part) {
  std::set<fs::path> names;
  for (const RunRow& run : part.runs) names.insert(fs::path(run.folder).filename());
  std::vector<fs::path> remnants;
  std::error_code no_run_began;
  for (const fs::directory_entry& entry : fs::directory_iterator(part.store / part.campaign.folder, no_run_began)) {
    if (names.contains(entry.path().stem())) remnants.push_back(entry.path());
  }
  return remnants;
}

}  // namespace

CampaignRow merge_campaigns(const std::vector<fs::path>& stores, const fs::path& into, CampaignIndex& index) {
  std::vector<Part> parts;
  for (const fs::path& store : stores) parts.push_back(part_in(store));
  refuse_what_does_not_fit(parts);
  CampaignRow merged = parts.front().campaign;
  bool whole = true;
  for (const Part& part : parts) {
    merged.started = std::min(merged.started, part.campaign.started);
    merged.ended = std::max(merged.ended, part.campaign.ended);
    merged.spent_s = std::max(merged.spent_s, part.campaign.spent_s);
    whole = whole && !part.campaign.ended.empty();
  }
  if (!whole) merged.ended.clear();
  for (int attempt = 2; fs::exists(into / merged.folder); ++attempt) {
    merged.folder = fmt::format("{}-{}", parts.front().campaign.folder, attempt);
  }
  fs::create_directories(into / merged.folder);
  merged.id = index.begin_campaign(merged);
  index.spend(merged.id, merged.spent_s);
  for (const Part& part : parts) {
    for (const fs::path& from : remnants_of(part)) {
      const fs::path to = into / merged.folder / from.filename();
      fs::is_directory(from) ? copy_folder(from, to) : fs::copy(from, to);
    }
    index.add_runs_of(part.store, part.campaign, merged);
  }
  return merged;
}

void take_runs(const fs::path& from, const fs::path& into, const CampaignRow& campaign, CampaignIndex& index) {
  const Part part = part_in(from);
  index.add_runs_of(from, part.campaign, campaign);
  for (const fs::path& remnant : remnants_of(part)) fs::rename(remnant, into / campaign.folder / remnant.filename());
  CampaignIndex(from).keep_no_folder_of(part.campaign.id);
}

}  // namespace ordeal::harness
