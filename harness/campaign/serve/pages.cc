#include "harness/campaign/serve/pages.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <functional>
#include <iterator>
#include <set>
#include <span>

#include "harness/campaign/summary/summary_reports.h"
#include "harness/report/table.h"
#include "harness/text/quantities.h"
#include "harness/text/terminal_text.h"
#include "harness/transport/url.h"

namespace ordeal::harness {
namespace {

std::string site_page(const std::string& title, const char* name, const TemplateFields& fields, bool refresh = false) {
  return html_page(title, render("serve.html#navigation", {}) + render(name, fields), {.refresh_s = refresh ? 2 : 0});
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
                   {"fingerprint", filter.fingerprint},
                   {"campaign", filter.campaign == 0 ? "" : std::to_string(filter.campaign)},
                   {"page", page <= 1 ? "" : std::to_string(page)}};
  return to_string(address);
}

std::string similar_runs_url(const RunRow& run) {
  return run.fingerprint.empty() ? "" : runs_url({.fingerprint = run.fingerprint});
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

Markup run_table(const std::vector<RunRow>& runs, const CampaignFailures& failures) {
  constexpr std::array coloured{"valid", "invalid", "unavailable", "unknown", "not-exercised"};
  ReportTable table{.style = "list"};
  table.columns = {{"verdict"}, {"plan"}, {"build", "soft"}, {"started (UTC)", "when"}, {"what failed", "why"}, {""}};
  for (const RunRow& run : runs) {
    const std::string style = std::ranges::count(coloured, run.verdict) > 0 ? run.verdict : "harness";
    const std::string& plan = run.plan.empty() ? run.folder : run.plan;
    const TemplateFields failure{{"status", failure_status(run, failures)},
                                 {"fingerprint", run.fingerprint},
                                 {"similar", similar_runs_url(run)},
                                 {"why", elided(run.why, 300)}};
    table.add({render("page.html#badge", {{"style", style}, {"text", run.verdict}}),
               run.kept == Kept::nothing ? plan : store_link(run.folder + "/", plan), run.build, moment(run.started),
               render("serve.html#failure", failure), report_or_log(run)});
  }
  return table.html();
}

Markup campaign_table(const std::vector<CampaignTally>& campaigns, const CampaignFailures& failures) {
  ReportTable table{.style = "list"};
  table.columns = {{"campaign"},         {"started (UTC)", "when"},  {"", "soft"},        {"runs", "number"},
                   {"failed", "number"}, {"new failures", "number"}, {"known", "number"}, {"", "wide"}};
  for (const CampaignTally& tally : campaigns) {
    const CampaignRow& campaign = tally.campaign;
    const auto count = [&](std::uint64_t runs, const char* verdict) {
      return runs == 0 ? "0" : hyperlink(runs_url({.campaign = campaign.id, .verdict = verdict}), grouped(runs));
    };
    const char* note = tally.harness_failures > 0 ? "harness failure"
                       : campaign.ended.empty()   ? "not finished"
                       : tally.has_problems       ? "incomplete"
                                                  : "";
    const TemplateFields outcomes{{"failed", tally.failed},
                                  {"harness_failures", tally.harness_failures},
                                  {"passed", tally.passed},
                                  {"inconclusive", tally.silent}};
    const std::span<const FailureGroup> groups = groups_in(campaign.folder, failures);
    const auto known = static_cast<std::size_t>(std::ranges::count(groups, true, &FailureGroup::is_known));
    table.add(
        {store_link(campaign.folder + "/", campaign.name), moment(campaign.started), note,
         count(tally.passed + tally.failed + tally.silent + tally.harness_failures, ""), count(tally.failed, "failed"),
         grouped(groups.size() - known), grouped(known), render("serve.html#outcomes", outcomes)},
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
          {"similar", similar_runs_url(run)}};
}

}  // namespace

std::string overview_page(const std::vector<ActiveRun>& playing, const std::vector<CampaignTally>& campaigns,
                          const std::vector<RunRow>& runs, const CampaignFailures& failures) {
  return site_page("runs", "serve.html#overview",
                   {{"active", playing.empty() ? "" : counted(playing.size(), "run")},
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
                            filter_input("fingerprint", filter.fingerprint, page, &RunRow::fingerprint)};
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
      {"filtered", filter != RunFilter{}}};
  return site_page("runs", "serve.html#runs", fields, /*refresh=*/page.unread > 0);
}

std::string campaigns_page(const std::vector<CampaignTally>& campaigns, int number, bool has_more,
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
  return site_page("in progress", "serve.html#in_progress", {{"runs", runs}}, /*refresh=*/true);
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
