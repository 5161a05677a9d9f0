#include "harness/serve/remembered_runs.h"

#include <fmt/format.h>

#include <stdexcept>
#include <system_error>

namespace ordeal::harness {
namespace {

namespace fs = std::filesystem;

constexpr int version = 1;  // of the table; one of another version is made anew

std::unique_ptr<Database> opened(const fs::path& file) {
  auto database = std::make_unique<Database>(file);
  const auto is_this_version = [&] {
    Statement found = database->prepare("PRAGMA user_version");
    found.step();
    return found.number(0) == version;
  };
  if (is_this_version()) return database;
  Transaction transaction(*database);
  if (!is_this_version()) {  // another process may have been quicker
    database->run_all(fmt::format(
        "DROP TABLE IF EXISTS single_run;"
        "CREATE TABLE single_run (folder TEXT PRIMARY KEY, stamp INTEGER NOT NULL, plan TEXT, build TEXT, "
        "build_text TEXT, target TEXT, started TEXT, verdict TEXT, fingerprint TEXT, why TEXT, seed INTEGER, "
        "outcome INTEGER, load_s REAL, longest_stall_s REAL, first_verdict_s REAL, ok_operations INTEGER);"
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
        "load_s, longest_stall_s, first_verdict_s, ok_operations FROM single_run");
    while (rows.step()) {
      RememberedRun one;
      RunRow& run = one.run;
      int at = 0;
      for (std::string* text : {&run.folder, &run.plan, &run.build, &run.build_text, &run.target, &run.started,
                                &run.verdict, &run.fingerprint, &run.why}) {
        *text = rows.text(at++);
      }
      one.stamp = static_cast<std::uint64_t>(rows.number(at++));
      run.seed = static_cast<std::uint64_t>(rows.number(at++));
      run.outcome = static_cast<RunStatus>(rows.number(at++));
      for (double* real : {&run.load_s, &run.longest_stall_s, &run.first_verdict_s}) *real = rows.real(at++);
      run.ok_operations = static_cast<std::uint64_t>(rows.number(at));
      run.kept = Kept::all;
      runs.push_back(std::move(one));
    }
  } catch (const std::runtime_error&) {
    database_.reset();
    runs.clear();
  }
  return runs;
}

void RememberedRuns::save(const std::vector<RememberedRun>& runs) {
  if (!database_ || runs.empty()) return;
  const auto signed_of = [](std::uint64_t number) { return static_cast<std::int64_t>(number); };
  try {
    Transaction transaction(*database_);
    for (const auto& [stamp, run] : runs) {
      database_->run(
          "INSERT OR REPLACE INTO single_run (folder, plan, build, build_text, target, started, verdict, fingerprint, "
          "why, stamp, seed, outcome, load_s, longest_stall_s, first_verdict_s, ok_operations) "
          "VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?)",
          run.folder, run.plan, run.build, run.build_text, run.target, run.started, run.verdict, run.fingerprint,
          run.why, signed_of(stamp), signed_of(run.seed), static_cast<int>(run.outcome), run.load_s,
          run.longest_stall_s, run.first_verdict_s, signed_of(run.ok_operations));
    }
    transaction.commit();
  } catch (const std::runtime_error&) {  // the disk is full, for example
    database_.reset();
  }
}

}  // namespace ordeal::harness
