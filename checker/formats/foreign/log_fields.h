// The operations in another program's log as a table, with a role for each field. Pure; one thread.
//
// A role comes from the user's mappings, or else from the field's name. A field loses the role of its name if the
// values contradict it, or if another field of the same record claims it too. Nested requests and responses are
// flattened:
// {"Output": {"Ok": true}} has the field Output.Ok.

#pragma once

#include <array>
#include <cstddef>
#include <deque>
#include <string>
#include <unordered_map>
#include <vector>

#include "checker/formats/foreign/record_words.h"
#include "checker/formats/foreign/records.h"

namespace ordeal::checker {

// One field, in all operations.
struct LogColumn {
  std::string path;  // "Output.Ok"
  Side side = Side::top;
  NameMeaning meaning = {};
  const FieldMapping* mapping = nullptr;
  std::vector<const Value*> examples = {};  // the first few distinct values that are set
  std::size_t cells = 0, set_cells = 0;

  // The value, or the meaning that the user's mapping declares for it.
  std::string word_for(const Value& value) const;
  const std::string* declared(const Value& value, bool exactly = false) const;  // see FieldMapping::meaning_of()
};

struct LogCell {
  LogColumn* column;
  const Value* value;
};

struct LogRow {
  const Record* record = nullptr;
  std::vector<LogCell> cells = {};

  const LogCell* find(Role role) const;  // prefers a cell that is set; nullptr: there is none
  const Value& value(Role role) const;   // nil if there is none, or if it is declared to mean `absent`
  std::string text(Role role) const;     // LogColumn::word_for(); empty for nil
};

class LogFields {
 public:
  // Both arguments must outlive this object.
  LogFields(const std::vector<Record>& records, const std::vector<FieldMapping>& mappings);

  const std::vector<LogRow>& rows() const { return rows_; }  // without the nemesis and the test's settings
  const std::vector<LogRow>& nemesis_rows() const { return nemesis_rows_; }
  const std::deque<LogColumn>& columns() const { return columns_; }
  const LogColumn* find(Role role) const;  // the first one; nullptr: no operation has such a field
  bool varies(const LogColumn& column) const;
  bool has_whole_operations() const { return has_whole_operations_; }  // as opposed to one record for each event
  bool has_invocations() const { return has_invocations_; }
  std::size_t anonymous_records() const { return anonymous_records_; }  // with data, but no client and no operation

 private:
  void flatten(const Map& fields, const std::string& prefix, Side side, LogRow& row);
  std::optional<Side> side_of_nested(const Field& field, const Map& record);
  const NameMeaning& meaning(const std::string& name, Side side);
  LogColumn& column(const std::string& path, const std::string& name, Side side);
  void keep_operations();
  void settle_roles();
  void drop_contested_roles();

  const std::vector<FieldMapping>& mappings_;
  std::deque<LogColumn> columns_;
  std::array<std::unordered_map<std::string, LogColumn*>, 3> by_path_;    // for each Side
  std::array<std::unordered_map<std::string, NameMeaning>, 3> meanings_;  // a cache
  std::vector<LogRow> rows_, nemesis_rows_;
  std::size_t anonymous_records_ = 0;
  bool has_whole_operations_ = false, has_invocations_ = false;
};

}  // namespace ordeal::checker
