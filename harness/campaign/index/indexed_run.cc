#include "harness/campaign/index/indexed_run.h"

#include <algorithm>

namespace ordeal::harness {

IndexedRun indexed_run(const RunDirectory& folder) {
  const std::filesystem::path path = std::filesystem::canonical(folder.path());  // STORE/campaigns/NAME/TIME/NUMBER
  const std::filesystem::path series = path.parent_path().parent_path(), store = series.parent_path().parent_path();
  if (series.parent_path().filename() != "campaigns" || !std::filesystem::exists(store / "campaigns.sqlite")) return {};
  CampaignIndex index(store);
  for (const CampaignRow& campaign : index.nights(series.filename(), INT32_MAX)) {
    if (store / campaign.folder != path.parent_path()) continue;
    const std::vector<GitBuild> builds = index.git_builds(campaign.id);
    for (const RunRow& run : index.runs(campaign.id)) {
      if (store / run.folder != path) continue;
      const auto build = std::ranges::find(builds, run.build, &GitBuild::name);
      return {run.replays, build == builds.end() ? std::nullopt : std::optional(*build)};
    }
  }
  return {};
}

}  // namespace ordeal::harness
