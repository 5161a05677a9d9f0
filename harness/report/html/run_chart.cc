#include "harness/report/html/run_chart.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <cstddef>
#include <vector>

#include "harness/record/events/failure_window.h"
#include "harness/record/events/fault_spans.h"
#include "harness/record/events/time_slices.h"
#include "harness/report/html/chart_frame.h"
#include "harness/report/html/fault_lanes.h"
#include "harness/report/html/leader_spans.h"
#include "harness/report/html/svg.h"
#include "harness/report/text/headlines.h"
#include "harness/text/quantities.h"
#include "harness/text/terminal_text.h"

namespace ordeal::harness {
namespace {

using std::chrono::nanoseconds;

constexpr double ok_height = 110, failed_height = 46, latency_height = 150, panel_gap = 34;

double per_second(std::uint64_t count, const TimeSlices& slices) {
  return static_cast<double>(count) / std::chrono::duration<double>(slices.width).count();
}

double most_ok_per_second(const TimeSlices& slices) {
  return per_second(std::ranges::max(slices.slices, {}, &TimeSlice::ok).ok, slices);
}

// The smallest 1, 2 or 5 times a power of ten that is not below `value`.
double round_up(double value) {
  if (value <= 0) return 1;
  const double power = std::pow(10, std::floor(std::log10(value)));
  for (const double factor : {1.0, 2.0, 5.0}) {
    if (factor * power >= value) return factor * power;
  }
  return 10 * power;
}

std::string rate_text(double rate) {
  return rate >= 10 ? grouped(static_cast<std::uint64_t>(rate)) : fmt::format("{:.3g}", rate);
}

// Draws the stages of the run (start, load, recovery) as bars above the panels.
void draw_phases(Svg& svg, const ChartFrame& frame, const Results& results, double y) {
  if (results.load_ended <= results.load_began) return;
  const auto phase = [&](nanoseconds from, nanoseconds to, const char* name, const char* style) {
    const double x = frame.x(from), width = frame.x(to) - x;
    if (width <= 0) return;
    svg.rect(x, y, width, 18, style, fmt::format("{}: {} to {}", name, duration_text(from), duration_text(to)));
    if (text_width(name, 11) + 10 < width) svg.text(x + width / 2, y + 13, "small", name, Svg::Anchor::middle);
  };
  phase(nanoseconds(0), results.load_began, "start", "phase");
  phase(results.load_began, results.load_ended, "load under faults", "phase load");
  phase(results.load_ended, frame.end, "recovery, final reads", "phase");
}

void draw_ok(Svg& svg, const ChartFrame& frame, const TimeSlices& slices, double y) {
  const double scale = round_up(most_ok_per_second(slices));
  frame.draw_panel(svg, "ok per second", y, ok_height);
  frame.draw_level(svg, y, rate_text(scale));
  frame.draw_level(svg, y + ok_height / 2, rate_text(scale / 2));
  frame.draw_level(svg, y + ok_height, "0");
  std::string area = fmt::format("M{} {}", coordinate(frame.x(nanoseconds(0))), coordinate(y + ok_height));
  for (std::size_t at = 0; at < slices.slices.size(); ++at) {
    const double top = y + ok_height * (1 - per_second(slices.slices[at].ok, slices) / scale);
    area += fmt::format("V{}H{}", coordinate(top), coordinate(frame.slice_end(slices, at)));
  }
  svg.path(area + fmt::format("V{}Z", coordinate(y + ok_height)), "ok-area");
}

void draw_failed(Svg& svg, const ChartFrame& frame, const TimeSlices& slices, double y) {
  std::uint64_t most = 0;
  for (const TimeSlice& slice : slices.slices) most = std::max(most, slice.fail + slice.info);
  const double scale = round_up(per_second(most, slices));
  frame.draw_panel(svg, "fail, info /s", y, failed_height);
  frame.draw_level(svg, y, most == 0 ? "" : rate_text(scale));
  frame.draw_level(svg, y + failed_height, "0");
  for (std::size_t at = 0; at < slices.slices.size(); ++at) {
    const TimeSlice& slice = slices.slices[at];
    const double x = frame.slice_begin(slices, at), width = std::max(0.8, frame.slice_end(slices, at) - x - 0.4);
    double bottom = y + failed_height;
    const auto stack = [&](std::uint64_t count, const char* style) {
      if (count == 0) return;
      // Never thinner than a line: a single failure must be seen beside thousands.
      const double height = std::max(1.5, failed_height * per_second(count, slices) / scale);
      bottom = std::max(y, bottom - height);
      svg.rect(x, bottom, width, height, style);
    };
    stack(slice.info, "info-column");
    stack(slice.fail, "fail-column");
  }
  frame.draw_legend(svg, y, {{"fail-key", "fail: did not take effect"}, {"info-key", "info: indeterminate"}});
}

double decade_of(nanoseconds latency) {
  return std::log10(std::max(1.0, static_cast<double>(latency.count())));
}

// The decades that hold every latency, in powers of ten of a nanosecond.
struct Decades {
  int low = 3, high = 9;
};

Decades decades_of(const TimeSlices& slices) {
  Decades decades{.low = 99, .high = -1};
  for (const TimeSlice& slice : slices.slices) {
    if (slice.max.count() <= 0) continue;
    decades.low = std::min(decades.low, static_cast<int>(std::floor(decade_of(slice.p50))));
    decades.high = std::max(decades.high, static_cast<int>(std::ceil(decade_of(slice.max))));
  }
  if (decades.high < 0) return {};
  decades.high = std::max(decades.high, decades.low + 1);
  return decades;
}

void draw_latency(Svg& svg, const ChartFrame& frame, const TimeSlices& slices, double y) {
  const Decades decades = decades_of(slices);
  const double decade_height = latency_height / (decades.high - decades.low);
  const auto height_of = [&](nanoseconds latency) {
    return y + latency_height - std::max(0.0, decade_of(latency) - decades.low) * decade_height;
  };
  frame.draw_panel(svg, "latency (ok)", y, latency_height);
  for (int decade = decades.low; decade <= decades.high; ++decade) {
    const auto level = static_cast<std::int64_t>(std::llround(std::pow(10, decade)));
    frame.draw_level(svg, height_of(nanoseconds(level)), duration_text(nanoseconds(level)));
  }
  const auto line = [&](nanoseconds TimeSlice::* quantile, const char* style) {
    std::string path;
    bool pen_down = false;
    for (std::size_t at = 0; at < slices.slices.size(); ++at) {
      const TimeSlice& slice = slices.slices[at];
      const bool any = slice.max.count() > 0;
      const std::string height = any ? coordinate(height_of(slice.*quantile)) : "";
      if (any && !pen_down) path += fmt::format("M{} {}", coordinate(frame.slice_begin(slices, at)), height);
      if (any && pen_down) path += "V" + height;
      if (any) path += "H" + coordinate(frame.slice_end(slices, at));
      pen_down = any;
    }
    if (!path.empty()) svg.path(path, style);
  };
  for (std::size_t at = 0; at < slices.slices.size(); ++at) {
    if (slices.slices[at].max.count() <= 0) continue;
    const double middle = (frame.slice_begin(slices, at) + frame.slice_end(slices, at)) / 2;
    svg.circle(middle, height_of(slices.slices[at].max), 1.7, "max-dot");
  }
  line(&TimeSlice::p99, "p99-line");
  line(&TimeSlice::p50, "p50-line");
  frame.draw_legend(svg, y, {{"p50-key", "p50"}, {"p99-key", "p99"}, {"max-key", "max"}});
}

// Marks the violations through all panels, so that the reader sees which faults were active then.
void draw_violations(Svg& svg, const ChartFrame& frame, const Results& results, const HistoryDigest& history,
                     double top, double bottom) {
  const auto mark = [&](nanoseconds time, const std::string& words) {
    const double x = frame.x(time);
    const bool room = x + text_width(words, 11) + 6 < frame.right_edge;
    svg.line(x, top, x, bottom, "violation");
    svg.text(room ? x + 5 : x - 5, top + 8, "culprit-text", words, room ? Svg::Anchor::start : Svg::Anchor::end);
    top += 12;  // violations are often close together
  };
  const std::optional<LeaderOverlap> split = split_brain(history.roles());
  if (split) mark(split->later->first, fmt::format("two leaders in term {}", split->later->term));
  if (results.broken_rule) mark(results.broken_rule->time, "broken rule: " + results.broken_rule->rule);
  for (const checker::Finding& finding : results.findings) {
    if (finding.witness) {
      mark(finding.witness->completion.time, finding.check + " violated");
    } else if (!split && finding.verdict == checker::Verdict::invalid) {
      const std::vector<FailureMoment> moments = moments_of_finding(finding, history);
      if (!moments.empty()) mark(std::ranges::max(moments, {}, &FailureMoment::time).time, finding.check + " violated");
    }
  }
}

// An invisible column per slice: under the pointer it shows itself through all panels, with the slice's figures.
void draw_readouts(Svg& svg, const ChartFrame& frame, const TimeSlices& slices, double top, double bottom) {
  for (std::size_t at = 0; at < slices.slices.size(); ++at) {
    const TimeSlice& slice = slices.slices[at];
    const nanoseconds from = slices.width * static_cast<std::int64_t>(at);
    std::string words =
        fmt::format("{} to {}\nok {}, fail {}, info {}", duration_text(from), duration_text(from + slices.width),
                    grouped(slice.ok), grouped(slice.fail), grouped(slice.info));
    if (slice.ok > 0) {
      words += fmt::format("\nlatency p50 {}, p99 {}, max {}", duration_text(slice.p50), duration_text(slice.p99),
                           duration_text(slice.max));
    }
    const double x = frame.slice_begin(slices, at);
    svg.rect(x, top, frame.slice_end(slices, at) - x, bottom - top, "readout", words);
  }
}

std::string description(const Results& results, const TimeSlices& slices, std::size_t faults) {
  return fmt::format(
      "Timeline of {}, successful operations per second (peak {}), failed and indeterminate operations, and latency on "
      "a logarithmic scale (overall p50 {}, p99 {}, max {}). The tables below give the totals.",
      counted(faults, "fault"), rate_text(most_ok_per_second(slices)), duration_text(results.latencies.p50),
      duration_text(results.latencies.p99), duration_text(results.latencies.max));
}

constexpr double leader_height = 20;

// A dashed part means that the node still took itself for the leader when another one led.
void draw_leaders(Svg& svg, const ChartFrame& frame, const std::vector<LeaderSpan>& spans, bool inferred, double y) {
  svg.text(frame.left, y - 8, "panel-name", inferred ? "inferred leader" : "leader");
  for (const LeaderSpan& span : spans) {
    const double begin = frame.x(span.from), end = std::max(frame.x(span.to), begin + 1);
    const double deposed = std::max(frame.x(span.deposed), begin);
    const double top = y + leader_height * static_cast<double>(span.lane);
    const std::string term = span.term == 0 ? "" : fmt::format("term {}", span.term);
    const std::string node = elided(for_terminal(span.node), 12);
    const std::string tooltip =
        fmt::format("{} {} leader from {} to {}\n{}", node, inferred ? "was inferred to be" : "reported being",
                    duration_text(span.from), duration_text(span.to), term);
    svg.rect(begin, top, std::max(deposed - begin, 1.0), leader_height - 4, "leader", tooltip);
    if (end > deposed + 1) svg.rect(deposed, top, end - deposed, leader_height - 4, "leader deposed", tooltip);
    for (const std::string& words : {node + (term.empty() ? "" : " · " + term), node}) {
      if (text_width(words, 11) + 8 > end - begin) continue;
      svg.text(begin + 4, top + 12, "fault-name", words);
      break;
    }
  }
}

Markup draw_run(const Results& results, const HistoryDigest& history, ChartFrame frame, const char* id) {
  frame.end = std::max(results.ended, history.end());
  const TimeSlices slices = history.slices(frame.end, frame.is_narrow() ? 70 : TimeSlicer::most_slices);
  const std::vector<FaultSpan>& spans = history.faults();
  const FaultLanes lanes(spans, results, frame);
  const std::optional<LeaderOverlap> split = split_brain(history.roles());
  std::vector<Leadership> claims = history.leaders();
  for (Leadership& claim : claims) {  // otherwise it would seem to end when its rival begins
    if (split && !claim.until && claim.node == split->earlier->node && claim.term == split->earlier->term)
      claim.until = split->earlier->last;
  }
  const std::vector<LeaderSpan> leaders = leader_spans(claims, results.exits, frame.end);
  const std::size_t rows = leaders.empty() ? 0 : std::ranges::max(leaders, {}, &LeaderSpan::lane).lane + 1;

  const double phases = 6, leader = phases + 52;
  const double faults = leaders.empty() ? leader : leader + leader_height * static_cast<double>(rows) + 24;
  const double ok = faults + lanes.height() + panel_gap;
  const double failed = ok + ok_height + panel_gap, latency = failed + failed_height + panel_gap;
  const double bottom = latency + latency_height;
  Svg svg;
  frame.draw_time_axis(svg, phases + 18, bottom);
  lanes.draw_shadows(svg, ok, bottom);
  draw_phases(svg, frame, results, phases);
  if (!leaders.empty()) draw_leaders(svg, frame, leaders, history.leaders().front().inferred, leader);
  if (split) {  // it may last for less than a pixel
    const double begin = frame.x(split->later->first), width = std::max(frame.x(split->end()) - begin, 8.0);
    svg.rect(std::min(begin, frame.right_edge - width), leader - 2, width, leader_height * static_cast<double>(rows),
             "split-brain");
  }
  draw_ok(svg, frame, slices, ok);
  draw_failed(svg, frame, slices, failed);
  draw_latency(svg, frame, slices, latency);
  draw_readouts(svg, frame, slices, ok, bottom);
  lanes.draw(svg, faults);
  draw_violations(svg, frame, results, history, phases + 20, bottom);
  return svg.finish(id, frame.width, bottom + 40, "Run timeline", description(results, slices, spans.size()));
}

}  // namespace

Markup run_chart(const Results& results, const HistoryDigest& history) {
  if (history.empty() || std::max(results.ended, history.end()).count() <= 0) return {};
  return render("report.html#chart",
                {{"wide", draw_run(results, history, {}, "run")},
                 {"narrow", draw_run(results, history, {.width = 340, .left = 50}, "narrow-run")}});
}

}  // namespace ordeal::harness
