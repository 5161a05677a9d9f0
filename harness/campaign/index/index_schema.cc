#include "harness/campaign/index/index_schema.h"

#include <fmt/format.h>

#include <iterator>
#include <stdexcept>

#include "harness/campaign/index/index_sums.h"
#include "harness/spec/schema/config_error.h"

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
    R"(CREATE TABLE avoided (
         campaign INTEGER NOT NULL REFERENCES campaign, number INTEGER NOT NULL, build TEXT NOT NULL,
         feature TEXT NOT NULL, reason TEXT NOT NULL, UNIQUE (campaign, number));)",
    R"(CREATE TABLE behavior (
         campaign INTEGER NOT NULL REFERENCES campaign, kind INTEGER NOT NULL, text TEXT NOT NULL,
         first_run INTEGER NOT NULL, PRIMARY KEY (campaign, kind, text)) WITHOUT ROWID;
       CREATE TABLE code_coverage (
         campaign INTEGER NOT NULL REFERENCES campaign, position INTEGER NOT NULL, build TEXT NOT NULL,
         lines INTEGER NOT NULL, lines_reached INTEGER NOT NULL, branches INTEGER NOT NULL,
         branches_taken INTEGER NOT NULL, limitation TEXT NOT NULL, error TEXT NOT NULL,
         PRIMARY KEY (campaign, position));)",
    R"(CREATE TABLE git_build (
         campaign INTEGER NOT NULL REFERENCES campaign, name TEXT NOT NULL, repository TEXT NOT NULL,
         hash TEXT NOT NULL, command TEXT NOT NULL, binary TEXT NOT NULL, PRIMARY KEY (campaign, name));)",
    R"(ALTER TABLE run ADD COLUMN symptom TEXT NOT NULL DEFAULT '';
       ALTER TABLE run ADD COLUMN faults TEXT NOT NULL DEFAULT '';
       ALTER TABLE run ADD COLUMN was_tested INTEGER NOT NULL DEFAULT 0;
       ALTER TABLE run ADD COLUMN needs TEXT NOT NULL DEFAULT '';
       ALTER TABLE run ADD COLUMN needed_faults TEXT NOT NULL DEFAULT '';
       ALTER TABLE run ADD COLUMN guess TEXT NOT NULL DEFAULT '';)",
    "ALTER TABLE run ADD COLUMN repeatability TEXT NOT NULL DEFAULT '';",
    R"(ALTER TABLE run ADD COLUMN failures TEXT NOT NULL DEFAULT '';
       ALTER TABLE run ADD COLUMN fingerprints TEXT NOT NULL DEFAULT '';
       ALTER TABLE run ADD COLUMN former_fingerprints TEXT NOT NULL DEFAULT '';)",
    R"(UPDATE run SET plan = 'random' WHERE plan IN ('drawn', 'varied');
       UPDATE campaign SET definition = replace(replace(definition, '; drawn ', '; random '), '; varied ', '; random ');)",
    "ALTER TABLE run DROP COLUMN former_fingerprints;",
    // Inserts the runs again, so that the trigger counts them. `origin` is explained in add_runs_of().
    R"(ALTER TABLE campaign ADD COLUMN kept_bytes INTEGER NOT NULL DEFAULT 0;
       ALTER TABLE campaign ADD COLUMN is_pruned INTEGER NOT NULL DEFAULT 0;
       CREATE TABLE tally (
         campaign, build, plan, workload, target, build_text, outcome, first_run, runs, ok_operations, load_s,
         longest_stall_s, PRIMARY KEY (campaign, build, plan, workload, target, build_text, outcome)) WITHOUT ROWID;
       CREATE TABLE seen (
         name, fingerprints, first_campaign, last_seen, PRIMARY KEY (name, fingerprints)) WITHOUT ROWID;
       CREATE TABLE covered (
         campaign, kind, what, build, origin, times, with_effect,
         PRIMARY KEY (campaign, kind, what, build, origin)) WITHOUT ROWID;
       CREATE TABLE part (
         campaign, name, build, outcome, proof, origin, fair, runs, last_run, why, unverified,
         PRIMARY KEY (campaign, name, build, outcome, proof, origin)) WITHOUT ROWID;
       CREATE TRIGGER run_added AFTER INSERT ON run BEGIN
         INSERT INTO tally VALUES (new.campaign, new.build, new.plan, new.workload, new.target, new.build_text,
           new.outcome, new.number, 1, new.ok_operations, new.load_s, new.longest_stall_s)
         ON CONFLICT DO UPDATE SET first_run = min(first_run, new.number), runs = runs + 1,
           ok_operations = ok_operations + new.ok_operations, load_s = load_s + new.load_s,
           longest_stall_s = max(longest_stall_s, new.longest_stall_s);
         INSERT INTO seen SELECT name, new.fingerprint || ' ' || new.fingerprints, id, new.started FROM campaign
         WHERE new.fingerprint != '' AND id = new.campaign
         ON CONFLICT DO UPDATE SET first_campaign = min(first_campaign, new.campaign),
           last_seen = max(last_seen, new.started);
         UPDATE campaign SET kept_bytes = kept_bytes + new.bytes WHERE new.kept > 0 AND id = new.campaign;
       END;
       CREATE TRIGGER run_reduced AFTER UPDATE OF kept, bytes ON run BEGIN
         UPDATE campaign SET kept_bytes = kept_bytes + (new.kept > 0) * new.bytes - (old.kept > 0) * old.bytes
         WHERE id = new.campaign;
       END;
       DROP INDEX run_by_fingerprint;
       PRAGMA defer_foreign_keys = ON;
       CREATE TABLE earlier_run AS SELECT * FROM run;
       DELETE FROM run;
       INSERT INTO run SELECT * FROM earlier_run;
       DROP TABLE earlier_run;
       CREATE INDEX run_by_outcome ON run (campaign, outcome);
       CREATE INDEX run_by_age ON run (campaign, kept, started);)",
    R"(ALTER TABLE known ADD COLUMN log TEXT NOT NULL DEFAULT '';
       CREATE TABLE bug (name, id, target, first_seen, guarantees, lines, runs, campaign, PRIMARY KEY (name, id));)",
    "ALTER TABLE known ADD COLUMN target TEXT NOT NULL DEFAULT ''",
};
constexpr auto newest_version = static_cast<std::int64_t>(std::size(migrations));

}  // namespace

void upgrade_index(Database& database) {
  if (database.user_version() == newest_version) return;  // many open it, and few have to write
  Transaction transaction(database);
  const std::int64_t found = database.user_version();  // another process may have been quicker
  if (found > newest_version) {
    throw ConfigError(
        fmt::format("{}: written by a newer ordeal (index version {}; this version supports up to {}); upgrade ordeal",
                    database.file(), found, newest_version));
  }
  for (std::int64_t at = found; at < newest_version; ++at) database.run_all(migrations[at]);
  if (constexpr int first_with_sums = 12; found < first_with_sums) sum_coverage(database, 0);
  database.run_all(fmt::format("PRAGMA user_version = {}", newest_version));
  transaction.commit();
  release_free_pages(database);
}

void release_free_pages(Database& database) try {
  const auto pages = [&](const char* pragma) { return database.prepare(pragma).single<std::int64_t>(); };
  if (4 * pages("PRAGMA freelist_count") > pages("PRAGMA page_count")) database.run("VACUUM");
} catch (const std::runtime_error&) {  // the disk has no room for the copy; the index is complete without it
}

}  // namespace ordeal::harness
