#include "harness/report/html/causality_plot.h"

#include <fmt/format.h>

#include <algorithm>
#include <span>

#include "harness/report/html/chart_frame.h"
#include "harness/report/table.h"
#include "harness/text/quantities.h"

namespace ordeal::harness {
namespace {

using std::chrono::nanoseconds;

Markup causality_plot(const CausalityCurve& curve, const HistoryDigest& history, const std::string& text,
                      double width) {
  constexpr double top = 28, height = 130;
  const ChartFrame frame{
      .end = nanoseconds(curve.back().time_ns + curve.back().time_ns / 20 + 1), .width = width, .left = 52};
  const auto y = [&](double share) { return top + height * (1 - share); };
  Svg svg;
  frame.draw_time_axis(svg, top, top + height);
  frame.draw_panel(svg, "branches that fail", top - 6, height + 6);
  for (const int percent : {0, 50, 100}) frame.draw_level(svg, y(percent / 100.0), fmt::format("{} %", percent));
  for (const FaultSpan& fault :
       std::span(history.faults()).first(std::min<std::size_t>(history.faults().size(), 500))) {
    const double x = frame.x(fault.injected);
    svg.path(fmt::format("M{} {}l-5 -9h10z", coordinate(x), coordinate(y(0.5) + 4)), "series s1 solid",
             fmt::format("#{} {} at {}", fault.id, fault.fault, moment_text(fault.injected)));
  }
  std::string line;
  for (const CurvePoint& point : curve) {
    const double x = frame.x(nanoseconds(point.time_ns));
    line += fmt::format("{}{} {}", line.empty() ? "M" : "L", coordinate(x), coordinate(y(point.share())));
    svg.circle(x, y(point.share()), 3, "series s0",
               moment_text(nanoseconds(point.time_ns)) + ": " + to_string(point.rate));
  }
  svg.path(line, "series s0");
  return svg.finish(fmt::format("causality-{}", width), width, top + height + 44, "Causality curve", text);
}

}  // namespace

Markup causality_section(const CausalityCurve& curve, const HistoryDigest& history) {
  if (curve.empty()) return {};
  const std::string text = curve_text(curve, notable_events(history));
  ReportTable table{.caption = "Branches by the moment at which they leave the run",
                    .columns = {{"moment", "number"}, {"failed"}}};
  for (const CurvePoint& point : curve) table.add({moment_text(nanoseconds(point.time_ns)), to_string(point.rate)});
  const Markup chart = render("report.html#chart", {{"wide", causality_plot(curve, history, text, 1080)},
                                                    {"narrow", causality_plot(curve, history, text, 360)}});
  return render("report.html#causality", {{"chart", chart}, {"table", table.html()}});
}

}  // namespace ordeal::harness
