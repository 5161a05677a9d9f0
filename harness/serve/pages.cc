#include "harness/serve/pages.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <functional>
#include <iterator>
#include <set>

#include "harness/campaign/night_reports.h"
#include "harness/report/html/report_tables.h"
#include "harness/report/text/escape.h"
#include "harness/report/text/quantities.h"
#include "harness/serve/page_frame.h"
#include "harness/serve/trend_bars.h"

namespace ordeal::harness {
namespace {

constexpr int again_after_s = 2;

std::string section(const std::string& title, const std::string& body) {
  return fmt::format("<section>\n<h2>{}</h2>\n{}</section>\n", title, body);
}

// "2026-12-24T09:06:13Z" becomes "2026-12-24 09:06:13", which the page marks as UTC.
std::string moment(std::string text) {
  std::ranges::replace(text, 'T', ' ');
  return shown(text.substr(0, text.find('Z')));
}

std::string badge(const RunRow& run) {
  constexpr std::array known{"valid", "invalid", "unavailable", "unknown", "not-exercised"};
  const bool has_colour = std::ranges::find(known, run.verdict) != known.end();
  return fmt::format("<span class=\"badge {}\">{}</span>", has_colour ? run.verdict : "harness", shown(run.verdict));
}

// --- lists

// Links to what says most about a run: its report, or its log if it came to no verdict.
std::string best_file_of(const RunRow& run) {
  const std::string folder = "/store/" + linked(run.folder);
  const bool has_no_results = run.verdict == harness_failure_verdict || run.verdict == missing_verdict;
  if (has_no_results) return fmt::format("<a href=\"{}.log\">log</a>", folder);
  return run.kept == Kept::nothing ? "removed" : fmt::format("<a href=\"{}/report.html\">report</a>", folder);
}

std::string run_row(const RunRow& run) {
  std::string plan = shown(run.plan.empty() ? run.folder : run.plan);
  if (run.kept != Kept::nothing) plan = fmt::format("<a href=\"/store/{}/\">{}</a>", linked(run.folder), plan);
  std::string why = shown(run.why, 300);
  if (!run.fingerprint.empty()) {
    why = fmt::format("<a href=\"{}\"><code>{}</code></a><br>{}", runs_link({.fingerprint = run.fingerprint}),
                      shown(run.fingerprint), why);
  }
  return fmt::format(
      "<tr><td>{}</td><td>{}</td><td class=\"soft\">{}</td><td class=\"when\">{}</td><td class=\"why\">{}</td>"
      "<td>{}</td></tr>\n",
      badge(run), plan, shown(run.build), moment(run.started), why, best_file_of(run));
}

std::string run_table(const std::vector<RunRow>& runs) {
  if (runs.empty()) return "<p>No runs found.</p>\n";
  std::string rows;
  for (const RunRow& run : runs) rows += run_row(run);
  return "<table class=\"list\"><thead><tr><th>verdict</th><th>plan</th><th>build</th><th>started (UTC)</th>"
         "<th>what failed</th><th></th></tr></thead><tbody>\n" +
         rows + "</tbody></table>\n";
}

std::string share_of(const CampaignTally& tally) {
  std::string parts;
  for (const auto& [count, colour] : {std::pair{tally.failed, "--invalid"},
                                      {tally.harness_failures, "--unavailable"},
                                      {tally.passed, "--valid"},
                                      {tally.silent, "--soft"}}) {
    if (count > 0) parts += fmt::format("<i style=\"flex-grow:{};background:var({})\"></i>", count, colour);
  }
  return "<span class=\"share\">" + parts + "</span>";
}

std::string campaign_row(const CampaignTally& tally) {
  const CampaignRow& campaign = tally.campaign;
  const auto count = [&](std::uint64_t number, const char* unit, const std::string& link) {
    const std::string text = number == 0 ? "0" : fmt::format("<a href=\"{}\">{}</a>", link, grouped(number));
    return fmt::format("<td class=\"number\" data-unit=\"{}\">{}</td>", unit, text);
  };
  const std::uint64_t all = tally.passed + tally.failed + tally.silent + tally.harness_failures;
  const char* note = tally.harness_failures > 0 ? "harness failure"
                     : campaign.ended.empty()   ? "not finished"
                     : tally.has_problems       ? "incomplete"
                                                : "";
  return fmt::format(
      "<tr><td><a href=\"/store/{}/\">{}</a></td><td class=\"when\">{}</td><td class=\"soft\">{}</td>{}{}{}"
      "<td class=\"wide\">{}</td></tr>\n",
      linked(campaign.folder), shown(campaign.name), moment(campaign.started), note,
      count(all, "runs", runs_link({.campaign = campaign.id})),
      count(tally.failed, "failed", runs_link({.campaign = campaign.id, .verdict = "failed"})),
      fmt::format("<td class=\"number\" data-unit=\"fingerprints\">{}</td>", grouped(tally.fingerprints)),
      share_of(tally));
}

std::string campaign_table(const std::vector<CampaignTally>& campaigns) {
  if (campaigns.empty()) return "<p>No campaigns yet. Start one with <code>ordeal campaign general</code>.</p>\n";
  std::string rows;
  for (const CampaignTally& tally : campaigns) rows += campaign_row(tally);
  return "<table class=\"list\"><thead><tr><th>campaign</th><th>started (UTC)</th><th></th><th "
         "class=\"number\">runs</th>"
         "<th class=\"number\">failed</th><th class=\"number\">fingerprints</th><th></th></tr></thead><tbody>\n" +
         rows + "</tbody></table>\n";
}

std::string playing_part(const PlayingRun& run) {
  const std::string silent = run.silent_s > 2 ? fmt::format(", no output for {} s", run.silent_s) : "";
  return fmt::format(
      "<div class=\"finding\">\n<h3><a href=\"/store/{}/\">{}</a></h3>\n<p class=\"soft\">{} · {} events{}</p>\n"
      "<pre>{}</pre>\n</div>\n",
      linked(run.folder), shown(run.plan.empty() ? run.folder : run.plan), shown(run.folder), grouped(run.events),
      silent, shown(run.last_lines, 4000));
}

// --- the filter

// A text field that suggests the values that the latest runs have.
std::string field(const char* name, const RunPage& page, std::string RunFilter::*value, std::string RunRow::*named) {
  std::set<std::string> names;
  for (const RunRow& run : page.latest) names.insert(run.*named);
  std::string offered;
  for (const std::string& one : names) {
    if (!one.empty()) offered += fmt::format("<option value=\"{}\">", escape_markup(one));
  }
  return fmt::format(
      "<label>{0}<input name=\"{0}\" value=\"{1}\" list=\"{0}s\"></label>\n<datalist id=\"{0}s\">{2}</datalist>\n",
      name, escape_markup(page.filter.*value), offered);
}

std::string filter_form(const RunPage& page) {
  const RunFilter& filter = page.filter;
  std::string verdicts;
  for (const char* verdict :
       {"", "failed", "valid", "invalid", "unavailable", "unknown", "not-exercised", harness_failure_verdict}) {
    const std::string_view words = *verdict == '\0'                        ? "any"
                                   : std::string_view(verdict) == "failed" ? "any failure"
                                                                           : verdict;
    verdicts +=
        fmt::format("<option value=\"{}\"{}>{}</option>", verdict, filter.verdict == verdict ? " selected" : "", words);
  }
  const std::string campaign =
      filter.campaign == 0 ? ""
                           : fmt::format("<input type=\"hidden\" name=\"campaign\" value=\"{}\">\n", filter.campaign);
  return "<form class=\"filter\" action=\"/runs\">\n<label>verdict<select name=\"verdict\">" + verdicts +
         "</select></label>\n" + field("plan", page, &RunFilter::plan, &RunRow::plan) +
         field("build", page, &RunFilter::build, &RunRow::build) +
         field("fingerprint", page, &RunFilter::fingerprint, &RunRow::fingerprint) + campaign +
         "<button>Filter</button>\n</form>\n";
}

// `link` returns the link to a page by its number.
std::string pages_part(int number, bool has_more, const std::function<std::string(int)>& link) {
  std::string links;
  if (number > 1) links += fmt::format("<a href=\"{}\">newer</a>", link(number - 1));
  if (has_more) links += fmt::format("<a href=\"{}\">older</a>", link(number + 1));
  if (links.empty()) return "";
  return fmt::format("<p class=\"pages\"><span class=\"soft\">page {}</span>{}</p>\n", number, links);
}

// --- folders

std::string entry_link(const std::string& folder, const StoreEntry& entry) {
  const std::string name = entry.name + (entry.is_folder ? "/" : "");
  return fmt::format("<a href=\"{}\">{}</a>", linked(folder + name), shown(name));
}

std::string file_table(const std::vector<StoreEntry>& entries) {
  std::string rows;
  for (const StoreEntry& entry : entries) {
    rows += fmt::format("<tr><td>{}</td><td class=\"number\">{}</td></tr>\n", entry_link("", entry),
                        entry.is_folder ? "" : bytes_text(entry.size));
  }
  return rows.empty() ? "<p>This directory is empty.</p>\n" : "<table>\n" + rows + "</table>\n";
}

std::string node_table(const FolderPage& page) {
  std::string rows;
  for (const auto& [node, entries] : page.nodes) {
    std::string links;
    for (const StoreEntry& entry : entries) {
      links += fmt::format("<td>{} <span class=\"soft\">{}</span></td>", entry_link("nodes/" + node + "/", entry),
                           entry.is_folder ? "" : bytes_text(entry.size));
    }
    rows += fmt::format("<tr><th>{}</th>{}</tr>\n", shown(node), links);
  }
  return rows.empty() ? "" : section("Nodes", "<div class=\"scroll\"><table>\n" + rows + "</table></div>\n");
}

std::string archive_link(const std::string& folder) {
  return fmt::format("<a href=\"/archive/{}.tar.gz\">Download all files</a>", linked(folder));
}

std::string run_banner(const RunRow& run) {
  const std::string others = run.fingerprint.empty() ? ""
                                                     : fmt::format("<a href=\"{}\">Runs with the same fingerprint</a>",
                                                                   runs_link({.fingerprint = run.fingerprint}));
  return fmt::format(
      "<header class=\"{}\">\n<h1>{}</h1>\n<p>{}</p>\n<p class=\"run\">{} on {} · seed {} · {} UTC</p>\n"
      "<p class=\"actions\"><a href=\"report.html\">Report</a>{}{}</p>\n</header>\n",
      run.verdict, shown(run.verdict), shown(run.why, 600), shown(run.plan), shown(run.target), run.seed,
      moment(run.started), archive_link(run.folder), others);
}

std::string folder_head(const FolderPage& page) {
  if (page.run) return run_banner(*page.run);
  const std::string name = fmt::format("<h1 class=\"plain\">{}</h1>\n", shown(page.folder));
  if (!page.is_run) return name;
  return name + fmt::format(
                    "<p>This run has no verdict: it is in progress or was interrupted. <code>ordeal check</code> "
                    "checks the history recorded so far.</p>\n<p class=\"actions\">{}</p>\n",
                    archive_link(page.folder));
}

}  // namespace

std::string overview_page(const std::vector<PlayingRun>& playing, const std::vector<CampaignTally>& campaigns,
                          const std::vector<RunRow>& runs) {
  const std::string now =
      playing.empty() ? "<p>No runs are in progress.</p>\n"
                      : fmt::format("<p><a href=\"/now\">{}</a> in progress.</p>\n", counted(playing.size(), "run"));
  return framed_page("runs", section("In progress", now) + section("Recent campaigns", campaign_table(campaigns)) +
                                 section("Recent runs", run_table(runs) + "<p><a href=\"/runs\">All runs</a></p>\n"));
}

std::string runs_page(const RunPage& page) {
  const auto link = [&](int number) { return runs_link(page.filter, number); };
  const std::string of = page.campaign ? fmt::format("<p>Runs of the campaign <a href=\"/store/{}/\">{}</a>, {}.</p>\n",
                                                     linked(page.campaign->folder), shown(page.campaign->name),
                                                     moment(page.campaign->started))
                                       : "";
  const std::string all = page.filter == RunFilter{} ? "" : "<p><a href=\"/runs\">All runs</a></p>\n";
  const std::string unread =
      page.unread == 0 ? ""
                       : fmt::format("<p class=\"soft\">Still loading {}; this page refreshes automatically.</p>\n",
                                     counted(page.unread, "run"));
  return framed_page("runs",
                     section("Runs", filter_form(page) + of + unread + run_table(page.runs) +
                                         pages_part(page.number, page.has_more, link) + all),
                     page.unread == 0 ? 0 : again_after_s);
}

std::string campaigns_page(const std::vector<CampaignTally>& campaigns, int number, bool has_more) {
  const auto link = [](int other) { return fmt::format("/campaigns?page={}", other); };
  return framed_page("campaigns", section("Campaigns", campaign_table(campaigns) + pages_part(number, has_more, link)));
}

std::string campaign_page(const Night& night) {
  const std::string links = fmt::format(
      "<p class=\"actions\"><a href=\"{}\">All runs of this campaign</a><a href=\"{}\">Failed runs</a></p>\n",
      runs_link({.campaign = night.campaign.id}), runs_link({.campaign = night.campaign.id, .verdict = "failed"}));
  const std::string bars = trend_bars(night.trend);
  return framed_page(night.campaign.name, links + to_sections(night, "", bars.empty() ? "" : section("Trend", bars)));
}

std::string playing_page(const std::vector<PlayingRun>& playing) {
  std::string parts;
  for (const PlayingRun& run : playing) parts += playing_part(run);
  return framed_page("in progress",
                     section("Runs in progress", parts.empty() ? "<p>No runs are in progress.</p>\n" : parts),
                     again_after_s);
}

std::string folder_page(const FolderPage& page) {
  return framed_page(page.folder, folder_head(page) + node_table(page) + section("Files", file_table(page.entries)));
}

std::string refusal_page(const std::string& title, const std::string& text) {
  return framed_page(title, section(shown(title), "<p>" + shown(text) + "</p>\n"));
}

std::vector<RunRow> newest_of(const std::vector<RunRow>& some, const std::vector<RunRow>& others, std::size_t most) {
  std::vector<RunRow> newest;
  std::ranges::merge(some, others, std::back_inserter(newest), std::greater(), &RunRow::started, &RunRow::started);
  newest.resize(std::min(newest.size(), most));
  return newest;
}

}  // namespace ordeal::harness
