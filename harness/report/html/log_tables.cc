#include "harness/report/html/log_tables.h"

#include <fmt/format.h>

#include "harness/record/events/failure_window.h"
#include "harness/report/table.h"
#include "harness/text/quantities.h"
#include "harness/text/terminal_text.h"
#include "harness/transport/url.h"

namespace ordeal::harness {
namespace {

std::string log_time_text(const LogLine& line) {
  if (line.earliest == line.time) return window_time_text(line.time);
  if (line.time - line.earliest < std::chrono::milliseconds(100)) return "≈ " + window_time_text(line.time);
  return fmt::format("{:.3f} to {}", std::chrono::duration<double>(line.earliest).count(), window_time_text(line.time));
}

}  // namespace

Markup log_tables(const std::vector<LogLine>& lines, const std::string& nodes) {
  using Topic = LogLine::Topic;
  if (lines.empty()) return {};
  ReportTable important{.columns = {{"time", "number"}, {"node:line", "short"}, {"message"}},
                        .style = "log",
                        .rest_in = "the logs of the nodes"};
  ReportTable other = important, startup = important;
  for (const LogLine& line : lines) {
    Markup place = fmt::format("{}:{}", elided(line.node, 40), line.number);
    if (!nodes.empty()) place = hyperlink(nodes + "/" + url_segment(line.node) + "/" + url_segment(line.file), place);
    const Markup text = render("report.html#log_line", {{"text", elided(line.text, 400)},
                                                        {"repeats", line.repeats == 0 ? "" : grouped(line.repeats)},
                                                        {"until", window_time_text(line.repeated_until)}});
    ReportTable& table = line.topic == Topic::startup ? startup : line.topic == Topic::other ? other : important;
    table.add({log_time_text(line), place, text}, line.topic == Topic::failure   ? "bad"
                                                  : line.topic == Topic::harness ? "weak"
                                                                                 : "");
  }
  return render("report.html#log_tables",
                {{"important", important.html()}, {"other", other.html()}, {"startup", startup.html()}});
}

}  // namespace ordeal::harness
