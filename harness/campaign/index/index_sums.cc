#include "harness/campaign/index/index_sums.h"

#include "harness/campaign/index/campaign_index.h"

namespace ordeal::harness {

void sum_coverage(Database& database, std::int64_t first_id) {
  constexpr int fair_number = 3;
  database.run(
      "INSERT INTO covered SELECT campaign, kind, what, iif(kind = ?, build, ''), 0, sum(times), sum(with_effect) "
      "FROM coverage CROSS JOIN run ON run = id GROUP BY 1, 2, 3, 4 ON CONFLICT DO UPDATE "
      "SET times = times + excluded.times, with_effect = with_effect + excluded.with_effect",
      Covered::situations);
  // The row of a fault begins with its kind. SQLite takes `why` and `what` from the row that has the maximum.
  database.run(
      "WITH named(id, name, fair) AS (SELECT id, 'of ' || plan, ?2 FROM run WHERE id >= ?1 UNION "
      "SELECT id, '', 1 FROM run WHERE id >= ?1 AND outcome < ?3 UNION "
      "SELECT run, 'with ' || substr(what, 1, instr(what || ' ', ' ') - 1) || ' faults', ?2 FROM coverage "
      "WHERE kind = ?4 UNION SELECT run, 'with ' || what, 1 FROM coverage WHERE kind = ?5) "
      "INSERT INTO part SELECT campaign, name, build, outcome, ifnull(with_effect, 2), 0, fair, count(*), max(number), "
      "why, what FROM named CROSS JOIN run USING (id) LEFT JOIN coverage ON run = id AND kind = ?6 "
      "GROUP BY 1, 2, 3, 4, 5 ON CONFLICT DO UPDATE SET runs = runs + excluded.runs, "
      "last_run = max(last_run, excluded.last_run), why = iif(excluded.last_run > last_run, excluded.why, why), "
      "unverified = iif(excluded.last_run > last_run, excluded.unverified, unverified)",
      first_id, fair_number, RunStatus::inconclusive, Covered::faults, Covered::undecided_commands,
      Covered::unverified);
  database.run("DELETE FROM coverage");
}

std::vector<RunTally> CampaignIndex::tallies(std::int64_t campaign) {
  return database_
      .prepare(
          "SELECT build, plan, workload, target, build_text, outcome, runs, ok_operations, load_s, longest_stall_s "
          "FROM tally WHERE campaign = ? ORDER BY first_run",
          campaign)
      .rows(&RunTally::build, &RunTally::plan, &RunTally::workload, &RunTally::target, &RunTally::build_text,
            &RunTally::outcome, &RunTally::runs, &RunTally::ok_operations, &RunTally::load_s,
            &RunTally::longest_stall_s);
}

double CampaignIndex::median_first_verdict_s(std::int64_t campaign, const std::string& build) {
  return database_
      .prepare(
          "WITH times AS (SELECT first_verdict_s AS s FROM run WHERE campaign = ? AND outcome > ? AND build = ? "
          "AND s > 0) SELECT s FROM times ORDER BY s LIMIT 1 OFFSET (SELECT count(*) / 2 FROM times)",
          campaign, RunStatus::passed, build)
      .single<double>();
}

void CampaignIndex::add_allowed_fault(std::int64_t campaign, const std::string& kind) {
  database_.run("REPLACE INTO covered VALUES (?, ?, ?, '', 0, 0, 0)", campaign, Covered::allowed_faults, kind);
}

std::vector<CoverageRow> CampaignIndex::coverage(std::int64_t campaign, Covered what) {
  return database_
      .prepare(
          "SELECT what, sum(times), sum(with_effect) FROM covered WHERE campaign = ? AND kind = ? "
          "GROUP BY what ORDER BY what",
          campaign, what)
      .rows(&CoverageRow::what, &CoverageRow::times, &CoverageRow::with_effect);
}

std::vector<UntestedPart> CampaignIndex::untested(std::int64_t campaign, bool failures_are_known) {
  // A test command that has succeeded in any run is tested. SQLite takes `reason` from the row that has the maximum.
  return database_
      .prepare(
          "SELECT name, build, sum(runs * (counts_as = ?2)) AS silent, reason, max(last_run) FROM ("
          "SELECT *, iif(?3 AND proof < 2, unverified, why) AS reason, "
          "iif(name = '', iif(?3 AND proof = 0, ?2, 0), iif(?3 AND proof < 2, ?2, outcome)) AS counts_as "
          "FROM part WHERE campaign = ?1 AND NOT (fair = 1 AND (build, name) IN ("
          "SELECT build, 'with ' || what FROM covered WHERE campaign = ?1 AND kind = ?4 AND times > 0))) "
          "GROUP BY name, build HAVING sum(counts_as < ?2) = 0 AND silent >= fair",
          campaign, RunStatus::inconclusive, failures_are_known, Covered::situations)
      .rows(&UntestedPart::name, &UntestedPart::build, &UntestedPart::runs, &UntestedPart::why);
}

}  // namespace ordeal::harness
