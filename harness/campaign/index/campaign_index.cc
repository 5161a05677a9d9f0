#include "harness/campaign/index/campaign_index.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <boost/algorithm/string/predicate.hpp>
#include <chrono>
#include <iterator>
#include <map>
#include <sstream>
#include <string_view>

#include "checker/pipeline/check_kind.h"
#include "harness/campaign/index/index_schema.h"
#include "harness/campaign/index/index_sums.h"
#include "harness/record/results/results_fields.h"
#include "harness/verdict/command_check.h"

namespace ordeal::harness {
namespace {

constexpr const char* file_name = "campaigns.sqlite";
constexpr std::string_view any_failure = "failed";  // in place of a verdict

constexpr const char* run_columns =
    "run.id, number, plan, workload, build, build_text, target, run.seed, run.started, outcome, verdict, fingerprint, "
    "why, run.folder, kept, bytes, load_s, longest_stall_s, first_verdict_s, ok_operations, "
    "replays, replays_failed, shrunk, shrunk_to, symptom, faults, was_tested, needs, needed_faults, guess, "
    "repeatability, failures";

std::string kinds_column(const std::set<std::string>& kinds) {
  return fmt::to_string(fmt::join(kinds, " "));
}

std::set<std::string> kinds_in_column(const std::string& column) {
  std::istringstream words(column);
  return {std::istream_iterator<std::string>(words), std::istream_iterator<std::string>()};
}

std::vector<RunRow> runs_of(Statement rows) {
  std::vector<RunRow> runs;
  RunRow run;
  std::string faults, needed, failures;
  while (rows.next(run.id, run.number, run.plan, run.workload, run.build, run.build_text, run.target, run.seed,
                   run.started, run.outcome, run.verdict, run.fingerprint, run.why, run.folder, run.kept, run.bytes,
                   run.load_s, run.longest_stall_s, run.first_verdict_s, run.ok_operations, run.replays.runs,
                   run.replays.failed, run.shrunk, run.shrunk_to, run.symptom, faults, run.cause.was_tested,
                   run.cause.needs, needed, run.cause.guess, run.cause.repeatability, failures)) {
    run.failures = failures.empty()
                       ? std::vector<RunFailure>()
                       : try_from_json<std::vector<RunFailure>>(failures).value_or(std::vector<RunFailure>());
    if (run.failures.empty() && run.outcome == RunStatus::failed) {  // an earlier version has recorded it
      const auto verdict = run.verdict == "invalid" ? checker::Verdict::invalid : checker::Verdict::unavailable;
      run.failures = {{run.fingerprint, run.symptom, verdict, run.why}};
      complete_stored(run.failures.front());
    }
    run.faults = kinds_in_column(faults);
    run.cause.needed_faults = kinds_in_column(needed);
    runs.push_back(run);
  }
  return runs;
}

constexpr const char* campaign_columns =
    "SELECT id, name, started, ended, seed, folder, spent_s, shards, shard_count, definition FROM campaign ";

std::vector<CampaignRow> campaigns_of(Statement rows) {
  std::vector<CampaignRow> campaigns;
  CampaignRow row;
  for (std::string list; rows.next(row.id, row.name, row.started, row.ended, row.seed, row.folder, row.spent_s, list,
                                   row.shard_count, row.definition);) {
    campaigns.push_back(row);
    std::istringstream shards(list);
    for (std::uint64_t shard = 0; shards >> shard;) campaigns.back().shards.push_back(shard);
  }
  return campaigns;
}

std::filesystem::path file_in(const std::filesystem::path& store) {
  std::filesystem::create_directories(store);
  return store / file_name;
}

// Runs end in any order.
constexpr const char* keep_first_run =
    "ON CONFLICT (campaign, kind, text) DO UPDATE SET first_run = excluded.first_run WHERE excluded.first_run < "
    "first_run";

void add_behaviors(Database& database, std::int64_t campaign, std::uint64_t run, const Behaviors& behaviors) {
  for (const BehaviorKind kind : {BehaviorKind::log_template, BehaviorKind::interruption}) {
    const auto count = database.prepare("SELECT count(*) FROM behavior WHERE campaign = ? AND kind = ?", campaign, kind)
                           .single<std::size_t>();
    for (const Behavior& behavior : behaviors) {
      if (behavior.kind != kind || count >= max_behaviors) continue;
      database.run(fmt::format("INSERT INTO behavior VALUES (?, ?, ?, ?) {}", keep_first_run), campaign, kind,
                   behavior.text, run);
    }
  }
}

}  // namespace

void record_results(const Results& results, RunRow& run) {
  const auto seconds = [](std::chrono::nanoseconds time) { return std::chrono::duration<double>(time).count(); };
  run.target = results.target;
  run.build_text = build_text(results.build);
  run.verdict = checker::to_string(results.verdict);
  run.fingerprint = results.fingerprint;
  run.load_s = seconds(results.load_ended - results.load_began);
  run.longest_stall_s = seconds(results.longest_stall);
  run.ok_operations = all_operations(results).ok;
  if (results.seen_online) run.first_verdict_s = seconds(results.seen_online->time - results.load_began);
  run.failures = results.failures;
  run.symptom = first_failure(results).symptom;
  if (run.symptom.empty()) return;
  for (const auto& [fault, counts] : results.faults) run.faults.insert(fault.substr(0, fault.find(' ')));
  const auto guess =
      std::ranges::find_if(results.suspects, [](const auto& line) { return line.starts_with("Guess: "); });
  run.cause.guess = guess == results.suspects.end() ? "" : guess->substr(guess->find(' ') + 1);
}

bool matches(const RunFilter& filter, const RunRow& run) {
  const auto fits = [](const std::string& wanted, const std::string& is) { return wanted.empty() || wanted == is; };
  const bool verdict =
      filter.verdict == any_failure ? run.outcome == RunStatus::failed : fits(filter.verdict, run.verdict);
  const auto mentions = [&](const RunFailure& failure) {
    const std::string text =
        fmt::format("{}\n{}\n{}\n{}", failure.fingerprint, failure.symptom, failure.summary, run.why);
    return contains_in_any_case(text, filter.failure);
  };
  return verdict && fits(filter.plan, run.plan) && fits(filter.build, run.build) &&
         (filter.failure.empty() || std::ranges::any_of(run.failures, mentions));
}

bool contains_in_any_case(std::string_view text, std::string_view part) {
  return boost::icontains(text, part);
}

CampaignIndex::CampaignIndex(const std::filesystem::path& store) : database_(file_in(store)) {
  database_.run_all("PRAGMA foreign_keys = ON; PRAGMA synchronous = FULL");
  upgrade_index(database_);
}

std::int64_t CampaignIndex::begin_campaign(const CampaignRow& campaign) {
  database_.run(
      "INSERT INTO campaign (name, started, ended, seed, folder, shards, shard_count, definition) "
      "VALUES (?, ?, ?, ?, ?, ?, ?, ?)",
      campaign.name, campaign.started, campaign.ended, campaign.seed, campaign.folder,
      fmt::format("{}", fmt::join(campaign.shards, " ")), campaign.shard_count, campaign.definition);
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
      std::string(campaign_columns) + "WHERE ? IN (name, '') AND NOT is_pruned ORDER BY started DESC, id DESC LIMIT ?",
      name, most));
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
    database_.run("INSERT INTO known VALUES (?, ?, ?, ?, ?, ?)", campaign, one.failure, one.link, one.until, one.log,
                  one.target);
  }
  transaction.commit();
}

