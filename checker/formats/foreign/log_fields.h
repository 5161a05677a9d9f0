// Assigns a role to each field of another program's records, from the user's mappings or else from its name.
// Pure; one thread.
//
// Nested requests and responses are flattened: {"Output": {"Ok": true}} has the field Output.Ok.

#pragma once

#include <cstddef>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "checker/formats/foreign/record_words.h"
#include "checker/formats/foreign/records.h"

namespace ordeal::checker {

// One field, in all records.
struct LogColumn {
  std::string path, name;  // "Output.Ok", "Ok"
  Side side = Side::top;
  NameMeaning meaning = {};
  const FieldMapping* mapping = nullptr;
  std::map<std::string, std::size_t> values = {};  // the first few distinct scalars other than nil, with their counts
  std::size_t set_values = 0;                      // how many are not zero values
  bool is_read = false;                            // whether LogRow::find() has returned it, or it reports outcomes

  // What the user's mapping declares for this value; nullptr: nothing.
  const std::string* mapped(const Value& value) const;
  // A mapping that the user can start from: unknown values are ok if they are the most frequent, and otherwise info.
  FieldMapping example_for_outcome() const;
};

struct LogCell {
  LogColumn* column;
  const Value* value;
};

struct LogRow {
  std::size_t line = 0, file = 0;
  std::vector<LogCell> cells = {};

  const LogCell* find(Role role) const;  // nullptr: there is none
  Value value(Role role) const;          // nil if there is none
  std::string text(Role role) const;     // empty for nil; a mapped value is replaced by its meaning
};

class LogFields {
 public:
  // Both arguments must outlive this object.
  LogFields(const std::vector<Record>& records, const std::vector<FieldMapping>& mappings);

  const std::vector<LogRow>& rows() const { return rows_; }
  std::vector<LogColumn*> columns();
  bool has(Role role) const;
  std::string names() const;  // for messages: "Call, ClientId, Input.Op, ..."

 private:
  void restore_omitted_flags();
  void flatten(const Map& fields, const std::string& prefix, Side side, LogRow& row);
  std::optional<Side> side_of_nested(const Field& field, const Map& record) const;
  LogColumn& column(const std::string& path, const std::string& name, Side side);

  const std::vector<FieldMapping>& mappings_;
  bool stores_maps_ = false;  // the objects hold maps, so a result that is a map is data
  std::map<std::pair<std::string, Side>, LogColumn> columns_;
  std::vector<LogRow> rows_;
};

}  // namespace ordeal::checker
