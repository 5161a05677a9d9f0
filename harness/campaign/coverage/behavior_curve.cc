#include "harness/campaign/coverage/behavior_curve.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "harness/report/html/chart_frame.h"
#include "harness/report/table.h"
#include "harness/text/quantities.h"

namespace ordeal::harness {
namespace {

const char* curve_name(const BehaviorCurve& curve) {
  return curve.kind == BehaviorKind::log_template ? "Distinct log messages" : "Combinations of a fault and its timing";
}

Markup curve_chart(const BehaviorCurve& curve) {
  constexpr double top = 24, height = 130, bottom = top + height;
  const ChartFrame frame{.width = 420, .left = 48};
  const std::size_t total = curve.totals.back(), earlier_runs = curve.runs() - curve.recent_runs();
  const auto share = [](std::size_t part, std::size_t all) {
    return static_cast<double>(part) / static_cast<double>(std::max<std::size_t>(all, 1));
  };
  const auto x = [&](std::size_t runs) {
    return frame.left + share(runs, curve.runs()) * (frame.right_edge - frame.left);
  };
  const auto y = [&](std::size_t count) { return bottom - share(count, total) * height; };
  Svg svg;
  svg.rect(x(earlier_runs), top, frame.right_edge - x(earlier_runs), height, "shadow", "the last quarter of the runs");
  frame.draw_panel(svg, curve_name(curve), top, height);
  for (const std::size_t level : {std::size_t{0}, total / 2, total}) frame.draw_level(svg, y(level), grouped(level));
  for (const std::size_t runs : {std::size_t{0}, curve.runs() / 2})
    svg.text(x(runs), bottom + 16, "axis", grouped(runs), Svg::Anchor::middle);
  svg.text(frame.right_edge, bottom + 16, "axis", counted(curve.runs(), "run"), Svg::Anchor::end);
  std::string path = fmt::format("M{} {}", coordinate(x(0)), coordinate(y(0)));
  for (std::size_t runs = 1; runs <= curve.runs(); ++runs) {
    if (curve.totals[runs] > curve.totals[runs - 1] || runs == curve.runs())
      path += fmt::format("H{}V{}", coordinate(x(runs)), coordinate(y(curve.totals[runs])));
  }
  svg.path(path, "curve");
  return svg.finish(fmt::format("curve-{}", static_cast<int>(curve.kind)), frame.width, bottom + 24, curve_name(curve),
                    curve_summary(curve));
}

}  // namespace

BehaviorCurve behavior_curve(BehaviorKind kind, std::vector<FirstSeen> behaviors, const std::vector<BriefRun>& runs) {
  BehaviorCurve curve{.kind = kind, .behaviors = std::move(behaviors)};
  for (const BriefRun& run : runs) {
    const auto later = std::ranges::upper_bound(curve.behaviors, run.number, {}, &FirstSeen::run);
    curve.totals.push_back(static_cast<std::size_t>(later - curve.behaviors.begin()));
  }
  return curve;
}

const char* curve_trend(const BehaviorCurve& curve) {
  constexpr std::size_t enough_runs = 20;
  if (curve.behaviors.size() >= max_behaviors) return "limit reached";
  if (100 * curve.recently_new() > curve.behaviors.size()) return "still rising";
  return curve.runs() < enough_runs ? "too few runs" : "flat";
}

std::string curve_summary(const BehaviorCurve& curve) {
  return fmt::format("{}: {}, with {} new in the last {} of {} ({}).", curve_name(curve),
                     grouped(curve.behaviors.size()), grouped(curve.recently_new()), grouped(curve.recent_runs()),
                     counted(curve.runs(), "run"), curve_trend(curve));
}

Markup curve_html(const BehaviorCurve& curve) {
  ReportTable table{.columns = {{"first run", "number"}, {"behavior"}}, .rest_in = "campaign.json"};
  for (auto seen = curve.behaviors.rbegin(); seen != curve.behaviors.rend(); ++seen)
    table.add({std::to_string(seen->run), seen->text});
  return render("campaign.html#curve",
                {{"chart", curve_chart(curve)}, {"summary", curve_summary(curve)}, {"list", table.html()}});
}

}  // namespace ordeal::harness
