// Decides how each operation in another program's log ended, and accounts for every field that may report it.
// Pure; one thread.
//
// A value whose meaning is uncertain is never dropped silently:
//   an unknown value of an outcome field    reading stops with the mapping to use
//   an unknown error, or a bare `false`     the operation is indeterminate, with a warning
//   an unread field that looks like an      reading stops if the field is in the response or also holds "ok";
//   outcome                                 otherwise HistoryNotes::unread_outcome blocks an invalid verdict
//   an unread argument, condition or result an omission blocks a valid verdict

#pragma once

#include <map>
#include <set>
#include <string>
#include <unordered_set>

#include "checker/formats/foreign/log_fields.h"
#include "checker/formats/history_reader.h"

namespace ordeal::checker {

struct LogCompletion {
  EventType type = EventType::ok;
  Value result = {};
  std::string error = {};
  ReportedOutcome reported = ReportedOutcome::ok;
};

class LogOutcomes {
 public:
  // Gives the role outcome to a `result` field that holds a status. All arguments must outlive this object.
  LogOutcomes(LogFields& fields, const std::string& file_name, const std::vector<NamedText>& files);

  // `type` is what the record's own type reports, or ok if it has none. Throws FormatError.
  LogCompletion completion(const LogRow& row, const Event& call, EventType type);

  // Call this last. Adds warnings and notes, and gives missing keys one representation. Throws FormatError.
  void finish(HistoryFile& file);

 private:
  struct Report {
    ReportedOutcome outcome = ReportedOutcome::ok;
    const LogCell* cell = nullptr;
  };

  void find_status_in_results(const LogRow& row);
  Report strongest_report(const LogRow& row, const std::string& f);
  void unify_missing_keys(History& events) const;
  void account_for_unread_fields(HistoryFile& file);

  LogFields& fields_;
  const std::string& file_name_;
  const std::vector<NamedText>& files_;
  std::unordered_set<Value, ValueHash> written_;
  std::map<std::string, const LogColumn*> bare_false_, unknown_errors_;  // by path
  const LogColumn* false_beside_value_ = nullptr;  // a read was reported as false although it returned a value
  bool has_ok_read_ = false, has_read_value_ = false, has_missing_key_ = false;
  std::size_t completions_ = 0, unchecked_results_ = 0;
};

}  // namespace ordeal::checker