std::vector<KnownFailure> CampaignIndex::known_failures(std::int64_t campaign) {
  return database_
      .prepare("SELECT failure, link, until, log, target FROM known WHERE campaign = ? ORDER BY rowid", campaign)
      .rows(&KnownFailure::failure, &KnownFailure::link, &KnownFailure::until, &KnownFailure::log,
            &KnownFailure::target);
}

void CampaignIndex::add_problem(std::int64_t campaign, const Problem& problem) {
  database_.run("INSERT OR IGNORE INTO problem VALUES (?, ?, ?, ?)", campaign, problem.kind, problem.subject,
                problem.text);
}

std::vector<Problem> CampaignIndex::problems(std::int64_t campaign) {
  return database_.prepare("SELECT kind, subject, text FROM problem WHERE campaign = ? ORDER BY rowid", campaign)
      .rows(&Problem::kind, &Problem::subject, &Problem::text);
}

void CampaignIndex::record_bug(const CampaignRow& campaign, const RecordedBug& bug) {
  database_.run(
      "INSERT INTO bug VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8) "
      "ON CONFLICT DO UPDATE SET guarantees = ?5, lines = ?6, runs = ?7 WHERE ?7 >= runs",
      campaign.name, bug.id, bug.target, bug.first_seen, to_json_line(bug.guarantees), to_json_line(bug.lines),
      bug.runs, campaign.id);
}

