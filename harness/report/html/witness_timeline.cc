#include "harness/report/html/witness_timeline.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>
#include <cstddef>
#include <map>
#include <vector>

#include "harness/record/events/operations.h"
#include "harness/record/results/witness_text.h"
#include "harness/report/html/log_tables.h"
#include "harness/report/html/witness_cycle.h"
#include "harness/report/table.h"
#include "harness/text/quantities.h"
#include "harness/text/terminal_text.h"

namespace ordeal::harness {
namespace {

using checker::Event;
using checker::EventType;
using checker::History;
using checker::Witness;

constexpr std::size_t most_drawn = 30;
constexpr double font = 12, left = 132, right = 24, padding = 9, narrowest = 1030;
constexpr double top = 34, row_height = 46, bar_height = 28;

std::string bar_text(const PairedOperation& operation, const Witness& witness) {
  const std::string mark = is_impossible(operation, witness) ? " ✗" : "";
  return elided(call_text(operation) + " → " + answer_text(operation, witness), 60) + mark;
}

std::string bar_style(const PairedOperation& operation, const Witness& witness) {
  if (is_impossible(operation, witness)) return "bar culprit";
  if (operation.outcome() == EventType::fail) return "bar failed";
  if (operation.outcome() == EventType::info) return "bar open";
  return operation.first().f == "read" || operation.first().f == "get" ? "bar read" : "bar write";
}

bool returned(const PairedOperation& operation) {
  return operation.completion != nullptr && operation.completion->type != EventType::info;
}

// Places each event at least one step after the one before it. If the page is wide enough, every bar contains its
// words. If not, bars may be short, and words that are too long are to the right of their bar, in its own lane.
class Layout {
 public:
  Layout(const History& events, const std::vector<PairedOperation>& operations, const Witness& witness) {
    for (const PairedOperation& operation : operations) {
      by_event_[operation.call] = by_event_[operation.completion] = &operation;
      widths_[&operation.first()] = text_width(bar_text(operation, witness), font) + 2 * padding;
    }
    const double room = narrowest - left - right;
    double natural = place(events, witness, true);
    if (natural > room) natural = place(events, witness, false);
    stretch_ = std::max(1.0, room / natural);
    end_ = left + natural * stretch_;
  }

  double x(const Event& event) const { return left + places_.at(&event) * stretch_; }
  double words(const PairedOperation& operation) const { return widths_.at(&operation.first()); }
  double end() const { return end_; }

 private:
  // Returns the total width.
  double place(const History& events, const Witness& witness, bool words_inside) {
    std::map<checker::Process, double> lane_free_from;
    double x = 0, words_end = 0;
    for (std::size_t at = 0; at < events.size(); ++at) {
      const Event& event = events[at];
      if (at > 0) x += step(event.time - events[at - 1].time);
      if (const auto found = by_event_.find(&event); found != by_event_.end()) {
        const PairedOperation& operation = *found->second;
        const bool is_return = &event == operation.completion && operation.call != nullptr;
        const double words = widths_[&operation.first()];
        // The impossible operation has its words inside, whatever it takes: it is what the eye looks for.
        const bool inside = words_inside || is_impossible(operation, witness);
        if (is_return && inside) x = std::max(x, places_[operation.call] + words);
        if (!is_return) x = std::max(x, lane_free_from[event.process]);
        const bool outside = is_return && x - places_[operation.call] < words;
        lane_free_from[event.process] = x + (outside || !is_return ? words : 0);
        words_end = std::max(words_end, lane_free_from[event.process]);
      }
      places_[&event] = x;
    }
    // A gap at the end: an operation without a return goes on beyond everything that is shown.
    return std::max(x, words_end) + 30;
  }

  static double step(std::chrono::nanoseconds wait) {
    const double wait_us = std::max(0.0, static_cast<double>(wait.count()) / 1e3);
    return 12 + std::min(36.0, 10 * std::log10(1 + wait_us / 100));
  }

