#include "harness/campaign/campaign_index.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <chrono>
#include <sstream>
#include <string_view>

#include "harness/config/config_error.h"

namespace ordeal::harness {
namespace {

// Each entry upgrades a file from the previous version to its own, which is its position in the list, from 1. Never
// edit a released entry; add another one instead.
constexpr const char* migrations[] = {
    R"(CREATE TABLE campaign (
         id INTEGER PRIMARY KEY, name TEXT NOT NULL, started TEXT NOT NULL, ended TEXT NOT NULL DEFAULT '',
         seed INTEGER NOT NULL, folder TEXT NOT NULL, spent_s REAL NOT NULL DEFAULT 0);
       CREATE INDEX campaign_by_name ON campaign (name, id);
       CREATE TABLE run (
         id INTEGER PRIMARY KEY, campaign INTEGER NOT NULL REFERENCES campaign, number INTEGER NOT NULL,
         plan TEXT NOT NULL, workload TEXT NOT NULL, build TEXT NOT NULL, build_text TEXT NOT NULL, target TEXT NOT NULL,
         seed INTEGER NOT NULL, started TEXT NOT NULL, outcome INTEGER NOT NULL, verdict TEXT NOT NULL,
         fingerprint TEXT NOT NULL, why TEXT NOT NULL, folder TEXT NOT NULL, kept INTEGER NOT NULL,
         bytes INTEGER NOT NULL, load_s REAL NOT NULL, longest_stall_s REAL NOT NULL, first_verdict_s REAL NOT NULL,
         ok_operations INTEGER NOT NULL, replays INTEGER NOT NULL DEFAULT 0,
         replays_failed INTEGER NOT NULL DEFAULT 0, shrunk TEXT NOT NULL DEFAULT '', UNIQUE (campaign, number));
       CREATE INDEX run_by_fingerprint ON run (fingerprint);
       CREATE TABLE coverage (
         run INTEGER NOT NULL REFERENCES run, is_fault INTEGER NOT NULL, what TEXT NOT NULL, times INTEGER NOT NULL,
         with_effect INTEGER NOT NULL);
       CREATE INDEX coverage_by_run ON coverage (run);)",
    R"(ALTER TABLE run ADD COLUMN shrunk_to TEXT NOT NULL DEFAULT '';
       ALTER TABLE coverage RENAME COLUMN is_fault TO kind;)",
    R"(ALTER TABLE campaign ADD COLUMN shards TEXT NOT NULL DEFAULT '';
       ALTER TABLE campaign ADD COLUMN shard_count INTEGER NOT NULL DEFAULT 0;
       ALTER TABLE campaign ADD COLUMN definition TEXT NOT NULL DEFAULT '';
       CREATE TABLE problem (
         campaign INTEGER NOT NULL REFERENCES campaign, kind INTEGER NOT NULL, subject TEXT NOT NULL,
         text TEXT NOT NULL, UNIQUE (campaign, kind, subject));
       CREATE TABLE known (
         campaign INTEGER NOT NULL REFERENCES campaign, failure TEXT NOT NULL, link TEXT NOT NULL,
         until TEXT NOT NULL);)",
};
constexpr auto newest_version = static_cast<std::int64_t>(std::size(migrations));

constexpr const char* file_name = "campaigns.sqlite";
constexpr std::string_view any_failure = "failed";  // in place of a verdict

constexpr const char* run_columns =
    "run.id, number, plan, workload, build, build_text, target, run.seed, run.started, outcome, verdict, fingerprint, "
    "why, run.folder, kept, bytes, load_s, longest_stall_s, first_verdict_s, ok_operations, "
    "replays, replays_failed, shrunk, shrunk_to";

