#include "harness/campaign/serve/site.h"

#include <algorithm>
#include <boost/json.hpp>
#include <charconv>
#include <chrono>
#include <set>

#include <fmt/ranges.h>
#include <re2/re2.h>
#include "harness/campaign/run_campaign.h"
#include "harness/campaign/serve/pages.h"
#include "harness/campaign/serve/served_file.h"
#include "harness/campaign/summary/campaign_report.h"
#include "harness/campaign/summary/campaign_summary.h"
#include "harness/campaign/sweep/campaign_sweeps.h"

namespace ordeal::harness {
namespace {

constexpr int runs_on_overview = 15, campaigns_on_overview = 5, newest_campaigns = 100, runs_with_names = 500;
constexpr std::string_view packed = ".tar.gz";

std::int64_t number_in(const std::string& text, std::int64_t least, std::int64_t most) {
  std::int64_t number = least;
  std::from_chars(text.data(), text.data() + text.size(), number);
  return std::clamp(number, least, most);
}

std::string below(const WebAddress& address) {  // the path without its first part
  return fmt::to_string(fmt::join(address.path.begin() + 1, address.path.end(), "/"));
}

// campaigns/NAME/TIME
bool is_of_a_campaign(const std::filesystem::path& folder) {
  return std::distance(folder.begin(), folder.end()) == 3 && *folder.begin() == "campaigns";
}

bool is_campaign_page(const std::string& name) {
  return name == "campaign.html" ||
         ((name.starts_with("coverage-") || name.starts_with(sweep_page_prefix)) && name.ends_with(".html"));
}

// The folder of the run that `path` belongs to; empty: none. Apart from runs and campaigns nothing in a store is shown,
// since it may contain clones of repositories, or be no store at all.
std::string run_of(const StoreFiles& files, const std::filesystem::path& path) {
  std::filesystem::path folder;
  for (const std::filesystem::path& part : path) {
    folder /= part;
    if (folder.has_parent_path() && *folder.begin() != "builds" && files.has(folder / "plan.yaml"))
      return folder.string();
  }
  return "";
}

// The failures that were known already when the campaign wrote its report.
std::vector<KnownFailure> known_in(const std::string& campaign_json) {
  std::vector<KnownFailure> known;
  boost::system::error_code damaged;
  const boost::json::value report = boost::json::parse(campaign_json, damaged);
  const boost::json::value* failures = damaged ? nullptr : report.find_pointer("/failures", damaged);
  if (failures == nullptr || !failures->is_array()) return known;
  for (const boost::json::value& failure : failures->get_array()) {
    const auto field = [&](const char* name) {
      return failure.is_object() ? failure.get_object().if_contains(name) : nullptr;
    };
    const boost::json::value *is_known = field("known"), *name = field("fingerprint"), *link = field("link");
    if (is_known == nullptr || *is_known != true || name == nullptr || !name->is_string()) continue;
    known.push_back({.failure = std::string(name->get_string()),
                     .link = link != nullptr && link->is_string() ? std::string(link->get_string()) : ""});
  }
  return known;
}

std::vector<KnownFailure> known_to(const CampaignRow& campaign, CampaignIndex& index, const StoreFiles& files) {
  constexpr std::uint64_t longest = std::uint64_t{64} << 20;
  const bool is_indexed = campaign.shard_count > 0;  // older versions recorded neither shards nor known failures
  return is_indexed ? index.known_failures(campaign.id)
                    : known_in(files.read(campaign.folder + "/campaign.json", longest));
}

// A known failure that has expired since then stays known in this campaign, as in its report.
std::string last_day_of(const CampaignRow& campaign) {
  return (campaign.ended.empty() ? utc_text(std::chrono::system_clock::now()) : campaign.ended).substr(0, 10);
}

std::vector<FailureGroup> bugs_of(const CampaignRow& campaign, CampaignIndex& index, const StoreFiles& files) {
  return failures_of(index, campaign, known_to(campaign, index, files), last_day_of(campaign));
}

// The title of a bug is not stored, so this groups the failed runs of one campaign after the other.
std::vector<RunRow> search_failures(const RunFilter& filter, std::size_t most, CampaignIndex& index,
                                    const StoreFiles& files) {
  RunFilter others = filter;
  others.failure.clear();
  std::vector<RunRow> found;
  for (const CampaignRow& campaign : index.nights("", INT32_MAX)) {
    if (found.size() >= most || (filter.campaign != 0 && filter.campaign != campaign.id)) continue;
    std::set<std::int64_t> with_title;
    for (const FailureGroup& bug : bugs_of(campaign, index, files)) {
      if (!contains_in_any_case(bug.title + "\n" + bug.id, filter.failure)) continue;
      for (const RunRow& run : bug.runs) with_title.insert(run.id);
    }
    for (RunRow& run : index.find_runs({.campaign = campaign.id, .verdict = "failed"}, INT32_MAX)) {
      if (matches(with_title.contains(run.id) ? others : filter, run)) found.push_back(std::move(run));
    }
  }
  return found;
}

// The command that the campaign's own summary suggests. Only that file knows how the campaign was started.
std::string stored_next_command(const std::string& campaign_md) {
  static const RE2 next("\nNext: `([^`\n]+)`\n$");
  std::string command;
  return RE2::PartialMatch(campaign_md, next, &command) ? command : "";
}

CampaignFailures failures_for(const std::vector<CampaignSummary>& campaigns, const std::vector<RunRow>& runs,
                              std::optional<CampaignIndex> index, const StoreFiles& files) {
  CampaignFailures failures;
  for (const CampaignSummary& night : campaigns) {
    if (night.failed > 0) failures.try_emplace(night.campaign.folder);
  }
  for (const RunRow& run : runs) {
    if (run.outcome == RunStatus::failed) failures.try_emplace(std::filesystem::path(run.folder).parent_path());
  }
  if (!index || failures.empty()) return failures;
  for (const CampaignRow& row : index->nights("", INT32_MAX)) {
    if (failures.contains(row.folder)) failures[row.folder] = bugs_of(row, *index, files);
  }
  return failures;
}

std::vector<CampaignSummary> newest_counted(std::optional<CampaignIndex> index, int most) {
  std::vector<CampaignSummary> list;
  for (const CampaignRow& row : index ? index->nights("", most) : std::vector<CampaignRow>())
    list.push_back(count_campaign(*index, row));
  return list;
}

int page_in(const WebAddress& address) {
  constexpr std::int64_t last_page = 100'000;
  return static_cast<int>(number_in(address.asked("page"), 1, last_page));
}

constexpr int rows_until(int page) {  // one more than is shown, to see whether there are older ones
  return page * rows_a_page + 1;
}

// Keeps only the rows of this page. Returns whether there are older ones.
template <typename Row>
bool cut_to(int page, std::vector<Row>& rows) {
  const bool has_more = std::ssize(rows) == rows_until(page);
  if (has_more) rows.pop_back();
  rows.erase(rows.begin(), rows.begin() + std::min<std::ptrdiff_t>(std::ssize(rows), (page - 1) * rows_a_page));
  return has_more;
}

SiteResponse not_there() {
  return refusal(
      404, "Not found",
      "This page does not exist. If it belonged to a run, a campaign may have deleted the run to free disk space.");
}

SiteResponse page(std::string html) {
  return {.body = std::move(html)};
}

}  // namespace

SiteResponse refusal(int status, const std::string& title, const std::string& text) {
  return {.status = status, .body = refusal_page(title, text)};
}

std::optional<CampaignIndex> Site::index() const {
  if (!files_.has("campaigns.sqlite")) return std::nullopt;
  return CampaignIndex(files_.path());
}

void Site::read_on() {
  constexpr std::size_t results = 10;
  singles_.read_on(results);
}

std::vector<ActiveRun> Site::playing() const {
  std::vector<CampaignRow> open;
  if (auto campaigns = index()) open = campaigns->nights("", newest_campaigns);
  std::erase_if(open, [](const CampaignRow& campaign) { return !campaign.ended.empty(); });
  const auto now = std::chrono::system_clock::now().time_since_epoch();
  return active_runs(files_, open, std::chrono::duration_cast<std::chrono::seconds>(now).count());
}

std::vector<RunRow> Site::newest_runs(const RunFilter& filter, int most) {
  std::vector<RunRow> of_campaigns;
  const auto enough = static_cast<std::size_t>(most);
  if (auto campaigns = index())
    of_campaigns = filter.failure.empty() ? campaigns->find_runs(filter, most)
                                          : search_failures(filter, enough, *campaigns, files_);
  return newest_of(of_campaigns, singles_.find(filter, enough), enough);
}

SiteResponse Site::runs(const WebAddress& address) {
  RunPage list{.filter = {.campaign = number_in(address.asked("campaign"), 0, INT64_MAX),
                          .verdict = address.asked("verdict"),
                          .plan = address.asked("plan"),
                          .build = address.asked("build"),
                          .failure = address.asked("failure")},
               .number = page_in(address)};
  if (auto campaigns = index()) {
    list.latest = campaigns->find_runs({}, runs_with_names);
    list.campaign = campaigns->campaign(list.filter.campaign);
  }
  list.runs = newest_runs(list.filter, rows_until(list.number));
  list.has_more = cut_to(list.number, list.runs);
  if (list.filter.campaign == 0) list.unread = singles_.unread();
  list.failures = failures_for({}, list.runs, index(), files_);
  // The page's own policy restricts this to the hash of its script.
  return {.policy = SiteResponse::page_policy + std::string("; script-src 'unsafe-inline'"), .body = runs_page(list)};
}

SiteResponse Site::campaigns(const WebAddress& address) const {
  const int number = page_in(address);
  std::vector<CampaignSummary> list = newest_counted(index(), rows_until(number));
  const bool has_more = cut_to(number, list);
  return page(campaigns_page(list, number, has_more, failures_for(list, {}, index(), files_)));
}

std::string Site::page_of_campaign(const std::string& folder) const {
  auto campaigns = index();
  if (!campaigns) return "";
  const std::vector<CampaignRow> nights = campaigns->nights("", INT32_MAX);
  const auto row = std::ranges::find(nights, folder, &CampaignRow::folder);
  if (row == nights.end()) return "";
  CampaignSummary night = summarize_campaign(*campaigns, *row, known_to(*row, *campaigns, files_), last_day_of(*row));
  constexpr std::uint64_t longest = 1 << 20;
  if (night.new_failures() == 0)
    night.next_command = stored_next_command(files_.read(folder + "/campaign.md", longest));
  if (night.next_command.empty()) night.next_command = command_after(night, files_.path());
  return campaign_page(night);
}

std::string Site::page_of_folder(const std::string& folder, bool is_run) {
  DirectoryPage list{.folder = folder, .is_run = is_run, .entries = files_.list(folder)};
  if (!is_run) return folder_page(list);
  list.run = singles_.read(folder);
  std::erase_if(list.entries, [](const StoreEntry& entry) { return entry.name == "nodes"; });
  for (const StoreEntry& node : files_.list(folder + "/nodes")) {
    list.nodes.emplace_back(node.name, files_.list(folder + "/nodes/" + node.name));
  }
  return folder_page(list);
}

SiteResponse Site::in_store(const WebAddress& address) {
  const std::string path = below(address);
  if (address.is_folder && is_of_a_campaign(path)) {  // shown from the index, whatever is left of its folder
    const std::string html = page_of_campaign(path);
    return html.empty() ? not_there() : page(html);
  }
  std::optional<StoreFile> file = files_.open(path);
  const std::string run = run_of(files_, path);
  const std::filesystem::path above = std::filesystem::path(path).parent_path();
  const bool is_campaigns_file = is_of_a_campaign(above) && file && !file->is_folder;
  if (!file || (run.empty() && !is_campaigns_file && !is_of_a_campaign(path))) return not_there();
  if (file->is_folder != address.is_folder) {
    WebAddress right = address;
    right.is_folder = file->is_folder;
    return {.status = 308, .location = to_string(right)};
  }
  if (file->is_folder) return page(page_of_folder(path, run == path));
  constexpr std::uint64_t begin = 4096;
  const bool is_report = is_campaigns_file ? is_campaign_page(address.path.back())
                                           : path == run + "/report.html" || path == run + "/logs.html";
  const ServedFile served = served_as(is_report, file->size, files_.read(path, begin));
  SiteResponse answer{.type = served.type, .policy = served.policy};
  if (served.is_saved) answer.saved_as = address.path.back();
  answer.body = std::move(*file);
  return answer;
}

SiteResponse Site::archive(const WebAddress& address) {
  std::string folder = below(address);
  if (!folder.ends_with(packed)) return not_there();
  folder.resize(folder.size() - packed.size());
  if (run_of(files_, folder).empty()) return not_there();
  SiteResponse answer{.type = "application/gzip", .saved_as = address.path.back()};
  answer.body = std::make_unique<Archive>(files_, folder);
  return answer;
}

SiteResponse Site::answer(const WebAddress& address) {
  const std::string what = address.path.empty() ? "" : address.path.front();
  if (address.path.size() > 1) {
    return what == "store" ? in_store(address) : what == "archive" ? archive(address) : not_there();
  }
  if (what == "runs") return runs(address);
  if (what == "now") return page(active_runs_page(playing()));
  if (what == "campaigns") return campaigns(address);
  if (!what.empty()) return not_there();
  const std::vector<CampaignSummary> last = newest_counted(index(), campaigns_on_overview);
  const std::vector<RunRow> newest = newest_runs({}, runs_on_overview);
  return page(overview_page(playing(), last, newest, failures_for(last, newest, index(), files_)));
}

}  // namespace ordeal::harness
