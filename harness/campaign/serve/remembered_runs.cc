#include "harness/campaign/serve/remembered_runs.h"

#include <fmt/format.h>

#include <stdexcept>
#include <system_error>

#include "harness/record/results/results_fields.h"

namespace ordeal::harness {
namespace {

namespace fs = std::filesystem;

constexpr int version = 2;  // of the table; one of another version is made anew

std::unique_ptr<Database> opened(const fs::path& file) {
  auto database = std::make_unique<Database>(file);
  if (database->user_version() == version) return database;
  Transaction transaction(*database);
  if (database->user_version() != version) {  // another process may have been quicker
    database->run_all(fmt::format(
        "DROP TABLE IF EXISTS single_run;"
        "CREATE TABLE single_run (folder TEXT PRIMARY KEY, stamp INTEGER NOT NULL, plan TEXT, build TEXT, "
        "build_text TEXT, target TEXT, started TEXT, verdict TEXT, fingerprint TEXT, why TEXT, seed INTEGER, "
        "outcome INTEGER, load_s REAL, longest_stall_s REAL, first_verdict_s REAL, ok_operations INTEGER, failures "
        "TEXT);"
        "PRAGMA user_version = {}",
        version));
  }
  transaction.commit();
  return database;
}

}  // namespace

RememberedRuns::RememberedRuns(const fs::path& store) {
  const fs::path file = store / "single-runs.sqlite";
  for (const bool again : {false, true}) {
    try {
      database_ = opened(file);
      return;
    } catch (const std::runtime_error&) {  // damaged, or the store is only to be read
      std::error_code kept;
      if (again || !fs::remove(file, kept)) return;
    }
  }
}

std::vector<RememberedRun> RememberedRuns::load() {
  std::vector<RememberedRun> runs;
  if (!database_) return runs;
  try {
    Statement rows = database_->prepare(
        "SELECT folder, plan, build, build_text, target, started, verdict, fingerprint, why, stamp, seed, outcome, "
        "load_s, longest_stall_s, first_verdict_s, ok_operations, failures FROM single_run");
    std::uint64_t stamp = 0;
    RunRow run{.kept = Kept::all};
    std::string failures;
    while (rows.next(run.folder, run.plan, run.build, run.build_text, run.target, run.started, run.verdict,
                     run.fingerprint, run.why, stamp, run.seed, run.outcome, run.load_s, run.longest_stall_s,
                     run.first_verdict_s, run.ok_operations, failures)) {
      run.failures = try_from_json<std::vector<RunFailure>>(failures).value_or(std::vector<RunFailure>());
      runs.push_back({stamp, run});
    }
  } catch (const std::runtime_error&) {
    database_.reset();
    runs.clear();
  }
  return runs;
}

void RememberedRuns::save(const std::vector<RememberedRun>& runs) {
  if (!database_ || runs.empty()) return;
  try {
    Transaction transaction(*database_);
    for (const auto& [stamp, run] : runs) {
      database_->run(
          "INSERT OR REPLACE INTO single_run (folder, plan, build, build_text, target, started, verdict, fingerprint, "
          "why, stamp, seed, outcome, load_s, longest_stall_s, first_verdict_s, ok_operations, failures) "
          "VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?)",
          run.folder, run.plan, run.build, run.build_text, run.target, run.started, run.verdict, run.fingerprint,
          run.why, stamp, run.seed, run.outcome, run.load_s, run.longest_stall_s, run.first_verdict_s,
          run.ok_operations, to_json_line(run.failures));
    }
    transaction.commit();
  } catch (const std::runtime_error&) {  // the disk is full, for example
    database_.reset();
  }
}

}  // namespace ordeal::harness