  std::map<const Event*, const PairedOperation*> by_event_;
  std::map<const Event*, double> places_, widths_;
  double stretch_ = 1, end_ = 0;
};

std::string relative_time(const Event& event, const Event& first) {
  if (event.time == first.time) return &event == &first ? "0" : "+0";
  return "+" + duration_text(event.time - first.time);
}

void draw_axis(Svg& svg, const History& events, const Layout& layout, const Witness& witness, double top_edge,
               double bottom) {
  const bool timed = has_times(events);
  double free_from = 0;
  for (const Event& event : events) {
    const double x = layout.x(event);
    const bool last_word = event.index == witness.completion.index && event.type == witness.completion.type;
    svg.line(x, top_edge - 6, x, bottom, last_word ? "verdict-line" : "guide");
    const std::string words = timed ? relative_time(event, events.front()) : fmt::format("event {}", event.index);
    if (x < free_from && !last_word) continue;
    svg.text(x, last_word ? bottom + 16 : top_edge - 12, last_word ? "axis culprit-text" : "axis",
             last_word ? words + ": violation" : words,
             last_word && x > layout.end() / 2 ? Svg::Anchor::end : Svg::Anchor::start);
    if (!last_word) free_from = x + text_width(words, 11) + 14;
  }
}

void draw_bar(Svg& svg, const PairedOperation& operation, const Layout& layout, const Witness& witness, double y) {
  const double begin = layout.x(operation.first());
  const double end = returned(operation) ? std::max(layout.x(*operation.completion), begin + 6) : layout.end();
  const std::string tooltip =
      fmt::format("{} at {}: {} → {}", process_text(operation.first().process), moment_text(operation.first().time),
                  call_text(operation), answer_text(operation, witness));
  svg.rect(begin, y, end - begin, bar_height, bar_style(operation, witness), tooltip);
  const bool inside = end - begin >= layout.words(operation);
  svg.text(inside ? begin + padding : end + 5, y + bar_height / 2 + 4, "bar-text", bar_text(operation, witness));
}

// Where each operation of the order takes effect in the drawing: within its bar, and one after the other. So no point
// may lie behind the end of a bar that follows in the order.
std::map<const PairedOperation*, double> points(const std::vector<PairedOperation>& operations, const Layout& layout,
                                                const Witness& witness) {
  std::map<std::uint64_t, const PairedOperation*> by_call;
  for (const PairedOperation& operation : operations) {
    if (operation.call != nullptr) by_call[operation.call->index] = &operation;
  }
  std::vector<std::pair<const PairedOperation*, double>> in_order;  // each with its latest possible place
  for (const std::uint64_t call : witness.order) {
    const auto found = by_call.find(call);
    if (found == by_call.end()) continue;
    const PairedOperation& operation = *found->second;
    in_order.emplace_back(&operation, returned(operation) ? layout.x(*operation.completion) : layout.end());
  }
  double latest = layout.end();
  for (auto at = in_order.rbegin(); at != in_order.rend(); ++at) latest = at->second = std::min(latest, at->second) - 3;
  std::map<const PairedOperation*, double> out;
  double last = 0;
  for (const auto& [operation, bound] : in_order) {
    const double begin = layout.x(*operation->call);
    last = std::max(std::min(std::max(last + 5, begin + 30), bound), std::max(begin, last));
    out[operation] = last;
  }
  return out;
}

void draw_points(Svg& svg, const std::map<const PairedOperation*, double>& points,
                 const std::map<checker::Process, double>& rows) {
  std::vector<std::pair<double, const PairedOperation*>> in_order;
  for (const auto& [operation, x] : points) in_order.emplace_back(x, operation);
  std::stable_sort(in_order.begin(), in_order.end(), [](const auto& a, const auto& b) { return a.first < b.first; });
  std::size_t number = 0;
  for (const auto& [x, operation] : in_order) {
    const double y = rows.at(operation->first().process) + bar_height;
    svg.circle(x, y, 4, "point", fmt::format("linearization point {}", ++number));
    svg.text(x + 6, y + 9, "small", std::to_string(number));
  }
}

constexpr const char* picture_name = "Operations by process, with the impossible operation marked";

struct Picture {
  double width = 0, height = 0;
  std::string spoken = {};
  std::string caption = {};
  checker::History events = {};
  std::vector<PairedOperation> operations = {};  // into `events`
};

std::string caption(const Picture& picture, std::size_t left_out, bool with_points) {
  const std::string zero = has_times(picture.events)
                               ? "Time 0 is " + moment_text(picture.events.front().time) + " into the run."
                               : "The history has no timestamps, so its events are numbered.";
  return zero + " Durations are not to scale, but order and overlap are exact. " +
         (left_out == 0 ? "" : counted(left_out, "operation") + (left_out == 1 ? " is" : " are") + " not shown. ") +
         (with_points ? "The numbered dots show a valid order for all operations except the impossible one. " : "") +
         "A dashed bar is an indeterminate operation: it may take effect at any later time, or never.";
}

// The nodes that responded to a process: "n1", or "n2,n1" if a redirect took it to another one.
std::string nodes_of(checker::Process process, const std::vector<PairedOperation>& operations) {
  std::vector<std::string> nodes;
  for (const PairedOperation& operation : operations) {
    if (operation.first().process != process || operation.node().empty()) continue;
    if (std::ranges::find(nodes, operation.node()) == nodes.end()) nodes.push_back(operation.node());
  }
  return fmt::to_string(fmt::join(nodes, ","));
}

// The drawing, its upper edge at `above`.
Picture draw(Svg& svg, const Witness& witness, double above) {
  Picture picture;
  picture.events = evidence(witness);
  const std::size_t left_out = keep_nearest(picture.events, witness, most_drawn);
  picture.operations = paired_operations(picture.events);
  if (picture.operations.empty()) return picture;
  const Layout layout(picture.events, picture.operations, witness);

  // Lanes in the order of their first call, so that the story goes down the page.
  std::map<checker::Process, double> rows;
  double y = above + top;
  for (const PairedOperation& operation : picture.operations) {
    const Event& first = operation.first();
    if (!rows.emplace(first.process, y).second) continue;
    svg.rect(0, y - (row_height - bar_height) / 2, layout.end() + right, row_height, "row");
    svg.text(10, y + bar_height / 2 + 4, "lane", process_text(first.process));
    svg.text(left - 12, y + bar_height / 2 + 4, "axis", elided(nodes_of(first.process, picture.operations), 6),
             Svg::Anchor::end);
    y += row_height;
  }
  draw_axis(svg, picture.events, layout, witness, above + top, y - 4);
  for (const PairedOperation& operation : picture.operations) {
    draw_bar(svg, operation, layout, witness, rows.at(operation.first().process));
  }
  const auto effects = points(picture.operations, layout, witness);
  draw_points(svg, effects, rows);
  for (const PairedOperation& operation : picture.operations) {
    picture.spoken += fmt::format("{}: {}. ", process_text(operation.first().process), bar_text(operation, witness));
  }
  picture.caption = caption(picture, left_out, !effects.empty());
  picture.width = layout.end() + right;
  picture.height = y + 20;
  return picture;
}

}  // namespace

Markup witness_timeline(const Witness& witness, const std::string& id, bool links_to_logs) {
  Svg svg;
  const Picture picture = draw(svg, witness, 0);
  if (picture.operations.empty()) return {};
  const auto when = [&](const Event& event) {
    return has_times(picture.events) ? moment_text(event.time) : fmt::format("event {}", event.index);
  };
  TemplateList list;
  ReportTable table{.columns = {{"process"}, {"node"}, {"operation"}, {"outcome"}, {"invoked"}, {"completed"}}};
  for (const PairedOperation& operation : picture.operations) {
    const bool impossible = is_impossible(operation, witness);
    const std::string process = process_text(operation.first().process), node = elided(operation.node(), 40);
    const std::string call = elided(call_text(operation), 100), outcome = elided(answer_text(operation, witness), 100);
    const std::string from = when(operation.first()), to = operation.completion ? when(*operation.completion) : "";
    const Markup invoked = links_to_logs ? hyperlink(log_time_url(operation.first().time), from) : from;
    table.add({process, node, call, outcome, invoked, to.empty() ? "never" : to}, impossible ? "bad" : "");
    list.push_back({{"text", call + " → " + outcome},
                    {"impossible", impossible},
                    {"process", process},
                    {"node", node},
                    {"from", from},
                    {"to", to}});
  }
  return render("report.html#timeline",
                {{"drawing", svg.finish(id, picture.width, picture.height, picture_name, picture.spoken)},
                 {"overflows", picture.width > narrowest + 1},
                 {"operations", list},
                 {"caption", picture.caption},
                 {"table", table.html()}});
}

std::string witness_svg(const Witness& witness, const Svg::Rewrite& rewrite) {
  const std::string key = witness.key.has_value() ? "Key " + elided(for_terminal(*witness.key), 40) : "The history";
  const double lines_top = 52;
  Svg page(rewrite);
  const Picture picture = draw(page, witness, std::max(lines_top, draw_cycle(page, witness, lines_top).height));
  // Only the search for a linearization finds a prefix.
  page.text(10, 24, "title",
            key + (witness.prefix_operations > 0 ? " is not linearizable" : " violates the consistency model"));
  if (witness.prefix_operations > 0) {
    page.text(10, 42, "axis",
              fmt::format("The shortest non-linearizable prefix ends at event {} and contains {} on this key.",
                          witness.completion.index, counted(witness.prefix_operations, "operation")));
  }
  double y = picture.height + 10;
  const auto paragraph = [&](const std::string& words, const char* style) {
    for (const std::string& line : wrapped(for_terminal(words), 140)) page.text(10, y += 17, style, line);
    y += 6;
  };
  paragraph(elided(witness.explanation, 4000), "words");
  for (const std::string& state : witness.last_states) paragraph("• " + elided(state, 600), "words");
  paragraph(picture.caption, "axis");
  return page.finish("", std::max(picture.width, narrowest), y + 12, picture_name, picture.spoken).str() + "\n";
}

}  // namespace ordeal::harness
