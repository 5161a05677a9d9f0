#include "harness/campaign/serve/pages.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <functional>
#include <iterator>
#include <set>
#include <span>

#include "harness/campaign/numbered_run.h"
#include "harness/campaign/summary/search_depth.h"
#include "harness/campaign/summary/summary_reports.h"
#include "harness/report/table.h"
#include "harness/text/quantities.h"
#include "harness/text/terminal_text.h"
#include "harness/transport/url.h"

namespace ordeal::harness {
namespace {

std::string site_page(const std::string& title, const char* name, const TemplateFields& fields, PageOptions how = {}) {
  return html_page(title, render("serve.html#navigation", {}) + render(name, fields), how);
}

// "2026-12-24T09:06:13Z" becomes "2026-12-24 09:06:13", which the page marks as UTC.
std::string moment(std::string text) {
  std::ranges::replace(text, 'T', ' ');
  return text.substr(0, text.find('Z'));
}

Markup store_link(const std::string& path, const std::string& text) {
  return hyperlink("/store/" + url_path(path), text);
}

std::string runs_url(const RunFilter& filter, int page = 1) {
  WebAddress address{.path = {"runs"}, .is_folder = false};
  address.query = {{"verdict", filter.verdict},
                   {"plan", filter.plan},
                   {"build", filter.build},
                   {"failure", filter.failure},
                   {"campaign", filter.campaign == 0 ? "" : std::to_string(filter.campaign)},
                   {"page", page <= 1 ? "" : std::to_string(page)}};
  return to_string(address);
}

std::string similar_runs_url(const std::string& fingerprint) {
  return fingerprint.empty() ? "" : runs_url({.failure = fingerprint});
}

Markup report_or_log(const RunRow& run) {
  const bool has_no_results = run.verdict == harness_failure_verdict || run.verdict == missing_verdict;
  if (has_no_results) return store_link(run.folder + ".log", "log");
  return run.kept == Kept::nothing ? "removed" : store_link(run.folder + "/report.html", "report");
}

std::span<const FailureGroup> groups_in(const std::string& campaign, const CampaignFailures& failures) {
  if (const auto found = failures.find(campaign); found != failures.end()) return found->second;
  return {};
}

const char* failure_status(const RunRow& run, const CampaignFailures& failures) {
  for (const FailureGroup& group : groups_in(std::filesystem::path(run.folder).parent_path(), failures)) {
    if (std::ranges::count(group.runs, run.id, &RunRow::id) > 0) return status_of(group);
  }
  return "";
}

// A build that --binary specifies is named by its path, of which the end matters.
std::string build_name(const std::string& name) {
  return name.starts_with('/') ? name.substr(name.rfind('/') + 1) : name;
}

Markup failure_line(const std::string& fingerprint, const std::string& why, const char* status = "") {
  return render("serve.html#failure", {{"status", status},
                                       {"fingerprint", fingerprint},
                                       {"similar", similar_runs_url(fingerprint)},
                                       {"why", elided(why, 300)}});
}

Markup run_table(const std::vector<RunRow>& runs, const CampaignFailures& failures) {
  constexpr std::array coloured{"valid", "invalid", "unavailable", "unknown", "not-exercised"};
  ReportTable table{.style = "list"};
  table.columns = {{"verdict"}, {"run"}, {"plan"}, {"build", "soft"}, {"started (UTC)", "when"}, {"what failed", "why"},
                   {""}};
  for (const RunRow& run : runs) {
    const std::string style = std::ranges::count(coloured, run.verdict) > 0 ? run.verdict : "harness";
    const std::string& plan = run.plan.empty() ? run.folder : run.plan;
    Markup failed = run.why.empty() && run.fingerprint.empty()
                        ? Markup()
                        : failure_line(run.fingerprint, run.why, failure_status(run, failures));
    for (std::size_t at = 1; at < run.failures.size(); ++at)
      failed += failure_line(run.failures[at].fingerprint, run.failures[at].summary);
    table.add({render("page.html#badge", {{"style", style}, {"text", run.verdict}}),
               run.number == 0 ? "" : run_label(run.number),
               run.kept == Kept::nothing ? plan : store_link(run.folder + "/", plan), build_name(run.build),
               moment(run.started), failed, report_or_log(run)});
  }
  return table.html();
}

// Lists a bug once, as the newest campaign has seen it. The order within a campaign is that of its page.
Markup bug_list(const std::vector<CampaignSummary>& campaigns, const CampaignFailures& failures) {
  std::set<std::string> ids;
  TemplateList bugs, known;
  std::size_t recurring = 0;
  for (const CampaignSummary& night : campaigns) {
    const CampaignRow& campaign = night.campaign;
    for (const FailureGroup& bug : groups_in(campaign.folder, failures)) {
      if (!ids.insert(bug.id).second) continue;
      if (!bug.is_known && bug.seen_before) ++recurring;
      const RunRow& run = bug.runs.front();
      const std::string url = fmt::format("/store/{}/#bug-{}", url_path(campaign.folder), url_segment(bug.id));
      (bug.is_known ? known : bugs)
          .push_back({{"style", bug.is_known ? "unknown" : "invalid"},
                      {"status", status_of(bug)},
                      {"link", hyperlink(url, elided(bug.title, 200))},
                      {"is_first", !bug.is_known && bugs.empty()},
                      {"why", elided(run.why, 130)},
                      {"runs", counted(bug.run_count(), "run")},
                      {"build", build_name(run.build)},
                      {"campaign", campaign.name + ", " + moment(campaign.started)},
                      {"report", report_or_log(run)}});
    }
  }
  const std::string counts =
      fmt::format("{} new, {} recurring, {} known", bugs.size() - recurring, recurring, known.size());
  bugs.insert(bugs.end(), known.begin(), known.end());
  return render("serve.html#bugs",
                {{"total", bugs.empty() ? "No bug" : counted(bugs.size(), bugs.size() == 1 ? "bug" : "different bug")},
                 {"campaigns", campaigns.size() == 1 ? "campaign" : counted(campaigns.size(), "campaign")},
                 {"counts", bugs.empty() ? "" : counts},
                 {"bugs", bugs}});
}

Markup campaign_table(const std::vector<CampaignSummary>& campaigns, const CampaignFailures& failures) {
  ReportTable table{.style = "list"};
  table.columns = {{"campaign"},       {"build", "soft"},    {"started (UTC)", "when"},  {"", "soft"},
                   {"runs", "number"}, {"failed", "number"}, {"new failures", "number"}, {"known", "number"},
                   {"", "wide"}};
  for (const CampaignSummary& night : campaigns) {
    const CampaignRow& campaign = night.campaign;
    const auto count = [&](int runs, const char* verdict) {
      return runs == 0 ? "0"
                       : hyperlink(runs_url({.campaign = campaign.id, .verdict = verdict}),
                                   grouped(static_cast<std::uint64_t>(runs)));
    };
    const auto harness_failures = static_cast<int>(night.harness_failures.size());
    const std::span<const FailureGroup> groups = groups_in(campaign.folder, failures);
    const auto known = static_cast<std::size_t>(std::ranges::count(groups, true, &FailureGroup::is_known));
    const bool is_short = groups.size() == known && needs_more_time(night);
    const std::string note = harness_failures > 0                                          ? "harness failure"
                             : campaign.ended.empty()                                      ? "not finished"
                             : !night.recorded_problems.empty() || !night.untested.empty() ? "incomplete"
                             : is_short                                                    ? "too short to mean much"
                                                                                           : "";
    const TemplateFields outcomes{{"failed", night.failed},
                                  {"harness_failures", harness_failures},
                                  {"passed", night.passed},
                                  {"passed_style", note.empty() ? "valid" : "weak-pass"},
                                  {"inconclusive", night.silent}};
    TemplateList builds;
    for (const TestedBuild& build : night.builds)
      builds.push_back(
          {{"target", build.target}, {"name", build_name(build.name)}, {"identity", elided(build.identity, 36)}});
    table.add({store_link(campaign.folder + "/", campaign.name), render("serve.html#builds", {{"builds", builds}}),
               moment(campaign.started), note, count(night.passed + night.failed + night.silent + harness_failures, ""),
               count(night.failed, "failed"), grouped(groups.size() - known), grouped(known),
               render("serve.html#outcomes", outcomes)},
              groups.size() > known ? "bad" : "");
  }
  return campaigns.empty() ? render("serve.html#no_campaigns", {}) : table.html();
}

// A text input of the filter, which suggests the values of the latest runs.
TemplateFields filter_input(const char* name, const std::string& value, const RunPage& page, std::string RunRow::* of) {
  std::set<std::string> values;
  for (const RunRow& run : page.latest) values.insert(run.*of);
  TemplateList suggestions;
  for (const std::string& one : values) suggestions.push_back({{"value", one}});
  return {{"name", name}, {"value", value}, {"suggestions", suggestions}};
}

Markup pagination(int number, bool has_more, const std::function<std::string(int page)>& url) {
  Markup links;
  if (number > 1) links += hyperlink(url(number - 1), "newer");
  if (has_more) links += hyperlink(url(number + 1), "older");
  return links.empty() ? "" : render("serve.html#pagination", {{"number", number}, {"links", links}});
}

TemplateList file_list(const std::string& directory, const std::vector<StoreEntry>& entries) {
  TemplateList files;
  for (const StoreEntry& entry : entries) {
    const std::string name = entry.name + (entry.is_folder ? "/" : "");
    files.push_back({{"link", hyperlink(url_path(directory + name), name)},
                     {"size", entry.is_folder ? "" : bytes_text(entry.size)}});
  }
  return files;
}

TemplateFields run_banner(const RunRow& run) {
  return {{"verdict", run.verdict},
          {"why", elided(run.why, 600)},
          {"plan", run.plan},
          {"target", run.target},
          {"seed", run.seed},
          {"started", moment(run.started)},
          {"similar", similar_runs_url(run.fingerprint)}};
}

}  // namespace

std::string overview_page(const std::vector<ActiveRun>& playing, const std::vector<CampaignSummary>& campaigns,
                          const std::vector<RunRow>& runs, const CampaignFailures& failures) {
  return site_page("runs", "serve.html#overview",
                   {{"active", playing.empty() ? "" : counted(playing.size(), "run")},
                    {"bugs", campaigns.empty() ? Markup() : bug_list(campaigns, failures)},
                    {"campaigns", campaign_table(campaigns, failures)},
                    {"runs", run_table(runs, failures)}});
}

std::string runs_page(const RunPage& page) {
  const RunFilter& filter = page.filter;
  TemplateList verdicts;
  for (const std::string_view verdict :
       {"", "failed", "valid", "invalid", "unavailable", "unknown", "not-exercised", harness_failure_verdict}) {
    const std::string_view label = verdict.empty() ? "any" : verdict == "failed" ? "any failure" : verdict;
    verdicts.push_back({{"value", verdict}, {"selected", filter.verdict == verdict}, {"label", label}});
  }
  const TemplateList inputs{filter_input("plan", filter.plan, page, &RunRow::plan),
                            filter_input("build", filter.build, page, &RunRow::build),
                            filter_input("failure", filter.failure, page, &RunRow::fingerprint)};
  const std::optional<CampaignRow>& campaign = page.campaign;
  const TemplateFields fields{
      {"verdicts", verdicts},
      {"inputs", inputs},
      {"campaign_id", filter.campaign == 0 ? Markup() : filter.campaign},
      {"campaign",
       campaign ? store_link(campaign->folder + "/", campaign->name) + ", " + moment(campaign->started) : ""},
      {"unread", page.unread == 0 ? "" : counted(page.unread, "run")},
      {"runs", run_table(page.runs, page.failures)},
      {"pagination", pagination(page.number, page.has_more, [&](int number) { return runs_url(filter, number); })},
      {"filtered", filter != RunFilter{}},
      {"script", Markup::asset("filter.js")}};
  return site_page("runs", "serve.html#runs", fields, {.script = "filter.js", .refresh_s = page.unread > 0 ? 2 : 0});
}

std::string campaigns_page(const std::vector<CampaignSummary>& campaigns, int number, bool has_more,
                           const CampaignFailures& failures) {
  const auto url = [](int page) { return fmt::format("/campaigns?page={}", page); };
  return site_page(
      "campaigns", "serve.html#campaigns",
      {{"campaigns", campaign_table(campaigns, failures)}, {"pagination", pagination(number, has_more, url)}});
}

std::string campaign_page(const CampaignSummary& night) {
  return site_page(page_title(night), "serve.html#campaign",
                   {{"all", runs_url({.campaign = night.campaign.id})},
                    {"failed", runs_url({.campaign = night.campaign.id, .verdict = "failed"})},
                    {"report", to_sections(night, "")}});
}

std::string active_runs_page(const std::vector<ActiveRun>& playing) {
  TemplateList runs;
  for (const ActiveRun& run : playing) {
    runs.push_back({{"link", store_link(run.folder + "/", run.plan.empty() ? run.folder : run.plan)},
                    {"directory", run.folder},
                    {"events", grouped(run.events)},
                    {"silent_s", run.silent_s > 2 ? run.silent_s : Markup()},
                    {"log", elided(run.last_lines, 4000)}});
  }
  return site_page("in progress", "serve.html#in_progress", {{"runs", runs}}, {.refresh_s = 2});
}

std::string folder_page(const DirectoryPage& page) {
  Markup nodes;
  for (const auto& [node, entries] : page.nodes) {
    nodes += render("serve.html#node", {{"node", node}, {"files", file_list("nodes/" + node + "/", entries)}});
  }
  return site_page(page.folder, "serve.html#directory",
                   {{"directory", page.folder},
                    {"run", page.run ? TemplateList{run_banner(*page.run)} : TemplateList()},
                    {"unfinished", page.is_run && !page.run},
                    {"archive", "/archive/" + url_path(page.folder) + ".tar.gz"},
                    {"nodes", nodes},
                    {"files", file_list("", page.entries)}});
}

std::string refusal_page(const std::string& title, const std::string& text) {
  return site_page(title, "serve.html#error", {{"title", title}, {"text", elided(text, 400)}});
}

std::vector<RunRow> newest_of(const std::vector<RunRow>& some, const std::vector<RunRow>& others, std::size_t most) {
  std::vector<RunRow> newest;
  std::ranges::merge(some, others, std::back_inserter(newest), std::greater(), &RunRow::started, &RunRow::started);
  newest.resize(std::min(newest.size(), most));
  return newest;
}

}  // namespace ordeal::harness