std::vector<RecordedBug> CampaignIndex::recorded_bugs(const std::string& campaign_name) {
  Statement rows = database_.prepare(
      "SELECT id, target, first_seen, guarantees, lines, runs, campaign FROM bug WHERE name = ?", campaign_name);
  std::vector<RecordedBug> bugs;
  std::string guarantees, lines;
  for (RecordedBug bug; rows.next(bug.id, bug.target, bug.first_seen, guarantees, lines, bug.runs, bug.campaign);) {
    bug.guarantees = from_json<std::vector<std::string>>(guarantees, {database_.file()});
    bug.lines = from_json<std::vector<std::string>>(lines, {database_.file()});
    bugs.push_back(bug);
  }
  return bugs;
}

void CampaignIndex::set_git_build(std::int64_t campaign, const GitBuild& build) {
  database_.run("REPLACE INTO git_build VALUES (?, ?, ?, ?, ?, ?)", campaign, build.name, build.repository,
                build.commit, build.command, build.binary);
}

std::vector<GitBuild> CampaignIndex::git_builds(std::int64_t campaign) {
  return database_.prepare("SELECT name, repository, hash, command, binary FROM git_build WHERE campaign = ?", campaign)
      .rows(&GitBuild::name, &GitBuild::repository, &GitBuild::commit, &GitBuild::command, &GitBuild::binary);
}

void CampaignIndex::add_avoided(std::int64_t campaign, const AvoidedRun& run) {
  database_.run("INSERT OR REPLACE INTO avoided VALUES (?, ?, ?, ?, ?)", campaign, run.number, run.build, run.feature,
                run.reason);
}

std::vector<AvoidedFeature> CampaignIndex::avoided(std::int64_t campaign) {
  // SQLite takes `reason` from the row that has the maximum.
  return database_
      .prepare(
          "SELECT build, feature, reason, count(*), max(number) FROM avoided WHERE campaign = ? "
          "GROUP BY build, feature ORDER BY count(*) DESC, build, feature",
          campaign)
      .rows(&AvoidedFeature::build, &AvoidedFeature::feature, &AvoidedFeature::reason, &AvoidedFeature::runs);
}

