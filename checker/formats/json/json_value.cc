#include "checker/formats/json/json_value.h"

#include <fmt/format.h>

#include <boost/container/small_vector.hpp>
#include <cmath>
#include <iterator>

#include "checker/formats/text/characters.h"
#include "checker/formats/text/field_names.h"
#include "checker/formats/text/utf8.h"

namespace ordeal::checker {
namespace {

// The elements of all lists that are still being read, the innermost list's last. So each list is allocated only once.
using Elements = boost::container::small_vector<Value, 16>;

Value parse_nested(Cursor& cursor, int depth, Elements& elements);

Value parse_word(Cursor& cursor) {
  const std::size_t begin = cursor.at();
  const bool is_negative = cursor.take_if('-');
  const std::string_view word = cursor.take_while([](char c) { return (c | 0x20) >= 'a' && (c | 0x20) <= 'z'; });
  if (word == "Infinity") return is_negative ? -HUGE_VAL : HUGE_VAL;
  if (word == "NaN") return std::nan("");
  if (word == "null") return Nil();
  if (word == "true") return true;
  if (word == "false") return false;
  cursor.jump(begin);
  cursor.fail("a JSON value");
}

Value parse_array(Cursor& cursor, int depth, Elements& elements) {
  const std::size_t begin = elements.size();
  cursor.take();
  skip_json_blanks(cursor);
  if (cursor.take_if(']')) return List();
  while (true) {
    elements.push_back(parse_nested(cursor, depth + 1, elements));
    skip_json_blanks(cursor);
    if (cursor.take_if(']')) break;
    if (!cursor.take_if(',')) cursor.fail("',' or ']' in the array");
  }
  const auto first = elements.begin() + static_cast<std::ptrdiff_t>(begin);
  List list(std::make_move_iterator(first), std::make_move_iterator(elements.end()));
  elements.erase(first, elements.end());
  return list;
}

// Calls `field(name, name_at)` for each field; it must read the value.
template <typename Field>
void parse_object(Cursor& cursor, const Field& field) {
  if (!cursor.take_if('{')) cursor.fail("'{' to start an object");
  skip_json_blanks(cursor);
  if (cursor.take_if('}')) return;
  while (true) {
    skip_json_blanks(cursor);
    const std::size_t at = cursor.at();
    const std::string name = parse_string(cursor);
    skip_json_blanks(cursor);
    if (!cursor.take_if(':')) cursor.fail("':' after the name of a field");
    skip_json_blanks(cursor);
    field(name, at);
    skip_json_blanks(cursor);
    if (cursor.take_if('}')) return;
    if (!cursor.take_if(',')) cursor.fail("',' or '}' in the object");
  }
}

Value parse_any(Cursor& cursor, int depth, Elements& elements) {
  if (depth > deepest_nesting) cursor.fail(fmt::format("at most {} levels of nesting", deepest_nesting));
  skip_json_blanks(cursor);
  switch (cursor.peek()) {
    case '"':
      return parse_string(cursor);
    case '[':
      return parse_array(cursor, depth, elements);
    case '{': {
      Map map;
      FieldNames names;
      parse_object(cursor, [&](const std::string& name, std::size_t at) {
        if (!names.add(name)) cursor.fail_at(at, fmt::format("\"{}\" a second time", name), "unique field names");
        map.emplace_back(name, parse_nested(cursor, depth + 1, elements));
      });
      return map;
    }
    default:
      if (is_digit(cursor.peek()) || (cursor.peek() == '-' && cursor.peek(1) != 'I')) return parse_number(cursor);
      return parse_word(cursor);
  }
}

Value parse_nested(Cursor& cursor, int depth, Elements& elements) {
  Value value = parse_any(cursor, depth, elements);
  cursor.count_element();
  return value;
}

struct JsonWriter {
  std::string& out;

  void operator()(Nil) const { out += "null"; }
  void operator()(bool value) const { out += value ? "true" : "false"; }
  void operator()(std::int64_t value) const { fmt::format_to(std::back_inserter(out), "{}", value); }
  void operator()(double value) const { fmt::format_to(std::back_inserter(out), "{}", value); }
  void operator()(const LargeInteger& value) const { out += value.digits; }
  void operator()(const std::string& value) const { write_json_string(out, value); }
  void operator()(const List& list) const {
    out += '[';
    for (std::size_t i = 0; i < list.size(); ++i) {
      if (i > 0) out += ',';
      std::visit(*this, list[i].variant());
    }
    out += ']';
  }
  void operator()(const Map& map) const {
    out += '{';
    for (std::size_t i = 0; i < map.size(); ++i) {
      if (i > 0) out += ',';
      write_json_string(out, map[i].first);
      out += ':';
      std::visit(*this, map[i].second.variant());
    }
    out += '}';
  }
};

}  // namespace

void skip_json_blanks(Cursor& cursor) {
  if (static_cast<unsigned char>(cursor.peek()) > ' ') return;
  cursor.take_while(is_space);
}

Value parse_json(Cursor& cursor) {
  Elements elements;
  cursor.begin_value();
  return parse_nested(cursor, 0, elements);
}

void parse_json_fields(Cursor& cursor, const std::function<void(const std::string&, std::size_t)>& field) {
  parse_object(cursor, field);
}

void write_json_string(std::string& out, std::string_view text) {
  out += '"';
  while (!text.empty()) {
    const auto byte = static_cast<unsigned char>(text[0]);
    const std::size_t length = utf8_length(text);
    if (byte == '"' || byte == '\\') {
      out += '\\';
      out += text[0];
    } else if (byte == '\n') {
      out += "\\n";
    } else if (byte < 0x20) {
      fmt::format_to(std::back_inserter(out), "\\u{:04x}", static_cast<unsigned>(byte));
    } else if (length == 0) {
      out += "\\ufffd";
    } else {
      out += text.substr(0, length);
    }
    text.remove_prefix(length == 0 ? 1 : length);
  }
  out += '"';
}

void write_json_value(std::string& out, const Value& value) {
  std::visit(JsonWriter{out}, value.variant());
}

}  // namespace ordeal::checker
