#include "harness/campaign/coverage/assertion_coverage.h"

#include <fmt/format.h>

#include <algorithm>

#include "harness/report/table.h"
#include "harness/text/quantities.h"
#include "harness/verdict/sdk_finding.h"

namespace ordeal::harness {
namespace {

std::vector<CampaignCoveragePoint> assertions_rarest_first(const CampaignSummary& night) {
  std::vector<CampaignCoveragePoint> points = night.situations;
  std::erase_if(points, [](const CampaignCoveragePoint& point) { return !point.name.starts_with(sdk_point_prefix); });
  std::ranges::stable_sort(points, {}, &CampaignCoveragePoint::runs);
  return points;
}

}  // namespace

std::string assertion_summary(const CampaignSummary& night) {
  const std::vector<CampaignCoveragePoint> points = assertions_rarest_first(night);
  if (points.empty()) return "";
  const auto reached = std::ranges::count_if(points, [](const CampaignCoveragePoint& point) { return point.runs > 0; });
  return fmt::format("Antithesis SDK: {} of {} reached.", reached, counted(points.size(), "coverage point"));
}

Markup assertion_table(const CampaignSummary& night) {
  ReportTable table{
      .caption = assertion_summary(night), .columns = {{"assertion"}, {"runs", "number"}}, .rest_in = "campaign.json"};
  for (const CampaignCoveragePoint& point : assertions_rarest_first(night))
    table.add({point.name.substr(sdk_point_prefix.size()), point.runs > 0 ? grouped(point.runs) : "never satisfied"});
  return table.html();
}

}  // namespace ordeal::harness