void CampaignIndex::add_run(std::int64_t campaign, const RunRow& run, const std::optional<Results>& results,
                            const Behaviors& behaviors) {
  std::set<std::string> fingerprints;
  for (const RunFailure& failure : run.failures) fingerprints.insert(failure.fingerprint);
  Transaction transaction(database_);
  database_.run(
      "INSERT INTO run (campaign, number, plan, workload, build, build_text, target, seed, started, outcome, verdict, "
      "fingerprint, why, folder, kept, bytes, load_s, longest_stall_s, first_verdict_s, ok_operations, "
      "symptom, faults, guess, failures, fingerprints) "
      "VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?)",
      campaign, run.number, run.plan, run.workload, run.build, run.build_text, run.target, run.seed, run.started,
      run.outcome, run.verdict, run.fingerprint, run.why, run.folder, run.kept, run.bytes, run.load_s,
      run.longest_stall_s, run.first_verdict_s, run.ok_operations, run.symptom, kinds_column(run.faults),
      run.cause.guess, run.failures.empty() ? "" : to_json_line(run.failures), kinds_column(fingerprints));
  const std::int64_t id = database_.last_id();
  add_behaviors(database_, campaign, run.number, behaviors);
  const auto cover = [&](Covered kind, const std::string& what, std::uint64_t times, std::uint64_t with_effect) {
    database_.run("INSERT INTO coverage VALUES (?, ?, ?, ?, ?)", id, kind, what, times, with_effect);
  };
  if (results) {
    for (const auto& [fault, counts] : results->faults)
      cover(Covered::faults, fault, counts.injected, counts.with_effect);
    for (const auto& [f, counts] : results->operations) {
      cover(Covered::operations, f, counts.ok + counts.fail + counts.info, counts.ok);
    }
    if (!results->unverified.empty())
      cover(Covered::unverified, results->unverified, 1, results->tested_nothing ? 0 : 1);
    for (const std::string& command : results->undecided_commands)
      cover(Covered::undecided_commands, std::string(command_point_prefix) + command, 1, 0);
    for (const std::string& feature : results->missing) cover(Covered::missing, feature, 1, 0);
    for (const CoveragePoint& seen : results->coverage.situations) {
      if (seen.visible) cover(Covered::situations, seen.name, seen.times, seen.times > 0 ? 1 : 0);
      for (const auto& [fault, times] : seen.under) {
        cover(Covered::situations_under_faults, fmt::format("{}/{}", seen.name, fault), times, 1);
      }
    }
  }
  sum_coverage(database_, id);
  transaction.commit();
}

void CampaignIndex::add_runs_of(const std::filesystem::path& store, const CampaignRow& from,
                                const CampaignRow& campaign) {
  const AttachedDatabase other(database_, store / file_name, "other");
  Transaction transaction(database_);
  database_.run(
      "INSERT OR REPLACE INTO main.avoided SELECT ?, number, build, feature, reason FROM other.avoided "
      "WHERE campaign = ?",
      campaign.id, from.id);
  database_.run(
      "INSERT OR IGNORE INTO main.git_build SELECT ?, name, repository, hash, command, binary FROM other.git_build "
      "WHERE campaign = ?",
      campaign.id, from.id);
  constexpr const char* same =
      "number, plan, workload, build, build_text, target, seed, started, outcome, verdict, fingerprint, why, kept, "
      "bytes, load_s, longest_stall_s, first_verdict_s, ok_operations, replays, replays_failed, shrunk, shrunk_to, "
      "symptom, faults, was_tested, needs, needed_faults, guess, repeatability, failures, fingerprints";
  database_.run(fmt::format("INSERT INTO main.run (campaign, folder, {0}) "
                            "SELECT ?, ? || substr(folder, length(?) + 1), {0} FROM other.run WHERE campaign = ? "
                            "AND number NOT IN (SELECT number FROM main.run WHERE campaign = ?) ORDER BY number",
                            same),
                campaign.id, campaign.folder, from.folder, from.id, campaign.id);
  // A resumed shard is added again, so its sums are kept apart and replace the earlier ones. Their origin is the number
  // of the shard, or for old versions the negated number of the first run.
  const auto origin =
      from.shards.empty()
          ? database_.prepare("SELECT -min(number) FROM other.run WHERE campaign = ?", from.id).single<std::int64_t>()
          : static_cast<std::int64_t>(from.shards.front());
  database_.run(
      "REPLACE INTO main.covered SELECT ?, kind, what, build, ?, sum(times), sum(with_effect) FROM other.covered "
      "WHERE campaign = ? GROUP BY kind, what, build",
      campaign.id, origin, from.id);
  database_.run(
      "REPLACE INTO main.part SELECT ?, name, build, outcome, proof, ?, fair, sum(runs), max(last_run), why, "
      "unverified FROM other.part WHERE campaign = ? GROUP BY name, build, outcome, proof",
      campaign.id, origin, from.id);
  database_.run(fmt::format("INSERT INTO main.behavior SELECT ?, kind, text, first_run FROM other.behavior "
                            "WHERE campaign = ? {}",
                            keep_first_run),
                campaign.id, from.id);
  transaction.commit();
}

