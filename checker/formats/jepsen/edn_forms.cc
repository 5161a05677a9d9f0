#include "checker/formats/jepsen/edn_forms.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>

#include "checker/formats/text/characters.h"
#include "checker/formats/text/field_names.h"

namespace ordeal::checker {
namespace {

bool is_separator(char c) {
  return is_space(c) || c == ',' || c == '\f';
}
bool is_symbol(char c) {
  return is_digit(c) || is_letter(c) ||
         (c != '\0' && std::string_view("-_.*+!?$%&=<>/:#'|").find(c) != std::string_view::npos) ||
         static_cast<unsigned char>(c) >= 0x80;
}

Value parse(Cursor& cursor, int depth);

void skip(Cursor& cursor, int depth) {
  while (true) {
    cursor.take_while(is_separator);
    if (cursor.peek() == ';') {
      cursor.take_while([](char c) { return c != '\n' && c != '\r'; });
    } else if ((cursor.peek() == '#' && (cursor.peek(1) == '_' || cursor.peek(1) == '^')) || cursor.peek() == '^') {
      if (cursor.take() == '#') cursor.take();
      parse(cursor, depth + 1);
    } else {
      return;
    }
  }
}

List parse_items(Cursor& cursor, char close, int depth) {
  const std::size_t begin = cursor.at() - 1;
  List list;
  while (true) {
    skip(cursor, depth);
    if (cursor.take_if(close)) return list;
    if (cursor.at_end()) {
      cursor.fail_at(begin, fmt::format("'{}' that is never closed", cursor.text()[begin]), fmt::format("'{}'", close));
    }
    list.push_back(parse(cursor, depth + 1));
  }
}

// Sorted, because Clojure prints equal sets in different orders.
List parse_set(Cursor& cursor, int depth) {
  List items = parse_items(cursor, '}', depth);
  const auto is_integer = [](const Value& value) { return value.get_if<std::int64_t>() != nullptr; };
  if (std::all_of(items.begin(), items.end(), is_integer)) {
    std::sort(items.begin(), items.end(),
              [](const Value& a, const Value& b) { return *a.get_if<std::int64_t>() < *b.get_if<std::int64_t>(); });
    return items;
  }
  std::vector<std::pair<std::string, Value>> by_text;
  for (Value& item : items) by_text.emplace_back(to_string(item), std::move(item));
  std::sort(by_text.begin(), by_text.end(), [](const auto& a, const auto& b) { return a.first < b.first; });
  for (std::size_t i = 0; i < items.size(); ++i) items[i] = std::move(by_text[i].second);
  return items;
}

// The name of a map's field. If the name is itself a map, it must be quoted, and each map around it again, so the
// quotes would double with every level. Hence the limit.
std::string as_field_name(const Value& value, const Cursor& cursor, std::size_t at) {
  constexpr std::size_t longest = 1024;
  std::string name = name_of(value);
  if (value.get_if<std::string>() == nullptr && name.size() > longest) {
    cursor.fail_at(at, "a list or map as the name of a field",
                   fmt::format("a name of at most {} characters when written out", longest));
  }
  return name;
}

// Calls `field(name, name_at, is_text)` for each field; it must read the value.
template <typename OnField>
void parse_fields(Cursor& cursor, int depth, const OnField& field) {
  const std::size_t begin = cursor.at();
  cursor.take();
  while (true) {
    skip(cursor, depth);
    if (cursor.take_if('}')) return;
    if (cursor.at_end()) cursor.fail_at(begin, "'{' that is never closed", "'}'");
    if (cursor.peek() == ']' || cursor.peek() == ')') cursor.fail("'}' to close the map first");
    const std::size_t at = cursor.at();
    const Value key = parse(cursor, depth + 1);
    const std::string name = as_field_name(key, cursor, at);
    skip(cursor, depth);
    if (cursor.peek() == '}' || cursor.at_end()) cursor.fail(fmt::format("the value of {}", name));
    field(name, at, key.get_if<std::string>() != nullptr);
  }
}

Value parse_map(Cursor& cursor, int depth, std::string_view space = "") {
  Map map;
  FieldNames names;
  std::set<std::string> numbers;  // names that are not texts
  parse_fields(cursor, depth, [&](std::string name, std::size_t at, bool is_text) {
    if (!space.empty() && name.find('/') == name.npos) name = fmt::format("{}/{}", space, name);
    if (!names.add(name)) {
      // 1 and "1" are different names, though both are stored as "1".
      const bool differs = is_text == numbers.contains(name);
      if (!differs || !names.add(fmt::format("{} as {}", name, is_text ? "text" : "it is"))) {
        cursor.fail_at(at, fmt::format("{} a second time", name), "unique field names");
      }
      name = fmt::format("{} as {}", name, is_text ? "text" : "it is");
    } else if (!is_text) {
      numbers.insert(name);
    }
    map.emplace_back(std::move(name), parse(cursor, depth + 1));
  });
  return map;
}

// #<java.util.Foo <1>>, up to the matching '>'.
std::string parse_java_object(Cursor& cursor) {
  const std::size_t begin = cursor.at();
  int open = 0;
  do {
    if (cursor.at_end()) cursor.fail_at(begin, "'#<' that is never closed", "'>'");
    const char c = cursor.take();
    open += c == '<' ? 1 : c == '>' ? -1 : 0;
  } while (open > 0);
  return std::string(cursor.text().substr(begin + 1, cursor.at() - begin - 2));
}

Value parse_hashed(Cursor& cursor, int depth) {
  cursor.take();
  const char c = cursor.peek();
  if (cursor.take_if('{')) return parse_set(cursor, depth);
  if (c == '<') return parse_java_object(cursor);
  if (c == '"') return parse_string(cursor, true);  // a regular expression
  if (c == '#') {                                   // ##Inf
    cursor.take();
    return "##" + std::string(cursor.take_while(is_symbol));
  }
  const std::string_view tag = cursor.take_while(is_symbol);
  if (tag.empty()) cursor.fail("a set, or a tag's name, after '#'");
  if (tag[0] == ':' && cursor.peek() == '{') return parse_map(cursor, depth, tag.substr(tag.find_last_of(':') + 1));
  return parse(cursor, depth + 1);
}

// \a \newline é \(
Value parse_character(Cursor& cursor) {
  cursor.take();
  if (cursor.at_end()) cursor.fail("a character after '\\'");
  const std::size_t begin = cursor.at();
  cursor.take();
  if (is_symbol(cursor.text()[begin])) cursor.take_while(is_symbol);
  const std::string_view name = cursor.text().substr(begin, cursor.at() - begin);
  constexpr std::pair<std::string_view, std::string_view> named[] = {
      {"newline", "\n"}, {"space", " "}, {"tab", "\t"}, {"return", "\r"}, {"formfeed", "\f"}, {"backspace", "\b"}};
  for (const auto& [word, meaning] : named) {
    if (name == word) return std::string(meaning);
  }
  const auto is_hex = [](char c) { return is_digit(c) || (c >= 'a' && c <= 'f') || (c >= 'A' && c <= 'F'); };
  const bool is_code = name.size() == 5 && name[0] == 'u' && std::all_of(name.begin() + 1, name.end(), is_hex);
  if (is_code && ((name[1] | 0x20) != 'd' || name[2] < '8')) {  // a half of a surrogate pair is no character
    const std::string quoted = fmt::format("\"\\{}\"", name);
    Cursor escaped(quoted, "character");
    return parse_string(escaped, true);
  }
  return std::string(name);
}

Value parse_symbol(Cursor& cursor) {
  const bool keyword = cursor.take_if(':');
  const std::string_view name = cursor.take_while(is_symbol);
  if (name.empty()) cursor.fail(keyword ? "a name after ':'" : "a value");
  if (!keyword && (name == "nil" || name == "null")) return Nil();
  if (!keyword && name == "true") return true;
  if (!keyword && name == "false") return false;
  return std::string(name);
}

Value parse_form(Cursor& cursor, int depth) {
  if (depth > deepest_nesting) cursor.fail(fmt::format("at most {} levels of nesting", deepest_nesting));
  skip(cursor, depth);
  const char c = cursor.peek();
  if (cursor.at_end()) cursor.fail("a value");
  if (c == '"') return parse_string(cursor, true);
  if (c == '{') return parse_map(cursor, depth);
  if (c == '#') return parse_hashed(cursor, depth);
  if (c == '\\') return parse_character(cursor);
  if (is_digit(c) || ((c == '-' || c == '+') && is_digit(cursor.peek(1)))) return parse_edn_number(cursor);
  if (cursor.take_if('[')) return parse_items(cursor, ']', depth);
  if (cursor.take_if('(')) return parse_items(cursor, ')', depth);
  return parse_symbol(cursor);
}

Value parse(Cursor& cursor, int depth) {
  Value value = parse_form(cursor, depth);
  cursor.count_element();
  return value;
}

}  // namespace

std::string name_of(const Value& value) {
  const std::string* text = value.get_if<std::string>();
  return text == nullptr ? to_string(value) : *text;
}

Value parse_edn(Cursor& cursor) {
  cursor.begin_value();
  return parse(cursor, 0);
}

void parse_edn_fields(Cursor& cursor, const std::function<void(const std::string&, std::size_t)>& field) {
  cursor.begin_value();
  parse_fields(cursor, 0, [&](const std::string& name, std::size_t at, bool) { field(name, at); });
}

void skip_edn(Cursor& cursor) {
  cursor.begin_value();
  skip(cursor, 0);
}

void skip_edn_tags(Cursor& cursor) {
  skip_edn(cursor);
  while (cursor.peek() == '#' && is_symbol(cursor.peek(1)) && cursor.peek(1) != '#') {
    cursor.take();
    cursor.take_while(is_symbol);
    skip_edn(cursor);
  }
}

}  // namespace ordeal::checker
