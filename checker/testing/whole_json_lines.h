// The reference implementation of JsonLinesStream: it parses every line of a whole text in full. Pure; any thread.

#pragma once

#include <string>
#include <string_view>

#include "checker/formats/json/json_lines.h"
#include "checker/formats/json/json_value.h"
#include "checker/formats/text/cut_text.h"

namespace ordeal::checker {

inline HistoryFile read_json_lines(std::string_view text, const std::string& file_name) {
  HistoryFile file{.events = {}, .format = "JSON Lines"};
  for (std::size_t begin = 0; begin < text.size();) {
    const std::size_t newline = text.find('\n', begin);
    const bool complete = newline != std::string_view::npos;
    const std::size_t end = complete ? newline : text.size();
    const std::size_t line_begin = begin;
    Cursor cursor(text.substr(0, end), file_name);
    cursor.jump(begin);
    skip_json_blanks(cursor);
    begin = complete ? end + 1 : end;
    if (cursor.at_end()) continue;
    try {
      const std::uint64_t next_index = file.events.empty() ? 0 : file.events.back().index + 1;
      file.events.push_back(parse_json_line(cursor, next_index, {}));
    } catch (const FormatError& error) {
      if (complete || !is_cut_json(text.substr(line_begin, end - line_begin))) throw;
      file.warnings.push_back(cut_line_warning(error, cursor.line(), file.events.size()));
    }
  }
  return file;
}

}  // namespace ordeal::checker