RunRow run_of(const Statement& row) {
  int at = 0;
  RunRow run;
  run.id = row.number(at++);
  run.number = static_cast<std::uint64_t>(row.number(at++));
  for (std::string* text : {&run.plan, &run.workload, &run.build, &run.build_text, &run.target}) *text = row.text(at++);
  run.seed = static_cast<std::uint64_t>(row.number(at++));
  run.started = row.text(at++);
  run.outcome = static_cast<RunStatus>(row.number(at++));
  for (std::string* text : {&run.verdict, &run.fingerprint, &run.why, &run.folder}) *text = row.text(at++);
  run.kept = static_cast<Kept>(row.number(at++));
  run.bytes = static_cast<std::uint64_t>(row.number(at++));
  for (double* real : {&run.load_s, &run.longest_stall_s, &run.first_verdict_s}) *real = row.real(at++);
  run.ok_operations = static_cast<std::uint64_t>(row.number(at++));
  run.replays.runs = static_cast<int>(row.number(at++));
  run.replays.failed = static_cast<int>(row.number(at++));
  for (std::string* text : {&run.shrunk, &run.shrunk_to}) *text = row.text(at++);
  return run;
}

std::vector<RunRow> runs_of(Statement rows) {
  std::vector<RunRow> runs;
  while (rows.step()) runs.push_back(run_of(rows));
  return runs;
}

constexpr const char* campaign_columns =
    "SELECT id, name, started, ended, seed, folder, spent_s, shards, shard_count, definition FROM campaign ";

std::vector<CampaignRow> campaigns_of(Statement rows) {
  std::vector<CampaignRow> campaigns;
  while (rows.step()) {
    campaigns.push_back({.id = rows.number(0),
                         .name = rows.text(1),
                         .started = rows.text(2),
                         .ended = rows.text(3),
                         .seed = static_cast<std::uint64_t>(rows.number(4)),
                         .folder = rows.text(5),
                         .spent_s = rows.real(6),
                         .shard_count = static_cast<std::uint64_t>(rows.number(8)),
                         .definition = rows.text(9)});
    std::istringstream shards(rows.text(7));
    for (std::uint64_t shard = 0; shards >> shard;) campaigns.back().shards.push_back(shard);
  }
  return campaigns;
}

std::filesystem::path file_in(const std::filesystem::path& store) {
  std::filesystem::create_directories(store);
  return store / file_name;
}

std::int64_t schema_version(Database& database) {
  Statement version = database.prepare("PRAGMA user_version");
  version.step();
  return version.number(0);
}

std::int64_t signed_of(std::uint64_t number) {  // SQLite has no unsigned numbers
  return static_cast<std::int64_t>(number);
}

}  // namespace

void tell_results(const Results& results, RunRow& run) {
  const auto seconds = [](std::chrono::nanoseconds time) { return std::chrono::duration<double>(time).count(); };
  run.target = results.target;
  run.build_text = build_text(results.build);
  run.verdict = checker::to_string(results.verdict);
  run.fingerprint = results.fingerprint;
  run.load_s = seconds(results.load_ended - results.load_began);
  run.longest_stall_s = seconds(results.longest_stall);
  run.ok_operations = all_operations(results).ok;
  if (results.seen_online) run.first_verdict_s = seconds(results.seen_online->time - results.load_began);
}

bool matches(const RunFilter& filter, const RunRow& run) {
  const auto fits = [](const std::string& wanted, const std::string& is) { return wanted.empty() || wanted == is; };
  const bool verdict =
      filter.verdict == any_failure ? run.outcome == RunStatus::failed : fits(filter.verdict, run.verdict);
  return verdict && fits(filter.plan, run.plan) && fits(filter.build, run.build) &&
         fits(filter.fingerprint, run.fingerprint);
}

CampaignIndex::CampaignIndex(const std::filesystem::path& store) : database_(file_in(store)) {
  database_.run_all("PRAGMA foreign_keys = ON; PRAGMA synchronous = FULL");
  if (schema_version(database_) == newest_version) return;  // many open it, and few have to write
  Transaction transaction(database_);
  const std::int64_t found = schema_version(database_);  // another process may have been quicker
  if (found > newest_version) {
    throw ConfigError(
        fmt::format("{}: written by a newer ordeal (index version {}; this version supports up to {}); upgrade ordeal",
                    database_.file(), found, newest_version));
  }
  for (std::int64_t at = found; at < newest_version; ++at) database_.run_all(migrations[at]);
  database_.run_all(fmt::format("PRAGMA user_version = {}", newest_version));
  transaction.commit();
}

