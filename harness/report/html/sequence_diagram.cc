#include "harness/report/html/sequence_diagram.h"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <map>

#include "harness/report/html/svg.h"
#include "harness/text/terminal_text.h"
#include "nemesis/plan/fault.h"

namespace ordeal::harness {
namespace {

class SequenceDrawing {
 public:
  SequenceDrawing(const Sequence& sequence, const HistoryDigest& history, bool narrow)
      : sequence_(sequence),
        history_(history),
        narrow_(narrow),
        width_(narrow ? 350 : 1090),
        clients_(narrow ? 6 : 92),
        step_(std::min(narrow ? 40.0 : 110.0, (narrow ? 170 : 540) / static_cast<double>(sequence.nodes.size()))),
        labeled_(sequence.nodes.size()) {}

  Markup draw() && {
    constexpr double screen_height = 650;
    draw_names();
    double named_at = 0;
    for (const SequenceRow& row : sequence_.rows) {
      if (y_ - named_at > screen_height) {
        named_at = y_;
        draw_names();
      }
      draw_row(row);
    }
    draw_names();
    std::string spoken;
    for (const SequenceRow& row : sequence_.rows) spoken += row.text.empty() ? "" : elided(row.text, 100) + ". ";
    return svg_.finish(narrow_ ? "sequence-narrow" : "sequence", width_, y_, "Sequence diagram of the failure", spoken);
  }

 private:
  using Kind = SequenceRow::Kind;
  static constexpr double line_height = 15, label_height = 20, link_height = 9;

  double x(std::size_t lane) const { return clients_ + step_ * (static_cast<double>(lane) + 0.8); }

  void draw_names() {
    svg_.text(clients_, y_ + 15, "lane", narrow_ ? "c" : "clients", Svg::Anchor::middle);
    for (std::size_t lane = 0; lane < sequence_.nodes.size(); ++lane)
      svg_.text(x(lane), y_ + 15, "lane", elided(sequence_.nodes[lane], narrow_ ? 4 : 10), Svg::Anchor::middle);
    y_ += 22;
  }

  void draw_row(const SequenceRow& row) {
    const bool is_event = row.kind != Kind::traffic && row.kind != Kind::omitted;
    const bool is_message = row.kind == Kind::request || row.kind == Kind::response;
    const double left = x(sequence_.nodes.size()) - step_ / 2 + 8;
    const std::string time = is_event ? window_time_text(row.time) : "";
    const auto lines = wrapped(elided(for_terminal((narrow_ && is_event ? time + " " : "") + row.text), 260),
                               static_cast<std::size_t>((width_ - left) / text_width("x", row.bad ? 13 : 11.5)));
    std::map<std::size_t, std::vector<LinkTraffic>> by_sender;
    for (const LinkTraffic& link : row.links) by_sender[link.from].push_back(link);
    std::vector<const RoleSpan*> roles;
    for (const std::string& node : sequence_.nodes) roles.push_back(history_.roles().at(node, row.time));
    // New labels need a line of their own where arrows would cross them.
    const double top = y_ + (roles != labeled_ && (is_message || row.kind == Kind::traffic) ? label_height : 0);
    const double bottom = top + 5 +
                          std::max({line_height, line_height * static_cast<double>(lines.size()),
                                    link_height * static_cast<double>(by_sender.size()) + 3});
    if (row.kind != Kind::omitted) draw_lanes(row, roles, bottom);
    double y = top - 1;
    for (const auto& [sender, links] : by_sender) draw_links(links, y += link_height);
    if (is_message) draw_message(row, top + 10);
    if (!narrow_ && is_event) svg_.text(62, top + 14, "axis", time, Svg::Anchor::end);
    const char* style = row.bad ? "culprit-text" : row.kind == Kind::fault ? "fault-text" : is_event ? "" : "axis";
    y = top - 1;
    for (const std::string& line : lines) svg_.text(left, y += line_height, style, line);
    y_ = bottom;
  }

  // A partition into two sides names all nodes, so its band marks only the smaller side.
  static bool covers(const FaultSpan& fault, const std::string& node) {
    const std::size_t bar = fault.struck.find('|');
    if (bar == std::string::npos) return fault.nodes.contains(node);
    const std::string side = 2 * bar < fault.struck.size() ? fault.struck.substr(0, bar) : fault.struck.substr(bar);
    return (" " + side + " ").find(" " + node + " ") != std::string::npos;
  }

