#include "harness/campaign/coverage/assertion_coverage.h"

#include <fmt/format.h>

#include <algorithm>

#include "harness/report/table.h"
#include "harness/text/quantities.h"
#include "harness/verdict/sdk_finding.h"

namespace ordeal::harness {
namespace {

std::vector<NightSituation> assertions_rarest_first(const Night& night) {
  std::vector<NightSituation> points = night.situations;
  std::erase_if(points, [](const NightSituation& point) { return !point.name.starts_with(sdk_point_prefix); });
  std::ranges::stable_sort(points, {}, &NightSituation::runs);
  return points;
}

}  // namespace

std::string assertion_summary(const Night& night) {
  const std::vector<NightSituation> points = assertions_rarest_first(night);
  if (points.empty()) return "";
  const auto reached = std::ranges::count_if(points, [](const NightSituation& point) { return point.runs > 0; });
  return fmt::format("Antithesis SDK: {} of {} reached.", reached, counted(points.size(), "coverage point"));
}

Markup assertion_table(const Night& night) {
  ReportTable table{
      .caption = assertion_summary(night), .columns = {{"assertion"}, {"runs", "number"}}, .rest_in = "campaign.json"};
  for (const NightSituation& point : assertions_rarest_first(night))
    table.add({point.name.substr(sdk_point_prefix.size()), point.runs > 0 ? grouped(point.runs) : "never satisfied"});
  return table.html();
}

}  // namespace ordeal::harness
