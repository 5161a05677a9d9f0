// A small SQLite file. Prepares statements with bound values, and reads their rows. Throws std::runtime_error with the
// name of the file. One thread.
//
//   database.prepare("SELECT id, name FROM campaign WHERE seed = ?", 7).rows(&CampaignRow::id, &CampaignRow::name)

#pragma once

#include <sqlite3.h>

#include <cstdint>
#include <filesystem>
#include <memory>
#include <string>
#include <vector>

namespace ordeal::harness {

class Statement {
 public:
  Statement(sqlite3* database, const std::string& file, const std::string& sql);

  // Parameters are numbered from 1. Enums and unsigned numbers are stored as signed integers.
  void bind(int at, const std::string& value);
  void bind(int at, double value) { require(sqlite3_bind_double(statement_.get(), at, value)); }
  void bind(int at, auto value) { require(sqlite3_bind_int64(statement_.get(), at, static_cast<std::int64_t>(value))); }

  // Reads the columns of the next row, in order; NULL is 0 or empty. Returns false after the last row.
  bool next(auto&... columns) {
    if (!step()) return false;
    int at = 0;
    (read(at++, columns), ...);
    return true;
  }
  // Reads all rows, each column into its member.
  template <typename Row, typename... Columns>
  std::vector<Row> rows(Columns Row::*... members) {
    std::vector<Row> all;
    for (Row row; next(row.*members...);) all.push_back(row);
    return all;
  }
  // The first column of the first row.
  template <typename Value>
  Value single() {
    Value value{};
    next(value);
    return value;
  }
  bool step();  // like next(), without reading

 private:
  void read(int at, std::string& value) const;
  void read(int at, double& value) const { value = sqlite3_column_double(statement_.get(), at); }
  template <typename Integer>
  void read(int at, Integer& value) const {
    value = static_cast<Integer>(sqlite3_column_int64(statement_.get(), at));
  }
  void require(int code);

  sqlite3* database_;
  std::string file_;
  std::unique_ptr<sqlite3_stmt, int (*)(sqlite3_stmt*)> statement_;
};

class Database {
 public:
  explicit Database(const std::filesystem::path& file);  // creates the file if it does not exist

  template <typename... Values>
  Statement prepare(const std::string& sql, const Values&... values) {
    Statement statement(database_.get(), file_, sql);
    [[maybe_unused]] int at = 0;
    (statement.bind(++at, values), ...);
    return statement;
  }
  // Executes a statement that returns no rows.
  template <typename... Values>
  void run(const std::string& sql, const Values&... values) {
    Statement statement = prepare(sql, values...);
    while (statement.step()) {
    }
  }
  void run_all(const std::string& sql);  // executes several statements without values
  int user_version() { return prepare("PRAGMA user_version").single<int>(); }
  std::int64_t last_id() const;
  const std::string& file() const { return file_; }

 private:
  std::string file_;
  std::unique_ptr<sqlite3, int (*)(sqlite3*)> database_;
};

// Attaches another file while it lives: its tables are then called `name`.run. Not within a transaction.
class AttachedDatabase {
 public:
  AttachedDatabase(Database& database, const std::filesystem::path& file, const std::string& name);
  ~AttachedDatabase();
  AttachedDatabase(const AttachedDatabase&) = delete;
  AttachedDatabase& operator=(const AttachedDatabase&) = delete;

 private:
  Database& database_;
  std::string name_;
};

// Several changes that happen completely or not at all, even if the process is killed. Undone without commit().
class Transaction {
 public:
  explicit Transaction(Database& database) : database_(database) { database.run("BEGIN IMMEDIATE"); }
  ~Transaction();
  Transaction(const Transaction&) = delete;
  Transaction& operator=(const Transaction&) = delete;
  void commit();

 private:
  Database& database_;
  bool done_ = false;
};

}  // namespace ordeal::harness
