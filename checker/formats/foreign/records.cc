#include "checker/formats/foreign/records.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <utility>

#include "checker/formats/foreign/record_words.h"
#include "checker/formats/jepsen/edn_forms.h"
#include "checker/formats/json/json_value.h"
#include "checker/formats/text/cursor.h"
#include "checker/formats/text/cut_text.h"
#include "checker/formats/text/text_format.h"

namespace ordeal::checker {
namespace {

constexpr std::string_view white_space = " \t\r\n";

bool holds_maps(const Value& value) {
  const List* list = value.get_if<List>();
  return list != nullptr && !list->empty() &&
         std::all_of(list->begin(), list->end(), [](const Value& one) { return one.get_if<Map>() != nullptr; });
}

bool is_event_record(const Map& map) {
  return std::ranges::any_of(map, [](const Field& one) {
    const NameMeaning meaning = meaning_of_name(one.first, Side::top);
    return meaning.role == Role::client || (meaning.role == Role::op && one.second.get_if<std::string>() != nullptr);
  });
}

// The records in a value: itself, or those of a list, which may stand in a field.
void add(const Value& value, std::size_t line, Records& out) {
  if (const List* list = value.get_if<List>()) {
    for (const Value& one : *list) add(one, line, out);
  } else if (const Map* map = value.get_if<Map>()) {
    auto inner = std::find_if(map->begin(), map->end(), [](const Field& one) { return holds_maps(one.second); });
    if (inner == map->end() || is_event_record(*map)) return out.all.push_back({*map, line});
    add(inner->second, line, out);
    // A further list may hold more operations, or the same operations in another order.
    const auto names_object = [](const Field& one) {
      const std::optional<Role> role = meaning_of_name(one.first, Side::top).role;
      return role == Role::key || role == Role::value || role == Role::result;
    };
    while (++inner != map->end()) {
      if (!holds_maps(inner->second)) continue;
      for (const Value& one : *inner->second.get_if<List>()) {
        const Map& fields = *one.get_if<Map>();
        if (is_event_record(fields) && std::ranges::any_of(fields, names_object)) ++out.unread;
      }
    }
  }
}

// Whether text outside of any object is part of a record, as after interleaved writes.
bool has_quoted_field(std::string_view text) {
  return text.find('}') != text.npos && (text.find("\":") != text.npos || text.find("':") != text.npos);
}

using Parser = Value (*)(Cursor&);

Value parse_tagged_edn(Cursor& cursor) {
  skip_edn(cursor);
  skip_edn_tags(cursor);
  return parse_edn(cursor);
}

// JSON or EDN from begin to end. nullopt: something else stands in the text, too.
std::optional<Records> read_document(std::string_view text, const std::string& file_name, const char* format,
                                     Parser parse, ReadMemory memory) {
  Records out{.all = {}, .format = format};
  Cursor cursor(text, file_name, 0, memory);
  cursor.expect_document();
  std::size_t line = 1, counted = 0;
  try {
    while (true) {
      cursor.take_while([](char c) { return c == ',' || white_space.find(c) != white_space.npos; });
      if (cursor.at_end()) return out;
      line += static_cast<std::size_t>(std::count(text.begin() + static_cast<std::ptrdiff_t>(counted),
                                                  text.begin() + static_cast<std::ptrdiff_t>(cursor.at()), '\n'));
      counted = cursor.at();
      if (std::string_view("{[(#;").find(cursor.peek()) == std::string_view::npos) return std::nullopt;
      add(parse(cursor), line, out);
    }
  } catch (const FormatError&) {
    return std::nullopt;
  }
}

// Without blank ones at the end.
std::vector<std::string_view> lines_of(std::string_view text) {
  std::vector<std::string_view> lines;
  const char newline = text.find('\n') == text.npos ? '\r' : '\n';
  while (!text.empty()) {
    const std::size_t end = std::min(text.find(newline), text.size());
    std::string_view line = text.substr(0, end);
    text.remove_prefix(std::min(end + 1, text.size()));
    if (line.ends_with('\r')) line.remove_suffix(1);
    if (line.starts_with(byte_order_mark)) line.remove_prefix(byte_order_mark.size());
    lines.push_back(line);
  }
  while (!lines.empty() && lines.back().find_first_not_of(white_space) == std::string_view::npos) lines.pop_back();
  return lines;
}

bool is_blank_line(std::string_view line) {
  return line.find_first_not_of(white_space) == line.npos;
}

// {'a': (1, None)} as {"a": [1, null]}.
std::string json_of_python(std::string_view line) {
  std::string out;
  char quote = '\0';
  for (std::size_t i = 0; i < line.size(); ++i) {
    const char c = line[i];
    const auto replace = [&](std::string_view word, std::string_view by) {
      if (!line.substr(i).starts_with(word)) return false;
      out += by;
      i += word.size() - 1;
      return true;
    };
    if (quote != '\0') {
      if (c == '\\' && i + 1 < line.size()) {
        out += line[++i] == '\'' ? std::string("'") : std::string{c, line[i]};
      } else if (c == quote) {
        out += '"';
        quote = '\0';
      } else {
        out += c == '"' ? std::string("\\\"") : std::string{c};
      }
    } else if (c == '\'' || c == '"') {
      out += '"';
      quote = c;
    } else if (!replace("None", "null") && !replace("True", "true") && !replace("False", "false") &&
               !replace(",)", "]")) {
      out += c == '(' ? '[' : c == ')' ? ']' : c;
    }
  }
  return out;
}

// One object in each line, behind whatever else stands there. Nothing, if an object cannot be read, unless it is the
// last one.
Records read_lines(const std::vector<std::string_view>& lines, const std::string& file_name, ReadMemory memory) {
  Records out{.all = {}, .format = "JSON"};
  for (std::size_t i = 0; i < lines.size(); ++i) {
    const std::size_t begin = lines[i].find('{');
    const bool is_pythons = begin != std::string_view::npos && lines[i].substr(begin).starts_with("{'");
    if (has_quoted_field(lines[i].substr(0, begin))) ++out.unread;
    if (begin == std::string_view::npos) {
      out.passed_over += is_blank_line(lines[i]) ? 0 : 1;
      continue;
    }
    if (is_pythons) out.format = "Python";
    const std::string object =
        is_pythons ? json_of_python(lines[i].substr(begin)) : std::string(lines[i].substr(begin));
    Cursor cursor(object, file_name, i, memory);
    try {
      add(parse_json(cursor), i + 1, out);
      if (has_quoted_field(std::string_view(object).substr(cursor.at()))) ++out.unread;
    } catch (const FormatError&) {
      if (i + 1 < lines.size() || !is_cut_json(object)) return {};
      ++out.passed_over;
    }
  }
  return out.all.empty() ? Records() : out;
}

// The cells of a line, without their quotes. A quote in a cell is written twice.
std::vector<std::string> cells_of(std::string_view line, char separator) {
  std::vector<std::string> cells(1);
  bool quoted = false;
  for (std::size_t i = 0; i < line.size(); ++i) {
    if (line[i] == '"' && quoted && i + 1 < line.size() && line[i + 1] == '"') {
      cells.back() += line[++i];
    } else if (line[i] == '"') {
      quoted = !quoted;
    } else if (line[i] == separator && !quoted) {
      cells.emplace_back();
    } else {
      cells.back() += line[i];
    }
  }
  for (std::string& cell : cells) {
    cell.erase(0, std::min(cell.find_first_not_of(white_space), cell.size()));
    cell.erase(cell.find_last_not_of(white_space) + 1);
  }
  return cells;
}

// Spreadsheets also save the empty columns behind a table.
void drop_empty_end(std::vector<std::string>& cells, std::size_t wanted) {
  while (cells.size() > wanted && cells.back().empty()) cells.pop_back();
}

// 3, [1, 2] and true as JSON has them, nothing as nil, and anything else as a text.
Value cell_value(const std::string& cell, const std::string& file_name, std::size_t line, ReadMemory memory) {
  for (const std::string_view nothing : {"", "null", "nil", "None", "NULL", "NaN", "\\N"}) {
    if (cell == nothing) return Nil();
  }
  try {
    Cursor cursor(cell, file_name, line - 1, memory);
    Value value = parse_json(cursor);
    if (cursor.at_end()) return value;
  } catch (const FormatError&) {
  }
  return cell;
}

// A line of names: several different ones, none of which is a number.
bool names_columns(std::vector<std::string> cells) {
  drop_empty_end(cells, 0);
  return cells.size() > 2 && std::all_of(cells.begin(), cells.end(), [&](const std::string& cell) {
           const bool is_name = !cell.empty() && cell.find_first_not_of("0123456789.-:") != cell.npos;
           return is_name && std::count(cells.begin(), cells.end(), cell) == 1;
         });
}

// For a line with an odd number of quotes. A quote within a plain cell, as in 3.5" disk, opens nothing.
bool ends_in_quoted_cell(std::string_view line) {
  std::size_t quote = line.rfind('"');
  while (quote > 1 && line[quote - 1] == '"') quote = line.rfind('"', quote - 2);
  return quote == 0 || std::string_view(",;\t|").find(line[quote - 1]) != std::string_view::npos;
}

// Joins the lines of each row that has a line break in a quoted cell. Empty lines in their place keep the numbering.
std::vector<std::string_view> rows_of(std::vector<std::string_view> lines) {
  const auto has_odd_quotes = [](std::string_view line) { return std::ranges::count(line, '"') % 2 == 1; };
  for (auto first = lines.begin(); (first = std::find_if(first, lines.end(), has_odd_quotes)) != lines.end(); ++first) {
    if (!ends_in_quoted_cell(*first)) continue;
    const auto last = std::find_if(first + 1, lines.end(), has_odd_quotes);
    if (last == lines.end()) break;
    *first = {first->data(), last->data() + last->size()};
    std::fill(first + 1, last + 1, std::string_view());
  }
  while (!lines.empty() && lines.back().empty()) lines.pop_back();
  return lines;
}

// `may_be_cut`: the last line has no end.
Records read_table(const std::vector<std::string_view>& lines, const std::string& file_name, bool may_be_cut,
                   ReadMemory memory) {
  const auto first = std::find_if_not(lines.begin(), lines.end(), is_blank_line);
  if (first == lines.end() || first->find('{') != first->npos) return {};
  char separator = '\0';
  std::ptrdiff_t most = 1;
  for (const char one : {',', ';', '\t', '|'}) {
    const auto count = std::ssize(cells_of(lines.back(), one)) - 1;
    if (count > most) separator = one, most = count;
  }
  if (separator == '\0') return {};
  // A title or Excel's "sep=;" may stand above the names.
  constexpr std::ptrdiff_t most_above = 10;
  const auto names_end = first + std::min(most_above, lines.end() - first);
  const auto names_at =
      std::find_if(first, names_end, [&](std::string_view line) { return names_columns(cells_of(line, separator)); });
  if (names_at == names_end) {
    throw FormatError(
        fmt::format("{}:1:1: found a table without a header; expected the column names in the first line, such as "
                    "process{}type{}f{}value",
                    file_name, separator, separator, separator));
  }
  std::vector<std::string> names = cells_of(*names_at, separator);
  drop_empty_end(names, 0);
  Records out{.all = {}, .format = "a table", .columns = names};
  for (auto line = names_at + 1; line != lines.end(); ++line) {
    if (is_blank_line(*line)) continue;
    std::vector<std::string> cells = cells_of(*line, separator);
    drop_empty_end(cells, names.size());
    Record record{.fields = {}, .line = static_cast<std::size_t>(line - lines.begin()) + 1};
    if (std::all_of(cells.begin(), cells.end(), [](const std::string& cell) { return cell.empty(); })) continue;
    if (cells.size() < names.size() && line + 1 == lines.end() && may_be_cut) {
      ++out.passed_over;  // its writer was killed
      break;
    }
    if (cells.size() != names.size()) {
      throw FormatError(fmt::format(
          "{}:{}:1: found {} cells; expected {}, one for each column; quote any cell that contains the separator",
          file_name, record.line, cells.size(), names.size()));
    }
    for (std::size_t i = 0; i < cells.size(); ++i)
      record.fields.emplace_back(names[i], cell_value(cells[i], file_name, record.line, memory));
    out.all.push_back(std::move(record));
  }
  return out;
}

}  // namespace

Records records_in(std::string_view text, const std::string& file_name, ReadMemory memory) {
  if (text.starts_with(byte_order_mark)) text.remove_prefix(byte_order_mark.size());
  const std::string_view head = text.substr(0, judged_bytes);
  const bool is_text = std::none_of(
      head.begin(), head.end(), [](char c) { return c >= 0 && c < 0x20 && white_space.find(c) == white_space.npos; });
  if (!is_text || text.substr(std::min(text.find_first_not_of(white_space), text.size())).starts_with('<')) return {};
  const bool is_pythons = text.find("{'") != text.npos;
  if (!is_pythons) {
    if (auto all = read_document(text, file_name, "JSON", parse_json, memory)) return std::move(*all);
    if (auto all = read_document(text, file_name, "EDN", parse_tagged_edn, memory)) return std::move(*all);
  }
  const std::vector<std::string_view> lines = lines_of(text);
  Records records = read_lines(lines, file_name, memory);
  return records.format.empty()
             ? read_table(rows_of(lines), file_name, !text.ends_with('\n') && !text.ends_with('\r'), memory)
             : records;
}

}  // namespace ordeal::checker