std::int64_t CampaignIndex::begin_campaign(const CampaignRow& campaign) {
  database_.run(
      "INSERT INTO campaign (name, started, ended, seed, folder, shards, shard_count, definition) "
      "VALUES (?, ?, ?, ?, ?, ?, ?, ?)",
      campaign.name, campaign.started, campaign.ended, signed_of(campaign.seed), campaign.folder,
      fmt::format("{}", fmt::join(campaign.shards, " ")), signed_of(campaign.shard_count), campaign.definition);
  return database_.last_id();
}

void CampaignIndex::spend(std::int64_t campaign, double spent_s) {
  database_.run("UPDATE campaign SET spent_s = ? WHERE id = ?", spent_s, campaign);
}

void CampaignIndex::end_campaign(std::int64_t campaign, const std::string& ended) {
  database_.run("UPDATE campaign SET ended = ? WHERE id = ?", ended, campaign);
}

std::vector<CampaignRow> CampaignIndex::nights(const std::string& name, int most) {
  return campaigns_of(database_.prepare(
      std::string(campaign_columns) + "WHERE ? IN (name, '') ORDER BY started DESC, id DESC LIMIT ?", name, most));
}

std::optional<CampaignRow> CampaignIndex::newest(const std::string& name) {
  const std::vector<CampaignRow> found = nights(name, 1);
  return found.empty() ? std::nullopt : std::optional(found.front());
}

std::optional<CampaignRow> CampaignIndex::campaign(std::int64_t id) {
  const auto found = campaigns_of(database_.prepare(std::string(campaign_columns) + "WHERE id = ?", id));
  return found.empty() ? std::nullopt : std::optional(found.front());
}

void CampaignIndex::begin_attempt(std::int64_t campaign, const std::vector<KnownFailure>& known) {
  Transaction transaction(database_);
  database_.run("DELETE FROM problem WHERE campaign = ?", campaign);
  database_.run("DELETE FROM known WHERE campaign = ?", campaign);
  for (const KnownFailure& one : known) {
    database_.run("INSERT INTO known VALUES (?, ?, ?, ?)", campaign, one.failure, one.link, one.until);
  }
  transaction.commit();
}

std::vector<KnownFailure> CampaignIndex::known_failures(std::int64_t campaign) {
  Statement rows =
      database_.prepare("SELECT failure, link, until FROM known WHERE campaign = ? ORDER BY rowid", campaign);
  std::vector<KnownFailure> known;
  while (rows.step()) known.push_back({.failure = rows.text(0), .link = rows.text(1), .until = rows.text(2)});
  return known;
}

void CampaignIndex::add_problem(std::int64_t campaign, const Problem& problem) {
  database_.run("INSERT OR IGNORE INTO problem VALUES (?, ?, ?, ?)", campaign, static_cast<int>(problem.kind),
                problem.subject, problem.text);
}

std::vector<Problem> CampaignIndex::problems(std::int64_t campaign) {
  Statement rows =
      database_.prepare("SELECT kind, subject, text FROM problem WHERE campaign = ? ORDER BY rowid", campaign);
  std::vector<Problem> problems;
  while (rows.step()) {
    problems.push_back(
        {.kind = static_cast<ProblemKind>(rows.number(0)), .subject = rows.text(1), .text = rows.text(2)});
  }
  return problems;
}

