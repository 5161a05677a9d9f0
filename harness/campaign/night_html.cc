#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>

#include "checker/coverage/situations.h"
#include "harness/campaign/night_reports.h"
#include "harness/campaign/outcome.h"
#include "harness/report/html/report_style.h"
#include "harness/report/html/report_tables.h"
#include "harness/report/text/coverage_words.h"
#include "harness/report/text/escape.h"
#include "harness/report/text/quantities.h"

namespace ordeal::harness {
namespace {

std::string seconds_text(double seconds) {
  return duration_text(std::chrono::duration_cast<std::chrono::nanoseconds>(std::chrono::duration<double>(seconds)));
}

std::string section(const std::string& title, const std::string& body) {
  return body.empty() ? "" : fmt::format("<section>\n<h2>{}</h2>\n{}</section>\n", title, body);
}

std::string run_link(const RunRow& run, const char* page) {
  if (run.outcome == RunStatus::harness_failure) {
    return fmt::format("<a href=\"{}.log\">run {}</a>", escape_path_segment(folder_name(run)), run.number);
  }
  if (run.kept == Kept::nothing) return fmt::format("run {}", run.number);
  return fmt::format("<a href=\"{}/{}\">run {}</a>", escape_path_segment(folder_name(run)), page, run.number);
}

std::string builds_of(const FailureGroup& group) {
  std::set<std::string> builds;
  for (const RunRow& run : group.runs) builds.insert(run.build);
  return fmt::format("{}", fmt::join(builds, ", "));
}

std::string failure_part(const FailureGroup& group, const char* run_page) {
  constexpr std::size_t most_links = 12;
  const RunRow& best = group.runs.front();
  std::string links;
  for (std::size_t at = 0; at < std::min(group.runs.size(), most_links); ++at) {
    links += (links.empty() ? "" : ", ") + run_link(group.runs[at], run_page);
  }
  if (group.runs.size() > most_links) links += fmt::format(" and {} more", group.runs.size() - most_links);
  const char* badge = group.is_known ? "unknown\">known" : group.seen_before ? "invalid\">recurring" : "invalid\">new";
  std::string text =
      fmt::format("<div class=\"finding\">\n<h3><span class=\"badge {}</span> <code>{}</code></h3>\n<p>{}</p>\n", badge,
                  shown(group.fingerprint), shown(best.why, 2000));
  text += fmt::format("<p>{} (build: {}; plan of the first run: {}): {}.</p>\n", counted(group.runs.size(), "run"),
                      shown(builds_of(group)), shown(best.plan), links);
  const bool web = group.link.starts_with("https://") || group.link.starts_with("http://");
  if (web) text += fmt::format("<p>Tracked in: <a href=\"{0}\">{0}</a></p>\n", escape_markup(group.link));
  if (!web && !group.link.empty()) text += fmt::format("<p>Tracked in: {}</p>\n", shown(group.link));
  if (best.replays.runs > 0) text += fmt::format("<p>Failed replays: {}.</p>\n", to_string(best.replays));
  if (is_shrunk(best)) {
    text += fmt::format("<p>Shrunk to {}: <a href=\"{}/{}\">{}</a></p>\n", shown(best.shrunk_to),
                        escape_path_segment(folder_name(best)), escape_path_segment(best.shrunk), shown(best.shrunk));
  }
  return text + "</div>\n";
}

std::string failures(const Night& night, const char* run_page) {
  std::string parts;
  for (const FailureGroup& group : night.failures) parts += failure_part(group, run_page);
  return parts.empty() ? "<p>No run failed.</p>\n" : parts;
}

std::string known_part(const std::vector<KnownFailure>& known, const char* what) {
  std::string items;
  for (const KnownFailure& one : known) {
    items += fmt::format("<li><code>{}</code> {}</li>\n", shown(one.failure), shown(one.link));
  }
  return items.empty() ? "" : fmt::format("<p>{}</p>\n<ul>\n{}</ul>\n", what, items);
}

std::string table(const std::string& head, const std::string& rows) {
  return rows.empty() ? "" : fmt::format("<div class=\"scroll\"><table>\n<tr>{}</tr>\n{}</table></div>\n", head, rows);
}

std::string counts_table(const std::vector<CoverageRow>& counts, const char* what, const char* times,
                         const char* with_effect) {
  std::string rows;
  for (const CoverageRow& row : counts) {
    rows += fmt::format("<tr{}><td>{}</td><td class=\"number\">{}</td><td class=\"number\">{}</td></tr>\n",
                        row.with_effect == 0 ? " class=\"weak\"" : "", shown(row.what), grouped(row.times),
                        grouped(row.with_effect));
  }
  return table(
      fmt::format("<th>{}</th><th class=\"number\">{}</th><th class=\"number\">{}</th>", what, times, with_effect),
      rows);
}

std::string situations_table(const Night& night) {
  std::string rows;
  for (const NightSituation& one : night.situations) {
    rows += fmt::format(
        "<tr{}><td title=\"{}\">{}</td><td class=\"number\">{}</td><td class=\"number\">{}</td><td>{}</td></tr>\n",
        one.times == 0 ? " class=\"weak\"" : "", shown(one.name), shown(one.meaning), grouped(one.times),
        grouped(one.runs), shown(one.times == 0 ? one.why_never : fault_count_words(one.under)));
  }
  return table(
      "<th>coverage point</th><th class=\"number\">hits</th><th class=\"number\">runs</th><th>active faults, or why it "
      "was not reached</th>",
      rows);
}

// A run leaves out of the index what its target does not show.
std::string unseen_situations(const Night& night) {
  std::vector<std::string_view> unseen;
  for (const checker::Situation& one : checker::situations()) {
    if (std::ranges::count(night.situations, one.name, &NightSituation::name) == 0) unseen.push_back(one.words);
  }
  if (unseen.empty() || night.situations.empty()) return "";
  return fmt::format("<p>Coverage points that cannot be observed on this target: {}.</p>\n", fmt::join(unseen, "; "));
}

std::string coverage(const Night& night) {
  const std::string pace = night.situations_a_minute == 0
                               ? ""
                               : fmt::format("Coverage hits per minute: {}. ", grouped(night.situations_a_minute));
  return fmt::format(
      "<p>Workloads: {}. {}{}</p>\n{}{}<div class=\"columns\"><div>{}</div><div class=\"tall\">{}</div></div>\n",
      shown(fmt::format("{}", fmt::join(night.workloads, ", "))), pace, shown(thoroughness(night), 1000),
      unseen_situations(night), situations_table(night), counts_table(night.operations, "operation", "invoked", "ok"),
      counts_table(night.faults, "fault", "injected", "took effect"));
}

std::string trend(const Night& night) {
  constexpr const char* figures[] = {"runs",     "failed",        "inconclusive",
                                     "ok ops/s", "longest stall", "median time to failure"};
  std::string head = "<th>started (UTC)</th><th>build</th>", rows;
  for (const char* figure : figures) head += fmt::format("<th class=\"number\">{}</th>", figure);
  for (const TrendRow& row : night.trend) {
    const std::string values[] = {
        std::to_string(row.runs),          std::to_string(row.failed),
        std::to_string(row.silent),        grouped(static_cast<std::uint64_t>(row.ok_per_second)),
        seconds_text(row.longest_stall_s), row.first_verdict_s > 0 ? seconds_text(row.first_verdict_s) : ""};
    rows += fmt::format("<tr{}><td>{}</td><td>{}</td>", row.failed > 0 ? " class=\"bad\"" : "",
                        shown(row.night.substr(0, 16)), shown(row.build));
    for (std::size_t at = 0; at < std::size(figures); ++at) {
      rows += fmt::format("<td class=\"number\" data-unit=\"{}\">{}</td>", figures[at], values[at]);
    }
    rows += "</tr>\n";
  }
  if (rows.empty()) return "";
  return "<table class=\"list\"><thead><tr>" + head + "</tr></thead><tbody>\n" + rows + "</tbody></table>\n";
}

std::string runs_without_verdict(const std::vector<RunRow>& runs, const char* run_page) {
  constexpr std::size_t most = 50;
  std::string rows;
  for (std::size_t at = 0; at < std::min(runs.size(), most); ++at) {
    const RunRow& run = runs[at];
    rows += fmt::format("<tr><td class=\"short\">{}</td><td>{}</td><td class=\"short\">{}</td><td>{}</td></tr>\n",
                        run_link(run, run_page), shown(run.plan), shown(run.build), shown(run.why));
  }
  return table("<th>run</th><th>plan</th><th>build</th><th>reason</th>", rows);
}

std::string problem_list(const CampaignOutcome& outcome) {
  std::string items;
  for (const Problem& problem : outcome.problems) {
    items += fmt::format("<li><code>{}</code> {}</li>\n", problem_name(problem.kind), shown(problem.text, 2000));
  }
  return items.empty() ? "" : "<ul>\n" + items + "</ul>\n";
}

const char* header_class(ExitCode code) {
  if (code == ExitCode::valid) return "valid";
  if (code == ExitCode::violated) return "invalid";
  return code == ExitCode::inconclusive ? "not-exercised" : "unavailable";
}

}  // namespace

std::string to_sections(const Night& night, const char* run_page, const std::string& first) {
  const CampaignOutcome outcome = outcome_of(night);
  const std::string known =
      known_part(night.long_not_seen, "These known failures have not occurred for 30 days and may be fixed:") +
      known_part(night.expired, "These entries have expired, so their failures count as new:");
  return fmt::format(
             "<header class=\"{}\">\n<h1>{}</h1>\n<p>{}</p>\n<p class=\"run\">{} · {} of load · seed "
             "{}</p>\n</header>\n",
             header_class(outcome.code), shown(night.campaign.name), shown(headline(night), 1000),
             shown(night.campaign.started), seconds_text(night.load_s), night.campaign.seed) +
         section("Problems", problem_list(outcome)) + first + section("Failures", failures(night, run_page)) +
         section("Known failures", known) +
         section("Harness failures", runs_without_verdict(night.harness_failures, run_page)) +
         section("Coverage", coverage(night)) +
         section("Inconclusive runs", runs_without_verdict(night.silent_runs, run_page)) +
         section("Recent campaigns", trend(night));
}

std::string to_html(const Night& night) {
  return "<!DOCTYPE html>\n<html lang=\"en\">\n<head>\n<meta charset=\"utf-8\">\n"
         "<meta name=\"viewport\" content=\"width=device-width, initial-scale=1\">\n"
         "<meta http-equiv=\"Content-Security-Policy\" content=\"default-src 'none'; style-src 'unsafe-inline'\">\n"
         "<title>" +
         shown(night.campaign.name) + " · ordeal</title>\n<style>" + std::string(report_style) +
         "</style>\n</head>\n<body>\n<main>\n" + to_sections(night, "report.html") + "</main>\n</body>\n</html>\n";
}

}  // namespace ordeal::harness
