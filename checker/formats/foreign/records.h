// Splits the text of another program's log into records, before anybody knows what their fields mean. Pure; any thread.
//
//   {"client": 1, "op": "get", "start": 5, "end": 7}      one per line, in an array, or over several lines
//   {"test": "mine", "history": [{...}, {...}]}           in a field of an object; all of this as EDN, too
//   2026-03-01 10:00:00 INFO {"client": 1, ...}           after a logger's prefix
//   {'client': 1, 'op': 'get', 'value': None}             as Python prints it
//   client;op;value                                       a table under a header, with commas, semicolons or tabs

#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "checker/formats/foreign/field_mapping.h"
#include "checker/formats/history_reader.h"

namespace ordeal::checker {

// The name of the field that holds the date of a logger's prefix.
inline constexpr std::string_view logger_time = "logger-time";

struct Record {
  Map fields = {};       // in a table, empty cells are nil
  Map fractions = {};    // the text of each long fraction by its path, because a double would round a precise time
  std::size_t line = 0;  // of the file, from 1
  std::size_t file = 0;  // among the files of one history
};

struct Records {
  std::vector<Record> all;
  std::string format;       // "JSON", "EDN", "Python" or "a table"; empty: the text has no records
  std::size_t ignored = 0;  // lines without a record
  std::size_t damaged = 0;  // lines with a part of a record
};

// Adds the records of one file, and returns whether it is a log. A table's header needs a name that is recognized or in
// `mappings`. Throws FormatError and InputTooLarge.
bool add_records(NamedText file, const std::vector<FieldMapping>& mappings, ReadMemory memory, Records& records);

}  // namespace ordeal::checker