void CampaignIndex::add_run(std::int64_t campaign, const RunRow& run, const std::optional<Results>& results) {
  Transaction transaction(database_);
  database_.run(
      "INSERT INTO run (campaign, number, plan, workload, build, build_text, target, seed, started, outcome, verdict, "
      "fingerprint, why, folder, kept, bytes, load_s, longest_stall_s, first_verdict_s, ok_operations) "
      "VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?)",
      campaign, signed_of(run.number), run.plan, run.workload, run.build, run.build_text, run.target,
      signed_of(run.seed), run.started, static_cast<int>(run.outcome), run.verdict, run.fingerprint, run.why,
      run.folder, static_cast<int>(run.kept), signed_of(run.bytes), run.load_s, run.longest_stall_s,
      run.first_verdict_s, signed_of(run.ok_operations));
  const std::int64_t id = database_.last_id();
  const auto cover = [&](Covered kind, const std::string& what, std::uint64_t times, std::uint64_t with_effect) {
    database_.run("INSERT INTO coverage VALUES (?, ?, ?, ?, ?)", id, static_cast<int>(kind), what, signed_of(times),
                  signed_of(with_effect));
  };
  if (results) {
    for (const auto& [fault, counts] : results->faults)
      cover(Covered::faults, fault, counts.injected, counts.with_effect);
    for (const auto& [f, counts] : results->operations) {
      cover(Covered::operations, f, counts.ok + counts.fail + counts.info, counts.ok);
    }
    for (const SituationSeen& seen : results->coverage.situations) {
      if (seen.visible) cover(Covered::situations, seen.name, seen.times, seen.times > 0 ? 1 : 0);
      for (const auto& [fault, times] : seen.under) {
        cover(Covered::situations_under_faults, fmt::format("{}/{}", seen.name, fault), times, 1);
      }
    }
  }
  transaction.commit();
}

void CampaignIndex::add_runs_of(const std::filesystem::path& store, const CampaignRow& from,
                                const CampaignRow& campaign) {
  const AttachedDatabase other(database_, store / file_name, "other");
  Transaction transaction(database_);
  Statement newest = database_.prepare("SELECT ifnull(max(id), 0) FROM main.run");
  newest.step();
  const std::int64_t last_before = newest.number(0);
  constexpr const char* same =
      "number, plan, workload, build, build_text, target, seed, started, outcome, verdict, fingerprint, why, kept, "
      "bytes, load_s, longest_stall_s, first_verdict_s, ok_operations, replays, replays_failed, shrunk, shrunk_to";
  database_.run(fmt::format("INSERT INTO main.run (campaign, folder, {0}) "
                            "SELECT ?, ? || substr(folder, length(?) + 1), {0} FROM other.run WHERE campaign = ? "
                            "AND number NOT IN (SELECT number FROM main.run WHERE campaign = ?) ORDER BY number",
                            same),
                campaign.id, campaign.folder, from.folder, from.id, campaign.id);
  database_.run(
      "INSERT INTO main.coverage SELECT mine.id, kind, what, times, with_effect FROM main.run AS mine "
      "JOIN other.run AS theirs ON theirs.campaign = ? AND theirs.number = mine.number "
      "JOIN other.coverage AS covered ON covered.run = theirs.id WHERE mine.id > ?",
      from.id, last_before);
  transaction.commit();
}

void CampaignIndex::keep_no_folder_of(std::int64_t campaign) {
  database_.run("UPDATE run SET kept = 0, bytes = 0 WHERE campaign = ?", campaign);
}

void CampaignIndex::keep(std::int64_t run, Kept kept, std::uint64_t bytes) {
  database_.run("UPDATE run SET kept = ?, bytes = ? WHERE id = ?", static_cast<int>(kept), signed_of(bytes), run);
}

void CampaignIndex::tell_replays(std::int64_t run, const Rate& rate) {
  database_.run("UPDATE run SET replays = ?, replays_failed = ? WHERE id = ?", rate.runs, rate.failed, run);
}

void CampaignIndex::tell_shrunk(std::int64_t run, const std::string& file, const std::string& shrunk_to) {
  database_.run("UPDATE run SET shrunk = ?, shrunk_to = ? WHERE id = ?", file, shrunk_to, run);
}

std::vector<RunRow> CampaignIndex::runs(std::int64_t campaign) {
  return runs_of(
      database_.prepare(fmt::format("SELECT {} FROM run WHERE campaign = ? ORDER BY number", run_columns), campaign));
}

