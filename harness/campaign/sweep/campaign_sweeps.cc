#include "harness/campaign/sweep/campaign_sweeps.h"

#include <fmt/format.h>

#include <algorithm>

#include "harness/record/directory/run_directory.h"

namespace ordeal::harness {

CampaignSweeps open_sweeps(const Campaign& campaign, SweepOptions options) {
  CampaignSweeps sweeps;
  options.runs_between_surveys = 10;
  std::map<std::string, int> owners;
  for (std::size_t position = 0; position < campaign.plans.size(); ++position) {
    const CampaignPlan& plan = campaign.plans[position];
    const RunSource& source = plan.source();
    for (const auto& [build, fit] : plan.fits) {
      if (!source.is_sweep || (source.needs_simulation() && !fit.can_simulate)) continue;
      TestRequest request = fit.source.request;
      request.seed = 0;  // the same scripts in every campaign, so that each continues the one before
      request.deterministic |= source.needs_simulation();  // so what the machine lacks in real time does not matter
      const Test test = fit.source.load(request);
      options.owner = fmt::format("{}-build-{}", campaign.name, build + 1);
      if (const int twin = ++owners[plan.name + options.owner]; twin > 1) options.owner += fmt::format("-{}", twin);
      options.aims = plan.aims;
      sweeps.try_emplace({position, build},
                         SweepSubject{test, generated_scripts(test, source.takes_images), source.takes_images},
                         options);
    }
  }
  return sweeps;
}

void write_sweep_pages(const Campaign& campaign, const CampaignSweeps& sweeps, const Shard& shard,
                       const std::filesystem::path& directory) {
  for (const auto& [place, sweep] : sweeps) {
    const auto [plan, build] = place;
    SweepReport report = sweep.report();
    for (auto& [key, failure] : report.failures) failure.result.run.clear();  // the campaign's page has the links
    const std::string stem = directory / fmt::format("{}{}-{}-{}", sweep_page_prefix, plan + 1, build + 1, shard.k);
    std::string title = report.images ? "Crash images" : "Sweep";
    if (campaign.builds.size() > 1) title += " of " + campaign.builds[build].name;
    if (shard.n > 1) title += fmt::format(", shard {}", shard.k);
    write_file(stem + ".html", report.html());
    write_file(stem + ".txt", title + ": " + report.headline());
  }
}

std::vector<SweepPage> sweep_pages_in(const std::filesystem::path& directory) {
  std::vector<SweepPage> pages;
  std::error_code was_deleted;
  for (const std::filesystem::path& file : std::filesystem::directory_iterator(directory, was_deleted)) {
    if (file.stem().string().starts_with(sweep_page_prefix) && file.extension() == ".txt")
      pages.push_back({file.stem().string() + ".html", read_file(file)});
  }
  std::ranges::sort(pages, {}, &SweepPage::file);
  return pages;
}

}  // namespace ordeal::harness
