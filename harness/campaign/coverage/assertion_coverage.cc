#include "harness/campaign/coverage/assertion_coverage.h"

#include <fmt/format.h>

#include <algorithm>

#include "harness/report/table.h"
#include "harness/text/quantities.h"
#include "harness/verdict/command_check.h"
#include "harness/verdict/run_coverage.h"
#include "harness/verdict/sdk_finding.h"
#include "nemesis/inject/control.h"

namespace ordeal::harness {
namespace {

struct DeclaredPoints {
  std::string_view prefix;
  const char *title, *noun, *verb, *column, *never;
};
constexpr DeclaredPoints declared_points[]{
    {sdk_point_prefix, "Antithesis SDK", "coverage point", "reached", "assertion", "never satisfied"},
    {activity_point_prefix, "Activities", "kind", "seen", "activity", "never seen"},
    {command_point_prefix, "Test commands", "command", "succeeded", "command", "never succeeded"},
    {nemesis::failpoint_prefix, "Failpoints", "enabled point", "hit", "failpoint", "never hit"}};

std::vector<ReportTable> declared_point_tables(const CampaignSummary& night) {
  std::vector<ReportTable> tables;
  for (const DeclaredPoints& kind : declared_points) {
    std::vector<CampaignCoveragePoint> points = night.situations;
    std::erase_if(points, [&](const CampaignCoveragePoint& point) { return !point.name.starts_with(kind.prefix); });
    if (points.empty()) continue;
    std::ranges::stable_sort(points, {}, &CampaignCoveragePoint::runs);
    const auto reached =
        std::ranges::count_if(points, [](const CampaignCoveragePoint& point) { return point.runs > 0; });
    tables.push_back(
        {.caption = fmt::format("{}: {} of {} {}.", kind.title, reached, counted(points.size(), kind.noun), kind.verb),
         .columns = {{kind.column}, {"runs", "number"}},
         .rest_in = "campaign.json"});
    for (const CampaignCoveragePoint& point : points)
      tables.back().add({point.name.substr(kind.prefix.size()), point.runs > 0 ? grouped(point.runs) : kind.never});
  }
  return tables;
}

}  // namespace

std::string assertion_summary(const CampaignSummary& night) {
  std::string summary;
  for (const ReportTable& table : declared_point_tables(night)) summary += (summary.empty() ? "" : " ") + table.caption;
  return summary;
}

Markup assertion_table(const CampaignSummary& night) {
  Markup html;
  for (const ReportTable& table : declared_point_tables(night)) html += table.html();
  return html;
}

}  // namespace ordeal::harness
