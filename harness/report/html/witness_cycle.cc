#include "harness/report/html/witness_cycle.h"

#include <fmt/format.h>

#include <algorithm>
#include <vector>

#include "harness/record/results/accesses.h"
#include "harness/record/results/witness_text.h"
#include "harness/text/terminal_text.h"

namespace ordeal::harness {
namespace {

constexpr std::size_t most_boxes = 12, most_accesses = 10, columns = 50;
constexpr double width = 420, box_left = 28, arrow = 48, way_back = 10, line_height = 16, padding = 9;

// Returns its lower edge.
double draw_box(Svg& svg, std::size_t number, const PairedOperation& operation, const char* style, double top) {
  const std::string node = operation.node().empty() ? "" : " at " + elided(for_terminal(operation.node()), 16);
  std::vector<std::string> lines;
  for (const AccessText& access : accesses_of(operation)) {
    lines.push_back(access.answer.empty() ? access.call : access.call + " → " + access.answer);
  }
  if (const std::size_t all = lines.size(); all > most_accesses) {
    lines.resize(most_accesses);
    lines.back() = fmt::format("and {} more", all - most_accesses + 1);
  }
  if (operation.outcome() != checker::EventType::ok) lines.push_back(outcome_text(operation));
  const double height = static_cast<double>(lines.size() + 1) * line_height + 1.5 * padding;
  svg.rect(box_left, top, width - box_left - 2, height, style);
  double y = top + line_height + 2;
  svg.text(box_left + padding, y, "lane",
           fmt::format("T{}: {}{}", number, process_text(operation.first().process), node));
  for (const std::string& line : lines)
    svg.text(box_left + padding, y += line_height, "bar-text", elided(line, columns));
  return top + height;
}

// Returns where the next box may begin.
double draw_reason(Svg& svg, const std::string& reason, double top) {
  double y = top + 4;
  for (const std::string& line : wrapped(elided(for_terminal(reason), 600), columns))
    svg.text(arrow + 12, y += line_height, "bar-text", line);
  return y + 14;
}

}  // namespace

CyclePicture draw_cycle(Svg& svg, const checker::Witness& witness, double above) {
  const std::size_t length = witness.cycle.size();
  if (length == 0 || length > witness.transactions.size() || witness.transactions.size() > most_boxes) return {};
  const checker::History events = evidence(witness);
  const std::vector<PairedOperation> operations = paired_operations(events);
  std::vector<PairedOperation> transactions;
  for (const auto call : witness.transactions) {
    const auto found = std::ranges::find(operations, call, [](const auto& one) { return one.first().index; });
    if (found == operations.end()) return {};
    transactions.push_back(*found);
  }
  CyclePicture picture;
  const double top = above + 4;
  double y = top;
  for (std::size_t i = 0; i < witness.transactions.size(); ++i) {
    // Those behind the cycle only prove one of its steps.
    const double bottom = draw_box(svg, i + 1, transactions[i], i < length ? "bar write" : "bar failed", y);
    y = i < length ? draw_reason(svg, witness.cycle[i], bottom) : bottom + padding;
    if (i + 1 < length) {
      svg.path(fmt::format("M{} {}V{}m-5 -8l5 8l5 -8", arrow, coordinate(bottom), coordinate(y - 2)), "arrow");
    } else if (i + 1 == length) {
      svg.path(fmt::format("M{} {}V{}H{}V{}H{}m-8 -5l8 5l-8 5", arrow, coordinate(bottom), coordinate(y - 12), way_back,
                           coordinate(top + line_height), box_left - 2),
               "arrow");
    }
    if (i < length)
      picture.spoken +=
          fmt::format("T{} before T{}: {}. ", i + 1, (i + 1) % length + 1, for_terminal(witness.cycle[i]));
  }
  picture.width = width;
  picture.height = y;
  return picture;
}

Markup witness_cycle(const checker::Witness& witness, const std::string& id) {
  Svg svg;
  const CyclePicture picture = draw_cycle(svg, witness, 0);
  if (picture.height == 0) return "";
  return svg.finish(id, picture.width, picture.height, "Dependency cycle: each transaction must precede the next",
                    picture.spoken);
}

}  // namespace ordeal::harness
