#include "harness/report/html/log_tables.h"

#include <fmt/format.h>
#include <re2/re2.h>

#include <map>
#include <set>

#include "harness/record/events/failure_window.h"
#include "harness/record/logs/log_marks.h"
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

std::string log_line_url(const std::string& node, const std::string& file, std::uint64_t number) {
  return fmt::format("logs.html#{}/{}:{}", url_segment(node), url_segment(file), number);
}

std::string log_time_url(std::chrono::nanoseconds time) {
  return fmt::format("logs.html#at-{:.6f}", std::chrono::duration<double>(time).count());
}

std::string logs_page(const std::filesystem::path& nodes, const LogTiming& timing, std::chrono::nanoseconds at,
                      const std::string& report, const std::string& legend) {
  constexpr std::size_t most_lines = 10'000, context = 20;
  static const RE2 link(R"re(href="logs\.html#([^":]+):(\d+)")re", RE2::Latin1);
  std::set<std::pair<std::string, std::uint64_t>> linked;
  std::pair<std::string, std::uint64_t> place;
  for (re2::StringPiece rest(report); RE2::FindAndConsume(&rest, link, &place.first, &place.second);) {
    for (std::uint64_t step = 0; step <= 2 * context; ++step)
      linked.emplace(place.first, place.second + step - context);
  }
  std::multimap<std::chrono::nanoseconds, LogLine> nearest;  // by distance
  TemplateList files, rows;
  for (const std::filesystem::path& node :
       std::set<std::filesystem::path>(std::filesystem::directory_iterator(nodes), {})) {
    for (const char* file : {standard_error, standard_output}) {
      const std::string log = url_segment(node.filename().string()) + "/" + file;
      if (exists(node / file)) files.push_back({{"log", log}});
      read_timed_log(node / file, timing, [&](LogLine& line) {
        const bool is_linked = linked.contains({log, line.number});
        if (line.topic == LogLine::Topic::harness && line.file != standard_error && !is_linked)
          return;  // in both files
        nearest.emplace(is_linked ? std::chrono::nanoseconds(-1) : abs(line.time - at), line);
        if (nearest.size() > most_lines) nearest.erase(std::prev(nearest.end()));
      });
    }
  }
  std::vector<LogLine> lines;
  for (auto& [distance, line] : nearest) lines.push_back(std::move(line));
  std::ranges::sort(lines, {}, [](const LogLine& one) { return std::tie(one.time, one.node, one.file, one.number); });
  for (const LogLine& line : lines) {
    const std::string id = fmt::format("{}/{}:{}", url_segment(line.node), line.file, line.number);
    rows.push_back({{"id", id}, {"time", log_time_text(line)}, {"text", line.text}});
  }
  const TemplateFields fields{{"lines", rows},
                              {"files", files},
                              {"legend", legend},
                              {"is_cut", lines.size() == most_lines},
                              {"script", Markup::asset("logs.js")}};
  return html_page("Logs", render("report.html#merged_logs", fields), {.script = "logs.js"});
}

Markup log_tables(const std::vector<LogLine>& lines, bool has_logs_page) {
  using Topic = LogLine::Topic;
  if (lines.empty()) return {};
  ReportTable important{.columns = {{"time", "number"}, {"node:line", "short"}, {"message"}},
                        .style = "log",
                        .rest_in = "the logs of the nodes"};
  ReportTable other = important, startup = important;
  for (const LogLine& line : lines) {
    Markup place = fmt::format("{}:{}", elided(line.node, 40), line.number);
    if (has_logs_page) place = hyperlink(log_line_url(line.node, line.file, line.number), place);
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
