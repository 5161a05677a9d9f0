#include "harness/campaign/summary/trend_plot.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <map>
#include <set>

#include "harness/report/html/chart_frame.h"

namespace ordeal::harness {
namespace {

struct TrendMeasure {
  const char *id, *name, *unit;
  double (*value)(const TrendRow&);
};

constexpr TrendMeasure trend_measures[] = {
    {"trend-failed", "Failed runs", "%",
     [](const TrendRow& row) { return 100.0 * row.failed / (row.runs - row.silent); }},
    {"trend-rate", "Successful operations per second", "", [](const TrendRow& row) { return row.ok_per_second; }},
    {"trend-stall", "Longest stall", " s", [](const TrendRow& row) { return row.longest_stall_s; }},
};

using TrendByBuild = std::map<std::string, std::vector<TrendRow>>;

std::string series_style(std::size_t number) {
  return fmt::format("series s{}", number % 6);
}

// The largest value, rounded up to one significant digit.
double axis_end(const TrendMeasure& measure, const TrendByBuild& builds) {
  double most = 1;
  for (const auto& [build, rows] : builds)
    most = std::max(most, measure.value(std::ranges::max(rows, {}, measure.value)));
  const double step = std::pow(10, std::floor(std::log10(most)));
  return std::ceil(most / step) * step;
}

Markup trend_chart(const TrendMeasure& measure, const TrendByBuild& builds, const std::set<std::string>& starts) {
  constexpr double top = 28, height = 110, bottom = top + height;
  const ChartFrame frame{.width = 350, .left = 48};
  const double most = axis_end(measure, builds);
  const double spacing = (frame.right_edge - frame.left) / static_cast<double>(starts.size() - 1);
  Svg svg;
  frame.draw_panel(svg, measure.name, top, height);
  for (const double share : {0.0, 0.5, 1.0})
    frame.draw_level(svg, bottom - share * height, fmt::format("{:g}{}", share * most, measure.unit));
  svg.text(frame.left, bottom + 18, "axis", starts.begin()->substr(0, 10));
  svg.text(frame.right_edge, bottom + 18, "axis", starts.rbegin()->substr(0, 10), Svg::Anchor::end);
  for (std::size_t number = 0; const auto& [build, rows] : builds) {
    const std::string style = series_style(number++);
    std::string path;
    for (const TrendRow& row : rows) {
      const double x =
          frame.left + spacing * static_cast<double>(std::distance(starts.begin(), starts.find(row.night)));
      const double y = bottom - measure.value(row) / most * height;
      path += fmt::format("{}{} {}", path.empty() ? 'M' : 'L', coordinate(x), coordinate(y));
      svg.circle(x, y, 2.5, style,
                 fmt::format("{}, {:.16}: {:.1f}{}", build, row.night, measure.value(row), measure.unit));
    }
    svg.path(path, style, build);
  }
  return svg.finish(measure.id, frame.width, bottom + 26, measure.name,
                    "The table of recent campaigns has the values.");
}

}  // namespace

Markup trend_plot(const std::vector<TrendRow>& trend) {
  TrendByBuild builds;
  std::set<std::string> starts;
  for (const TrendRow& row : trend) {
    if (row.runs == row.silent) continue;  // a point at 0% would look like success
    builds[row.build].push_back(row);
    starts.insert(row.night);
  }
  if (starts.size() < 2) return "";
  Markup charts;
  for (const TrendMeasure& measure : trend_measures) charts += trend_chart(measure, builds, starts);
  TemplateList legend;
  for (const auto& [build, rows] : builds) legend.push_back({{"style", series_style(legend.size())}, {"name", build}});
  return render("campaign.html#trend", {{"charts", charts}, {"builds", legend}});
}

}  // namespace ordeal::harness
