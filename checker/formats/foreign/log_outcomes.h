// Decides how each operation in another program's log ended, and what it returned. Pure; one thread.
//
// An outcome may stand in fields of its own, or in the result: one field often holds the value for reads and a status
// for everything else. A word whose meaning is uncertain is left to the user (log_question.h).

#pragma once

#include <map>
#include <set>
#include <string>
#include <unordered_set>
#include <vector>

#include "checker/formats/foreign/log_question.h"

namespace ordeal::checker {

struct LogOperation {
  const LogRow* first = nullptr;   // the record of the invocation, or else of the completion
  const LogRow* last = nullptr;    // the record of the completion, which may be the same; nullptr: it never returned
  EventType type = EventType::ok;  // what the type field of `last` reports
  Event call = {};
  std::optional<Event> completion = {};
};

class LogOutcomes {
 public:
  // `question` gets the words that are left, and must outlive this object.
  LogOutcomes(const std::vector<LogOperation>& operations, LogQuestion& question);

  // Sets the completion. An operation that only found its key missing becomes a read of nil.
  void complete(LogOperation& operation, bool is_versioned);

  // Gives missing keys one representation. Call this after all operations are complete.
  void unify_missing_keys(std::vector<LogOperation>& operations);
  bool has_missing_key() const { return has_missing_key_; }

  // Words that were given their strictest meaning, so that they need one only if the history is invalid: `false` for a
  // write, which may have timed out, and a value that nobody wrote, which may stand for a missing key.
  const LogQuestion& question_if_invalid() const { return question_if_invalid_; }

 private:
  struct Report {
    ReportedOutcome outcome = ReportedOutcome::ok;
    LogCell cell = {};
  };

  Report strongest_report(const LogOperation& operation, std::vector<LogCell>& unknown) const;
  std::optional<ReportedOutcome> status_in(const LogCell& result, const LogOperation& operation) const;

  LogQuestion& question_;
  LogQuestion question_if_invalid_;
  std::unordered_set<Value, ValueHash> written_;
  std::map<std::string, std::set<LogColumn*>> reports_success_;  // by operation: the fields that say so explicitly
  std::set<const LogColumn*> holds_status_;                      // results in which some write has a word
  bool has_missing_key_ = false;
};

}  // namespace ordeal::checker