void CampaignIndex::keep_no_folder_of(std::int64_t campaign) {
  database_.run("UPDATE run SET kept = 0, bytes = 0 WHERE campaign = ?", campaign);
}

void CampaignIndex::keep(std::int64_t run, Kept kept, std::uint64_t bytes) {
  database_.run("UPDATE run SET kept = ?, bytes = ? WHERE id = ?", kept, bytes, run);
}

void CampaignIndex::record_replays(std::int64_t run, const Rate& rate) {
  database_.run("UPDATE run SET replays = ?, replays_failed = ? WHERE id = ?", rate.runs, rate.failed, run);
}

void CampaignIndex::record_cause(std::int64_t run, const RunCause& cause) {
  database_.run(
      "UPDATE run SET was_tested = ?, needs = ?, needed_faults = ?, guess = ?, repeatability = ? WHERE id = ?",
      cause.was_tested, cause.needs, kinds_column(cause.needed_faults), cause.guess, cause.repeatability, run);
}

void CampaignIndex::record_shrunk(std::int64_t run, const std::string& file, const std::string& shrunk_to) {
  database_.run("UPDATE run SET shrunk = ?, shrunk_to = ? WHERE id = ?", file, shrunk_to, run);
}

std::vector<RunRow> CampaignIndex::runs(std::int64_t campaign, std::optional<RunStatus> outcome) {
  // The plus keeps SQLite from reading all runs in order to avoid sorting.
  const std::string rest =
      outcome ? fmt::format("AND outcome = {} ORDER BY +", static_cast<int>(*outcome)) : "ORDER BY ";
  return runs_of(
      database_.prepare(fmt::format("SELECT {} FROM run WHERE campaign = ? {}number", run_columns, rest), campaign));
}

std::vector<BriefRun> CampaignIndex::brief_runs(std::int64_t campaign) {
  return database_
      .prepare("SELECT number, seed, outcome, plan, fingerprint, folder FROM run WHERE campaign = ? ORDER BY number",
               campaign)
      .rows(&BriefRun::number, &BriefRun::seed, &BriefRun::outcome, &BriefRun::plan, &BriefRun::fingerprint,
            &BriefRun::folder);
}

KeptRuns CampaignIndex::kept_runs(const std::string& campaign_name, const std::string& oldest, std::uint64_t size) {
  const std::string sql = fmt::format(
      "SELECT {0} FROM run WHERE id IN ({1} = ?2 UNION ALL SELECT id FROM ({1} = ?3 ORDER BY started, id LIMIT ?4)) "
      "ORDER BY started DESC, id DESC",
      run_columns, "SELECT id FROM run WHERE campaign IN (SELECT id FROM campaign WHERE name = ?1) AND kept");
  const auto total =
      database_.prepare("SELECT sum(kept_bytes) FROM campaign WHERE name = ?", campaign_name).single<std::uint64_t>();
  for (std::int64_t most = 8;; most *= 4) {
    KeptRuns kept{runs_of(database_.prepare(sql, campaign_name, Kept::all, Kept::results, most)), total};
    std::uint64_t complete_bytes = 0;
    for (const RunRow& run : kept.runs) {
      kept.other_bytes -= run.bytes;
      if (run.kept == Kept::all) complete_bytes += run.bytes;
    }
    if (std::ranges::count(kept.runs, Kept::results, &RunRow::kept) < most) return {std::move(kept.runs)};
    const RunRow& newest_reduced = *std::ranges::find(kept.runs, Kept::results, &RunRow::kept);
    if (newest_reduced.started > oldest && kept.other_bytes + complete_bytes <= size) return kept;
  }
}

