#include "checker/formats/json/json_document.h"

#include <fmt/format.h>

#include <functional>
#include <optional>
#include <utility>

#include "checker/formats/json/json_lines.h"
#include "checker/formats/json/json_value.h"
#include "checker/formats/text/cut_text.h"

namespace ordeal::checker {

std::optional<std::string> for_each_json_object(Cursor& cursor, const std::function<void()>& read) {
  skip_json_blanks(cursor);
  const bool is_array = cursor.take_if('[');
  for (bool is_first = true;; is_first = false) {
    skip_json_blanks(cursor);
    if (!is_first && cursor.take_if(',')) skip_json_blanks(cursor);
    if (is_array && cursor.take_if(']')) break;
    if (cursor.at_end()) return is_array ? std::optional("the array is not closed") : std::nullopt;
    const std::size_t begin = cursor.at();
    try {
      read();
    } catch (const FormatError& error) {
      if (!cursor.at_end() || !is_cut_json(cursor.text().substr(begin))) throw;
      return error.what();
    }
  }
  skip_json_blanks(cursor);
  if (!cursor.at_end()) cursor.fail("nothing after the history's ']'");
  return std::nullopt;
}

HistoryFile read_json_document(std::string_view text, const std::string& file_name, ReadMemory memory,
                               const IgnoredFields& ignored) {
  Cursor cursor(text, file_name, 0, memory);
  HistoryFile file{.events = {}, .format = "JSON"};
  const auto next_index = [&] { return file.events.empty() ? 0 : file.events.back().index + 1; };
  const auto cut =
      for_each_json_object(cursor, [&] { file.events.push_back(parse_json_event(cursor, next_index(), ignored)); });
  if (cut) {
    file.warnings.push_back(fmt::format("{}: the file is truncated (events read before the cut: {}): {}", file_name,
                                        file.events.size(), *cut));
  }
  return file;
}

}  // namespace ordeal::checker
