#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>

#include "harness/campaign/coverage/assertion_coverage.h"
#include "harness/campaign/coverage/coverage_report.h"
#include "harness/campaign/numbered_run.h"
#include "harness/campaign/summary/bug_words.h"
#include "harness/campaign/summary/outcome.h"
#include "harness/campaign/summary/search_depth.h"
#include "harness/campaign/summary/summary_reports.h"
#include "harness/campaign/summary/trend_plot.h"
#include "harness/report/table.h"
#include "harness/text/quantities.h"
#include "harness/text/terminal_text.h"
#include "harness/transport/url.h"

namespace ordeal::harness {
namespace {

std::string seconds_text(double seconds) {
  return duration_text(std::chrono::duration_cast<std::chrono::nanoseconds>(std::chrono::duration<double>(seconds)));
}

Markup run_link(const RunRow& run, const char* page) {
  const std::string name = fmt::format("run {}", run_label(run.number)), directory = url_segment(folder_name(run));
  if (run.outcome == RunStatus::harness_failure || run.verdict == missing_verdict)
    return hyperlink(directory + ".log", name);
  return run.kept == Kept::nothing ? name : hyperlink(directory + "/" + page, name);
}

TemplateList fingerprint_items(const FailureGroup& group, const char* run_page) {
  constexpr std::size_t most_links = 12;
  TemplateList items;
  for (const FailureGroup& part : split_by_fingerprint(group)) {
    Markup links;
    for (std::size_t at = 0; at < std::min(part.runs.size(), most_links); ++at)
      links += (at == 0 ? "" : ", ") + run_link(part.runs[at], run_page);
    if (part.runs.size() > most_links) links += fmt::format(" and {} more", part.runs.size() - most_links);
    items.push_back(
        {{"fingerprint", part.fingerprint}, {"no_fault", part.fingerprint.ends_with("/no-fault")}, {"runs", links}});
  }
  return items;
}

TemplateList text_items(const std::vector<std::string>& texts) {
  TemplateList items;
  for (const std::string& text : texts) items.push_back({{"text", text}});
  return items;
}

Markup failure_part(const FailureGroup& group, const CampaignSummary& night, const char* run_page) {
  const RunRow& best = group.runs.front();
  std::set<std::string> builds;
  for (const RunRow& run : group.runs) builds.insert(run.build);
  const bool web = group.link.starts_with("https://") || group.link.starts_with("http://");
  const std::string shrunk = url_path(folder_name(best) + "/" + best.shrunk);
  return render("campaign.html#failure",
                {{"style", group.is_known ? "unknown" : "invalid"},
                 {"status", status_of(group)},
                 {"bisect", group.bisect},
                 {"id", group.id},
                 {"title", group.title},
                 {"first_seen", group.first_seen},
                 {"evidence", text_items(evidence_words(group))},
                 {"run", run_link(best, run_page)},
                 {"smallest", group.run_count() > 1 ? run_link(group.smallest_run(), run_page) : ""},
                 {"smallest_size", size_words(group.smallest_run())},
                 {"brief", best.kept == Kept::nothing ? "" : hyperlink(brief_name(group), "brief in plain text")},
                 {"known_entry", known_entry_text(group)},
                 {"also_excused", also_excused_words(group, night.failures)},
                 {"why", elided(best.why, 2000)},
                 {"rate", rate_words(group, night)},
                 {"builds", fmt::to_string(fmt::join(builds, ", "))},
                 {"plan", best.plan},
                 {"fingerprints", fingerprint_items(group, run_page)},
                 {"needs", best.cause.needs},
                 {"repeatability", best.cause.repeatability},
                 {"guess", best.cause.guess},
                 {"tracker", web ? hyperlink(group.link, group.link) : group.link},
                 {"replays", best.replays.runs > 0 ? to_string(best.replays) : ""},
                 {"shrunk", is_shrunk(best) ? hyperlink(shrunk, best.shrunk) : ""},
                 {"shrunk_to", best.shrunk_to}});
}

Markup named_item(std::string_view name, const std::string& text) {
  return render("campaign.html#item", {{"name", name}, {"text", elided(text, 2000)}});
}

Markup counts_table(const std::vector<CoverageRow>& counts, const char* what, const char* times, const char* effect) {
  ReportTable table{.columns = {{what}, {times, "number"}, {effect, "number"}}};
  for (const CoverageRow& row : counts) {
    table.add({row.what, grouped(row.times), grouped(row.with_effect)}, row.with_effect == 0 ? "weak" : "");
  }
  return table.html();
}

Markup coverage(const CampaignSummary& night) {
  Markup curves;
  for (const BehaviorCurve& curve : night.curves) curves += curve_html(curve);
  TemplateList builds, sweeps;
  for (const SweepPage& page : night.sweeps)
    sweeps.push_back({{"headline", page.headline}, {"page", hyperlink(page.file, "Details")}});
  for (const BuildCoverage& build : night.code_coverage) {
    const std::string totals = totals_text(build.totals);
    builds.push_back({{"build", build.name},
                      {"totals", build.totals.lines == 0 ? totals : hyperlink(coverage_file(build, "html"), totals)},
                      {"note", coverage_note(build)}});
  }
  return render("campaign.html#coverage", {{"workloads", fmt::to_string(fmt::join(night.workloads, ", "))},
                                           {"builds", builds},
                                           {"sweeps", sweeps},
                                           {"curves", curves},
                                           {"assertions", assertion_table(night)},
                                           {"operations", counts_table(night.operations, "operation", "invoked", "ok")},
                                           {"faults", counts_table(night.faults, "fault", "injected", "took effect")}});
}

Markup recent_campaigns(const CampaignSummary& night) {
  ReportTable table{.columns = {{"started (UTC)"}, {"build"}}, .style = "list"};
  for (const char* name : {"runs", "failed", "inconclusive", "ok ops/s", "longest stall", "median time to failure"}) {
    table.columns.push_back({name, "number"});
  }
  for (const TrendRow& row : night.trend) {
    table.add({row.night.substr(0, 16), row.build, std::to_string(row.runs), std::to_string(row.failed),
               std::to_string(row.silent), grouped(static_cast<std::uint64_t>(row.ok_per_second)),
               seconds_text(row.longest_stall_s), row.first_verdict_s > 0 ? seconds_text(row.first_verdict_s) : ""},
              row.failed > 0 ? "bad" : "");
  }
  return table.html();
}

Markup runs_without_verdict(const std::vector<RunRow>& runs, const char* run_page) {
  constexpr std::size_t most = 50;
  ReportTable table{.columns = {{"run", "short"}, {"plan"}, {"build", "short"}, {"reason"}}};
  for (const RunRow& run : runs) {
    if (table.rows.size() < most) table.add({run_link(run, run_page), run.plan, run.build, run.why});
  }
  return table.html();
}

Markup avoided_runs(const CampaignSummary& night) {
  ReportTable table{.columns = {{"runs"}, {"avoided", "number"}, {"build", "short"}, {"reason"}}};
  for (const AvoidedFeature& one : night.avoided) table.add({one.feature, grouped(one.runs), one.build, one.reason});
  return table.html();
}

TemplateList build_lines(const CampaignSummary& night) {
  constexpr std::size_t most = 3;  // the failures must stay on the first screen
  TemplateList lines;
  for (const TestedBuild& build : night.builds) {
    const bool is_rest = lines.size() == most;
    lines.push_back(
        {{"text", is_rest ? "and " + counted(night.builds.size() - most, "more build")
                          : elided(fmt::format("{} ({}): {}", build.target, build.name, build.identity), 160)}});
    if (is_rest) break;
  }
  return lines;
}

TemplateList failure_sentences(const CampaignSummary& night, const char* run_page) {
  TemplateList items;
  for (const FailureGroup& group : night.failures) {
    items.push_back({{"status", status_of(group)},
                     {"id", group.id},
                     {"title", elided(group.title, 220)},
                     {"count", counted(group.run_count(), "run")},
                     {"run", run_link(group.runs.front(), run_page)}});
  }
  return items;
}

Markup search_depth(const CampaignSummary& night) {
  if (night.passed + night.failed == 0) return {};
  TemplateList figures, unreached;
  for (const auto& [name, times, note] : raft_activities(night))
    figures.push_back({{"name", name}, {"value", times ? grouped(*times) : "unknown"}, {"note", note}});
  for (const std::string& sentence : unreached_points(night)) unreached.push_back({{"text", sentence}});
  return render("campaign.html#depth", {{"figures", render("report.html#figures", {{"figures", figures}})},
                                        {"unreached", unreached},
                                        {"advice", search_length_advice(night)}});
}

const char* header_class(ExitCode code) {
  if (code == ExitCode::valid) return "valid";
  if (code == ExitCode::violated) return "invalid";
  return code == ExitCode::inconclusive ? "not-exercised" : "unavailable";
}

}  // namespace

ReportTable plan_table(const std::vector<PlanTally>& plans) {
  ReportTable table{
      .columns = {{"plan"}, {"build", "soft"}, {"failed", "number"}, {"passed", "number"}, {"inconclusive", "number"}},
      .style = "list"};
  for (const PlanTally& row : plans) {
    table.add({for_terminal(row.plan), for_terminal(row.build), grouped(row.failed), grouped(row.passed),
               grouped(row.inconclusive)},
              row.failed > 0 ? "bad" : "");
  }
  return table;
}

Markup to_sections(const CampaignSummary& night, const char* run_page) {
  const CampaignOutcome outcome = outcome_of(night);
  Markup problems, failures, not_seen, expired;
  for (const Problem& problem : outcome.problems) problems += named_item(problem_name(problem.kind), problem.text);
  for (const FailureGroup& group : night.failures) failures += failure_part(group, night, run_page);
  for (const auto& [known, is_long_unused] : night.unused_known)
    not_seen += named_item(known.failure + (is_long_unused ? ", for 30 days" : ""), known.link);
  for (const KnownFailure& known : night.expired) expired += named_item(known.failure, known.link);
  return render("campaign.html#campaign",
                {{"style", header_class(outcome.code)},
                 {"title", night.builds.empty() ? night.campaign.name : tested_systems(night)},
                 {"name", night.campaign.name},
                 {"builds", build_lines(night)},
                 {"sentences", failure_sentences(night, run_page)},
                 {"depth", search_depth(night)},
                 {"headline", headline(night)},
                 {"started", night.campaign.started},
                 {"load", seconds_text(night.load_s)},
                 {"seed", night.campaign.seed},
                 {"next", night.next_command},
                 {"problems", problems},
                 {"never_run", fmt::to_string(fmt::join(night.never_run, ", "))},
                 {"plans", plan_table(night.plans).html()},
                 {"trend", trend_plot(night.trend)},
                 {"failures", failures},
                 {"avoided", avoided_runs(night)},
                 {"broad_entries", text_items(broad_entry_words(night.failures))},
                 {"has_known", !not_seen.empty() || !expired.empty()},
                 {"not_seen", not_seen},
                 {"expired", expired},
                 {"harness_failures", runs_without_verdict(night.harness_failures, run_page)},
                 {"coverage", coverage(night)},
                 {"inconclusive", runs_without_verdict(night.silent_runs, run_page)},
                 {"recent", recent_campaigns(night)}});
}

std::string to_html(const CampaignSummary& night) {
  return html_page(page_title(night), to_sections(night, "report.html"));
}

}  // namespace ordeal::harness