void CampaignIndex::prune(const std::string& campaign_name) {
  Transaction transaction(database_);
  const std::vector<CampaignRow> all = nights(campaign_name, INT32_MAX);
  for (std::size_t age = 1; age < all.size(); ++age) {
    const std::int64_t id = all[age].id;
    // The campaign that was added last may be running, even if the clock has been set back.
    if (id == std::ranges::max_element(all, {}, &CampaignRow::id)->id ||
        database_.prepare("SELECT 1 FROM run WHERE campaign = ? AND kept > 0", id).step())
      continue;
    database_.run("DELETE FROM run WHERE campaign = ? AND outcome = ?", id, RunStatus::passed);
    database_.run("DELETE FROM behavior WHERE campaign = ?", id);
    if (age < campaigns_in_trend) continue;
    for (const char* table :
         {"run", "tally", "covered", "part", "problem", "known", "avoided", "code_coverage", "git_build"})
      database_.run(fmt::format("DELETE FROM {} WHERE campaign = ?", table), id);
    database_.run("UPDATE campaign SET is_pruned = 1, definition = '' WHERE id = ?", id);
  }
  transaction.commit();
  release_free_pages(database_);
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
  Statement rows = database_.prepare(sql + fmt::format(" ORDER BY run.id DESC LIMIT {}", most));
  for (std::size_t at = 0; at < values.size(); ++at) rows.bind(static_cast<int>(at) + 1, values[at]);
  return runs_of(std::move(rows));
}

std::vector<FirstSeen> CampaignIndex::behaviors(std::int64_t campaign, BehaviorKind kind) {
  return database_
      .prepare("SELECT text, first_run FROM behavior WHERE campaign = ? AND kind = ? ORDER BY first_run, text",
               campaign, kind)
      .rows(&FirstSeen::text, &FirstSeen::run);
}

void CampaignIndex::set_code_coverage(std::int64_t campaign, const BuildCoverage& build) {
  const CoverageTotals& totals = build.totals;
  database_.run("REPLACE INTO code_coverage VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?)", campaign, build.position, build.name,
                totals.lines, totals.lines_reached, totals.branches, totals.branches_taken, build.limitation,
                build.error);
}

std::vector<BuildCoverage> CampaignIndex::code_coverage(std::int64_t campaign) {
  Statement rows = database_.prepare(
      "SELECT position, build, lines, lines_reached, branches, branches_taken, limitation, error FROM code_coverage "
      "WHERE campaign = ? ORDER BY position",
      campaign);
  std::vector<BuildCoverage> builds;
  for (BuildCoverage row; rows.next(row.position, row.name, row.totals.lines, row.totals.lines_reached,
                                    row.totals.branches, row.totals.branches_taken, row.limitation, row.error);) {
    builds.push_back(row);
  }
  return builds;
}

std::vector<SeenFailure> CampaignIndex::failures_seen(const std::string& campaign_name) {
  Statement rows = database_.prepare(
      "SELECT fingerprints, min(iif(name = ?, first_campaign, NULL)), max(last_seen) FROM seen "
      "GROUP BY 1 ORDER BY 2 NULLS LAST",
      campaign_name);
  std::map<std::string, SeenFailure> seen;
  for (SeenFailure row; rows.next(row.fingerprint, row.first_campaign, row.last_seen);) {
    for (const std::string& name : kinds_in_column(row.fingerprint)) {
      SeenFailure& one = seen.try_emplace(name, SeenFailure{name, row.first_campaign, ""}).first->second;
      one.last_seen = std::max(one.last_seen, row.last_seen);
    }
  }
  std::vector<SeenFailure> all;
  for (auto& [key, one] : seen) all.push_back(std::move(one));
  return all;
}

std::string CampaignIndex::first_started() {
  return database_.prepare("SELECT min(started) FROM campaign").single<std::string>();
}

}  // namespace ordeal::harness
