#include "harness/campaign/index/database.h"

#include <fmt/format.h>

#include <stdexcept>

namespace ordeal::harness {
namespace {

[[noreturn]] void refuse_database(sqlite3* database, const std::string& file) {
  throw std::runtime_error(fmt::format("{}: {}", file, sqlite3_errmsg(database)));
}

}  // namespace

Statement::Statement(sqlite3* database, const std::string& file, const std::string& sql)
    : database_(database), file_(file), statement_(nullptr, sqlite3_finalize) {
  sqlite3_stmt* statement = nullptr;
  require(sqlite3_prepare_v2(database, sql.c_str(), -1, &statement, nullptr));
  statement_.reset(statement);
}

void Statement::require(int code) {
  if (code != SQLITE_OK) refuse_database(database_, file_);
}

void Statement::bind(int at, const std::string& value) {
  require(sqlite3_bind_text(statement_.get(), at, value.data(), static_cast<int>(value.size()), SQLITE_TRANSIENT));
}

bool Statement::step() {
  const int code = sqlite3_step(statement_.get());
  if (code != SQLITE_ROW && code != SQLITE_DONE) refuse_database(database_, file_);
  return code == SQLITE_ROW;
}

void Statement::read(int at, std::string& value) const {
  const unsigned char* text = sqlite3_column_text(statement_.get(), at);
  value.assign(text, text + sqlite3_column_bytes(statement_.get(), at));
}

Database::Database(const std::filesystem::path& file) : file_(file.string()), database_(nullptr, sqlite3_close) {
  sqlite3* database = nullptr;
  const int code = sqlite3_open(file_.c_str(), &database);
  database_.reset(database);
  if (code != SQLITE_OK) refuse_database(database, file_);
  constexpr int patience_ms = 60'000;  // how long to wait while another process writes
  sqlite3_busy_timeout(database, patience_ms);
}

void Database::run_all(const std::string& sql) {
  if (sqlite3_exec(database_.get(), sql.c_str(), nullptr, nullptr, nullptr) != SQLITE_OK)
    refuse_database(database_.get(), file_);
}

std::int64_t Database::last_id() const {
  return sqlite3_last_insert_rowid(database_.get());
}

AttachedDatabase::AttachedDatabase(Database& database, const std::filesystem::path& file, const std::string& name)
    : database_(database), name_(name) {
  database_.run("ATTACH ? AS " + name_, file.string());
}

AttachedDatabase::~AttachedDatabase() {
  try {
    database_.run("DETACH " + name_);
  } catch (const std::runtime_error&) {
    // Closing the database detaches the file, too, and an exception that is under way says more.
  }
}

Transaction::~Transaction() {
  if (done_) return;
  try {
    database_.run("ROLLBACK");
  } catch (const std::runtime_error&) {  // already undone; the original error will be reported
  }
}

void Transaction::commit() {
  database_.run("COMMIT");
  done_ = true;
}

}  // namespace ordeal::harness
