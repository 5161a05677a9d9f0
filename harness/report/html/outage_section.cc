#include "harness/report/html/outage_section.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "harness/report/html/chart_frame.h"
#include "harness/report/table.h"
#include "harness/text/quantities.h"
#include "harness/text/terminal_text.h"

namespace ordeal::harness {
namespace {

Markup progress_plot(const Outage& outage, const HistoryDigest& history, double width) {
  constexpr double top = 28, height = 150, label_height = 13;
  constexpr std::chrono::seconds longest_silence{2};
  const auto& nodes = history.progress().nodes();
  const ChartFrame frame{
      .end = history.end() + std::chrono::nanoseconds(1), .width = width, .left = 60, .right_edge = width - 110};
  std::int64_t highest = 1;
  for (const auto& [node, spans] : nodes)
    highest = std::max(highest, std::ranges::max(spans, {}, &IndexSpan::index).index);
  const auto y = [&](std::int64_t index) {
    return top + height * (1 - static_cast<double>(std::max<std::int64_t>(index, 0)) / static_cast<double>(highest));
  };
  Svg svg;
  svg.rect(frame.x(outage.from), top, frame.x(outage.to) - frame.x(outage.from), height, "outage");
  frame.draw_time_axis(svg, top, top + height);
  frame.draw_panel(svg, "index of each node", top - 6, height + 6);
  for (const std::int64_t level : {std::int64_t{0}, highest / 2, highest})
    frame.draw_level(svg, y(level), grouped(static_cast<std::uint64_t>(level)));
  struct Label {
    std::string text, style;
  };
  std::multimap<double, Label> labels;  // by the height at which the line ends
  for (const auto& [node, spans] : nodes) {
    const std::string style = node == outage.lagging ? "lagging" : fmt::format("s{}", labels.size() % 4);
    std::string path;
    for (const IndexSpan* previous = nullptr; const IndexSpan& span : spans) {
      // Thinned spans lie further apart.
      const bool is_joined = previous != nullptr && span.first - previous->last < longest_silence + frame.end / 200;
      path += fmt::format("{}{} {}H{}", is_joined ? 'L' : 'M', coordinate(frame.x(span.first)),
                          coordinate(y(span.index)), coordinate(frame.x(span.last)));
      previous = &span;
    }
    svg.path(path, "series " + style, node);
    labels.emplace(y(spans.back().index), Label{fmt::format("{} at {}", elided(node, 8), spans.back().index), style});
  }
  for (double free_from = 0; const auto& [wanted, label] : labels) {
    free_from = std::max(free_from, wanted) + label_height;
    svg.text(frame.right_edge + 8, free_from - label_height + 4, "series-name " + label.style, label.text);
  }
  return svg.finish(fmt::format("progress-{}", width), width, top + height + 44, "Progress of each node",
                    "The index of each node over time; the labels give the last values.");
}

}  // namespace

Markup outage_section(const Outage& outage, const HistoryDigest& history) {
  ReportTable table{.columns = {{"node", "short"}, {"times", "number"}, {"most frequent log line"}}};
  for (const auto& [node, text, times] : outage.logged)
    table.add({node, grouped(times), render("report.html#code", {{"text", text}})});
  Markup chart;
  if (!history.progress().nodes().empty()) {
    chart = render("report.html#chart",
                   {{"wide", progress_plot(outage, history, 1080)}, {"narrow", progress_plot(outage, history, 360)}});
  }
  if (chart.empty() && outage.logged.empty()) return {};
  return render("report.html#outage", {{"chart", chart}, {"logged", table.html()}});
}

}  // namespace ordeal::harness
