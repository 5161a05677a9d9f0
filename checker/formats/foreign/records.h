// Finds the records in a text of another program, before anybody knows what their fields mean.  Pure; any thread.
//
//   {"client": 1, "op": "get", "start": 5, "end": 7}      a line each, an array, or objects over several lines
//   {"test": "mine", "history": [{...}, {...}]}           in a field of an object; all of this as EDN, too
//   2026-03-01 10:00:00 INFO {"client": 1, ...}           behind what a logger writes
//   {'client': 1, 'op': 'get', 'value': None}             as Python prints it
//   client;op;value                                       a table, with the names of its columns above it: CSV, or with
//   1;get;3                                               semicolons or tabs

#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "checker/formats/input_limits.h"
#include "checker/value.h"

namespace ordeal::checker {

struct Record {
  Map fields;            // in a table, empty cells are nil
  std::size_t line = 0;  // of the file, from 1
  std::size_t file = 0;  // among the files of one history
};

struct Records {
  std::vector<Record> all;
  std::string format;                     // "JSON", "EDN", "Python", "a table"; empty: there are no records in the text
  std::size_t passed_over = 0;            // lines without any
  std::vector<std::string> columns = {};  // of a table
  std::size_t unread = 0;                 // lines and list elements that look like operations, but are not in `all`
};

// Throws FormatError for a table whose columns have no names.
Records records_in(std::string_view text, const std::string& file_name, ReadMemory memory);

}  // namespace ordeal::checker
