#include "checker/formats/foreign/records.h"

#include <fmt/format.h>

#include <algorithm>
#include <boost/spirit/home/x3.hpp>
#include <optional>
#include <utility>

#include "checker/formats/foreign/record_words.h"
#include "checker/formats/jepsen/edn_forms.h"
#include "checker/formats/json/json_value.h"
#include "checker/formats/text/characters.h"
#include "checker/formats/text/cut_text.h"
#include "checker/formats/text/text_format.h"

namespace ordeal::checker {
namespace {

// Whether the map describes an operation, rather than the test or a fault.
bool is_operation(const Map* map) {
  const auto has = [&](Role role) {
    return std::ranges::any_of(*map, [&](const Field& one) { return meaning_of_name(one.first).role == role; });
  };
  return map != nullptr &&
         (has(Role::client) || ((has(Role::op) || has(Role::start)) && (has(Role::key) || has(Role::value))));
}

// A double keeps only 15 digits for certain.
bool is_long_fraction(std::string_view text) {
  return text.size() > 16 && text.find('.') != text.npos && text.find_first_not_of("0123456789.eE+-") == text.npos;
}

// {'a': (1, None)} as {"a": [1, null]}. The text between the dictionaries stays as it is.
std::string json_of_python(std::string_view text) {
  std::string out;
  char quote = '\0';
  for (std::size_t i = 0, depth = 0; i < text.size(); ++i) {
    const char c = text[i];
    const auto replace = [&](std::string_view word, std::string_view by) {
      if (!text.substr(i).starts_with(word)) return false;
      out += by;
      i += word.size() - 1;
      return true;
    };
    if (quote != '\0') {
      if (c == '\\' && i + 1 < text.size()) {
        out += text[++i] == '\'' ? std::string("'") : std::string{c, text[i]};
      } else if (c == quote) {
        out += '"';
        quote = '\0';
      } else {
        out += c == '"' ? std::string("\\\"") : std::string{c};
      }
    } else if (c == '{' || c == '}' || depth == 0) {
      out += c;
      depth = c == '{' ? depth + 1 : std::max<std::size_t>(depth, 1) - 1;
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

// The character that begins the first name of the map at `at`: a quote, or the colon of EDN.
char name_start(std::string_view text, std::size_t at) {
  const std::size_t name = text.find_first_not_of(" \t\r\n", at + 1);
  return name == text.npos ? '\0' : text[name];
}

// Reads every map of a text, whatever stands between the maps.
class MapReader {
 public:
  // `quote` is the name_start() of the maps.
  MapReader(const NamedText& file, char quote, ReadMemory memory, Records& out)
      : file_(file), quote_(quote), cursor_(file.text, file.name, 0, memory), out_(out) {
    cursor_.expect_document();
  }

  void read_until(std::size_t end) {
    while (cursor_.at() < end) {
      const std::size_t begin = cursor_.at();
      const std::string_view prefix = cursor_.take_while([&](char c) {
        const bool opens = c == '{' && name_start(file_.text, cursor_.at()) == quote_;
        const bool is_comment = c == ';' && quote_ == ':';
        return !opens && !is_comment && c != '\n' && cursor_.at() < end;
      });
      // Interleaved writes leave the end of a record outside of any map.
      if (prefix.find('}') != prefix.npos && prefix.find(std::string{quote_, ':'}) != prefix.npos) ++out_.damaged;
      if (cursor_.peek() == '{') {
        read_map(prefix);
        continue;
      }
      const bool is_whole_line = begin == 0 || file_.text[begin - 1] == '\n';
      if (is_whole_line && prefix.find_first_not_of(" \t\r,[]()") != prefix.npos) ++out_.ignored;
      if (cursor_.peek() == ';') cursor_.take_while([](char c) { return c != '\n' && c != '\r'; });
      cursor_.take_if('\n');
    }
  }

 private:
  struct Span {
    std::size_t begin, end;
  };

  void read_map(std::string_view prefix) {
    const std::size_t begin = cursor_.at();
    const std::string_view passed = file_.text.substr(counted_, begin - counted_);
    line_ += static_cast<std::size_t>(std::ranges::count(passed, '\n'));
    counted_ = begin;
    Record record{.line = line_};
    std::vector<Span> lists;
    try {
      record.fields = parse_map("", record, lists);
    } catch (const FormatError&) {
      const std::string_view rest = file_.text.substr(begin);
      const bool is_last = rest.find_first_not_of("\r\n", rest.find('\n')) == rest.npos || cursor_.at_end();
      if (!is_last || out_.all.empty() || !(quote_ == ':' ? is_cut_edn(rest) : is_cut_json(rest))) throw;
      ++out_.ignored;  // its writer was killed
      return cursor_.jump(file_.text.size());
    }
    if (!lists.empty() && !is_operation(&record.fields)) return read_list(lists);
    prefix.remove_prefix(prefix.starts_with('[') ? 1 : 0);
    prefix = prefix.substr(0, prefix.find_first_not_of("0123456789-/:.,+TZ "));
    const Value date(std::string(prefix.substr(0, prefix.find_last_of("0123456789Z") + 1)));
    if (prefix.find(':') != prefix.npos && moment_in(date)) record.fields.emplace_back(logger_time, date);
    out_.all.push_back(std::move(record));
  }

  // A second list may hold other operations, the same ones in another order, or those of another key.
  void read_list(const std::vector<Span>& lists) {
    if (std::exchange(has_list_, true) || lists.size() > 1)
      cursor_.fail_at(lists.back().begin, "a second list of operations", "all operations of a file in one list");
    const std::size_t end = cursor_.at();
    cursor_.jump(lists.front().begin);
    read_until(lists.front().end);
    cursor_.jump(end);
  }

  // Adds the places of the fields that hold lists of operations to `lists`.
  Map parse_map(const std::string& parent, Record& record, std::vector<Span>& lists) {
    const bool is_edn = quote_ == ':';
    Map fields;
    if (parent.empty() && !out_.all.empty()) fields.reserve(out_.all.back().fields.size());
    (is_edn ? parse_edn_fields : parse_json_fields)(cursor_, [&](const std::string& name, std::size_t) {
      if (is_edn) skip_edn(cursor_);
      const std::size_t begin = cursor_.at();
      Value value = cursor_.peek() == '{' && parent.empty() ? Value(parse_map(name + '.', record, lists))
                                                            : (is_edn ? parse_edn : parse_json)(cursor_);
      const std::string_view text = cursor_.text().substr(begin, cursor_.at() - begin);
      if (is_long_fraction(text)) record.fractions.emplace_back(parent + name, std::string(text));
      const List* list = value.get_if<List>();
      if (list != nullptr && std::ranges::any_of(*list, is_operation, &Value::get_if<Map>))
        lists.push_back({begin, cursor_.at()});
      fields.emplace_back(name, std::move(value));
    });
    return fields;
  }

  const NamedText& file_;
  const char quote_;
  Cursor cursor_;
  Records& out_;
  std::size_t line_ = 1, counted_ = 0;  // the line at the offset `counted_`
  bool has_list_ = false;
};

// Removes the next row from `text`, and returns its cells without the empty ones at the end, which spreadsheets add.
std::vector<std::string> take_row(std::string_view& text, char separator, std::size_t columns) {
  namespace x3 = boost::spirit::x3;
  const auto padding = *(x3::lit(' ') | byte_order_mark.data());
  const auto end = x3::lit(separator) | x3::eol | x3::eoi;
  const auto quoted = x3::rule<struct Quoted, std::string>() =
      '"' >> *(~x3::char_('"') | ('"' >> x3::char_('"'))) >> '"' >> padding >> &end;
  const auto plain = x3::rule<struct Plain, std::string>() = *(x3::char_ - end);
  std::vector<std::string> cells;
  const char* at = text.data();
  do {
    x3::parse(at, text.end(), padding);
    std::string cell;
    if (!x3::parse(at, text.end(), quoted, cell)) x3::parse(at, text.end(), plain, cell.erase());
    cells.push_back(std::move(cell.erase(cell.find_last_not_of(' ') + 1)));
  } while (x3::parse(at, text.end(), x3::lit(separator)));
  x3::parse(at, text.end(), x3::eol);
  text = {at, text.end()};
  while (cells.size() > columns && cells.back().empty()) cells.pop_back();
  return cells;
}

// 3, [1, 2] and true are what they are in JSON, an empty cell is nil, and anything else is a string.
Value cell_value(const std::string& cell, Cursor cursor) {
  if (cell.empty() || is_among(cell, " null nil None NULL NaN \\N ")) return Nil();
  if (cell.front() == '[' || cell.front() == '{' || cell == "true" || cell == "false" ||
      cell.find_first_not_of("0123456789+-.eE") == cell.npos) {
    try {
      if (Value value = parse_json(cursor); cursor.at_end()) return value;
    } catch (const FormatError&) {  // NOLINT(bugprone-empty-catch): the cell is a string, such as 007
    }
  }
  return cell;
}

void read_rows(const NamedText& file, std::string_view text, char separator, const std::vector<std::string>& names,
               ReadMemory memory, Records& out) {
  out.format = "a table";
  const char newline = file.text.find('\n') == file.text.npos ? '\r' : '\n';
  const char* counted = file.text.data();
  for (std::size_t line = 1; !text.empty();) {
    line += static_cast<std::size_t>(std::count(std::exchange(counted, text.data()), text.data(), newline));
    const std::vector<std::string> cells = take_row(text, separator, names.size());
    if (std::ranges::all_of(cells, &std::string::empty) || cells == names) continue;  // joined files repeat the header
    if (cells.size() < names.size() && text.empty() && !is_space(file.text.back())) {
      ++out.ignored;  // its writer was killed
      return;
    }
    if (cells.size() != names.size()) {
      throw FormatError(fmt::format(
          "{}:{}:1: found {} cells; expected {}, one for each column; quote any cell that contains the separator",
          file.name, line, cells.size(), names.size()));
    }
    Record& record = out.all.emplace_back(Record{.line = line});
    record.fields.reserve(names.size());
    for (std::size_t i = 0; i < cells.size(); ++i) {
      Value value = cell_value(cells[i], Cursor(cells[i], file.name, line - 1, memory));
      if (is_long_fraction(cells[i])) record.fractions.emplace_back(names[i], cells[i]);
      record.fields.emplace_back(names[i].empty() ? fmt::format("column{}", i + 1) : names[i], std::move(value));
    }
  }
}

// The header is the first line with three or more names, of which one has a role. A title may stand above it.
bool read_table(const NamedText& file, const std::vector<FieldMapping>& mappings, ReadMemory memory, Records& out) {
  const auto has_role = [&](const std::string& cell) {
    return meaning_of_name(cell).role || std::ranges::count(mappings, cell, &FieldMapping::path) > 0;
  };
  const auto is_data = [](const std::string& cell) { return !cell.empty() && (is_digit(cell[0]) || cell[0] == ':'); };
  const std::string_view head = file.text.substr(0, judged_bytes);
  for (std::string_view above = head.substr(0, head.find('{')); !above.empty(); take_row(above, '\0', 0)) {
    for (const char separator : {',', ';', '\t'}) {
      std::string_view rows(above.data(), file.text.end());
      const std::vector<std::string> names = take_row(rows, separator, 0);
      if (rows.data() > above.end() || names.size() < 3) continue;
      if (std::ranges::none_of(names, has_role) || std::ranges::any_of(names, is_data)) continue;
      read_rows(file, rows, separator, names, memory, out);
      return true;
    }
  }
  return false;
}

}  // namespace

bool add_records(NamedText file, const std::vector<FieldMapping>& mappings, ReadMemory memory, Records& records) {
  if (file.text.starts_with(byte_order_mark)) file.text.remove_prefix(byte_order_mark.size());
  if (read_table(file, mappings, memory, records)) return true;
  for (std::size_t at = 0; (at = file.text.find('{', at)) != std::string_view::npos; ++at) {
    const char quote = name_start(file.text, at);
    if (quote != '"' && quote != '\'' && quote != ':') continue;
    records.format = quote == '"' ? "JSON" : quote == ':' ? "EDN" : "Python";
    const std::string json = quote == '\'' ? json_of_python(file.text) : "";
    if (!json.empty()) file.text = json;
    MapReader(file, quote == ':' ? ':' : '"', memory, records).read_until(file.text.size());
    return true;
  }
  return false;
}

}  // namespace ordeal::checker