  void draw_lanes(const SequenceRow& row, const std::vector<const RoleSpan*>& roles, double bottom) {
    std::string lifelines = fmt::format("M{} {}V{}", clients_, y_, bottom);
    for (const FaultSpan& fault : history_.faults()) {
      if (!fault.effect || fault.injected > row.time || (fault.healed && *fault.healed <= row.time)) continue;
      std::string band;
      for (std::size_t lane = 0; lane < roles.size(); ++lane) {
        if (!covers(fault, sequence_.nodes[lane])) continue;
        band += fmt::format("M{:.0f} {}V{}H{:.0f}V{}z", x(lane) - step_ / 2, y_, bottom, x(lane) + step_ / 2, y_);
      }
      svg_.path(band, fmt::format("fault band {}", nemesis::colour_of(fault.kind)), elided(fault.fault, 60));
    }
    for (std::size_t lane = 0; lane < roles.size(); ++lane) {
      if (const RoleSpan* role = roles[lane]; role != nullptr && (role->leads() || role->is_down())) {
        svg_.line(x(lane), y_, x(lane), bottom, role->leads() ? "lifeline leads" : "lifeline down");
      } else {
        lifelines += fmt::format("M{} {}V{}", coordinate(x(lane)), y_, bottom);
      }
    }
    svg_.path(lifelines, "lifeline");
    for (std::size_t lane = 0; lane < roles.size(); ++lane) {
      if (roles[lane] != nullptr && roles[lane] != labeled_[lane]) draw_role(*roles[lane], x(lane));
    }
    labeled_ = roles;
  }

  void draw_role(const RoleSpan& span, double middle) {
    const std::string term = span.term == 0 ? "" : std::to_string(span.term);
    const std::string role = span.is_down() ? "exited" : span.role;  // it may have restarted without a response yet
    const std::string whole = elided(role, 20) + (term.empty() ? "" : " " + term);
    const std::string initial(1, static_cast<char>(std::toupper(static_cast<unsigned char>(role.front()))));
    const std::string label = !narrow_ && text_width(whole, 10) < step_ ? whole : initial + term;
    const double width = text_width(label, 10.5) + 6;
    svg_.rect(middle - width / 2, y_ + 2, width, 16, span.leads() ? "role leads" : "role", whole);
    svg_.text(middle, y_ + 14, span.leads() ? "role-text leads" : "role-text", label, Svg::Anchor::middle);
  }

  static std::string arrowhead(double from, double to, double y) {
    const int back = from < to ? -1 : 1;
    return fmt::format("M{:.0f} {}l{} -3v6z", to + 2 * back, y, 6 * back);
  }

  // All links of one sender share a line.
  void draw_links(const std::vector<LinkTraffic>& links, double y) {
    const double from = x(links.front().from);
    std::string crosses, tooltip;
    std::string arrows =
        fmt::format("M{:.0f} {}H{:.0f}", std::min(from, x(links.front().to)), y, std::max(from, x(links.back().to)));
    for (const LinkTraffic& link : links) {
      const double to = x(link.to);
      if (link.dropped < link.sent) arrows += arrowhead(from, to, y);
      const double cross = to + (from < to ? -1 : 1) * (link.dropped == link.sent ? 6 : 12);  // behind the arrowhead
      if (link.dropped > 0) crosses += fmt::format("M{:.0f} {}l6 6m0 -6l-6 6", cross - 3, y - 3);
      tooltip +=
          fmt::format("to {}: {} of {} delivered\n", sequence_.nodes[link.to], link.sent - link.dropped, link.sent);
    }
    svg_.path(arrows, "packets", narrow_ ? "" : tooltip);
    svg_.circle(from, y, 3, "point");
    if (!crosses.empty()) svg_.path(crosses, "arrow");
  }

  void draw_message(const SequenceRow& row, double y) {
    const auto node = std::ranges::find(sequence_.nodes, row.node);
    if (node == sequence_.nodes.end()) return;
    double from = clients_, to = x(static_cast<std::size_t>(node - sequence_.nodes.begin()));
    if (row.kind == Kind::response) std::swap(from, to);
    svg_.path(fmt::format("M{:.0f} {}H{:.0f}{}", from, y, to, arrowhead(from, to, y)),
              row.bad ? "message bad" : "message");
  }

  const Sequence& sequence_;
  const HistoryDigest& history_;
  const bool narrow_;
  const double width_, clients_, step_;
  std::vector<const RoleSpan*> labeled_;  // by lane
  Svg svg_;
  double y_ = 0;
};

}  // namespace

Markup sequence_diagram(const Sequence& sequence, const HistoryDigest& history) {
  if (sequence.nodes.empty() || sequence.rows.empty()) return {};
  return render("report.html#sequence", {{"wide", SequenceDrawing(sequence, history, /*narrow=*/false).draw()},
                                         {"narrow", SequenceDrawing(sequence, history, /*narrow=*/true).draw()},
                                         {"has_traffic", sequence.has_traffic}});
}

}  // namespace ordeal::harness