std::vector<RunRow> CampaignIndex::kept_runs(const std::string& campaign_name) {
  return runs_of(database_.prepare(fmt::format("SELECT {} FROM run JOIN campaign ON campaign.id = run.campaign "
                                               "WHERE name = ? AND kept > 0 ORDER BY run.started DESC, run.id DESC",
                                               run_columns),
                                   campaign_name));
}

std::vector<RunRow> CampaignIndex::find_runs(const RunFilter& filter, int most) {
  std::string sql = fmt::format("SELECT {} FROM run WHERE 1", run_columns);
  std::vector<std::string> values;
  const auto demand = [&](const char* column, const std::string& value) {
    if (value.empty()) return;
    sql += fmt::format(" AND {} = ?", column);
    values.push_back(value);
  };
  if (filter.campaign != 0) sql += fmt::format(" AND campaign = {}", filter.campaign);
  if (filter.verdict == any_failure) {
    sql += fmt::format(" AND outcome = {}", static_cast<int>(RunStatus::failed));
  } else {
    demand("verdict", filter.verdict);
  }
  demand("plan", filter.plan);
  demand("build", filter.build);
  demand("fingerprint", filter.fingerprint);
  Statement rows = database_.prepare(sql + fmt::format(" ORDER BY run.id DESC LIMIT {}", most));
  for (std::size_t at = 0; at < values.size(); ++at) rows.bind(static_cast<int>(at) + 1, values[at]);
  return runs_of(std::move(rows));
}

std::vector<CampaignTally> CampaignIndex::tallies(int most) {
  Statement rows = database_.prepare(
      "SELECT night.id, sum(outcome = 0), sum(outcome = 1), sum(outcome = 2), sum(outcome = 3), "
      "count(DISTINCT nullif(fingerprint, '')) "
      "FROM (SELECT id FROM campaign ORDER BY started DESC, id DESC LIMIT ?) night "
      "JOIN run ON run.campaign = night.id GROUP BY night.id",
      most);
  std::vector<CampaignTally> tallies;
  for (CampaignRow& campaign : nights("", most)) {
    const bool has_problems = !problems(campaign.id).empty();
    tallies.push_back({.campaign = std::move(campaign), .has_problems = has_problems});
  }
  while (rows.step()) {
    const auto tally =
        std::ranges::find(tallies, rows.number(0), [](const CampaignTally& one) { return one.campaign.id; });
    if (tally == tallies.end()) continue;  // it began just now
    int at = 1;
    for (std::uint64_t* count :
         {&tally->passed, &tally->failed, &tally->silent, &tally->harness_failures, &tally->fingerprints}) {
      *count = static_cast<std::uint64_t>(rows.number(at++));
    }
  }
  return tallies;
}

std::vector<CoverageRow> CampaignIndex::coverage(std::int64_t campaign, Covered what) {
  Statement rows = database_.prepare(
      "SELECT what, sum(times), sum(with_effect) FROM coverage JOIN run ON run.id = coverage.run "
      "WHERE campaign = ? AND kind = ? GROUP BY what ORDER BY what",
      campaign, static_cast<int>(what));
  std::vector<CoverageRow> all;
  while (rows.step()) {
    all.push_back({.what = rows.text(0),
                   .times = static_cast<std::uint64_t>(rows.number(1)),
                   .with_effect = static_cast<std::uint64_t>(rows.number(2))});
  }
  return all;
}

std::vector<SeenFailure> CampaignIndex::failures_seen(const std::string& campaign_name) {
  Statement rows = database_.prepare(
      "SELECT fingerprint, min(CASE WHEN name = ? THEN campaign END), max(run.started) "
      "FROM run JOIN campaign ON campaign.id = run.campaign WHERE fingerprint != '' GROUP BY fingerprint",
      campaign_name);
  std::vector<SeenFailure> seen;
  while (rows.step()) {
    seen.push_back({.fingerprint = rows.text(0), .first_campaign = rows.number(1), .last_seen = rows.text(2)});
  }
  return seen;
}

std::string CampaignIndex::first_started() {
  Statement row = database_.prepare("SELECT min(started) FROM campaign");
  return row.step() ? row.text(0) : "";
}

}  // namespace ordeal::harness
