#include "checker/alike_values.h"

#include <fmt/format.h>

#include <algorithm>
#include <string_view>

namespace ordeal::checker {
namespace {

constexpr std::size_t most_parts = 16;  // larger lists and maps are not compared part by part

struct KindName {
  std::string_view operator()(Nil) const { return "nothing"; }
  std::string_view operator()(bool) const { return "a boolean"; }
  std::string_view operator()(const std::string&) const { return "a string"; }
  std::string_view operator()(const List&) const { return "a list"; }
  std::string_view operator()(const Map&) const { return "a map"; }
  template <typename Number>
  std::string_view operator()(const Number&) const {
    return "a number";
  }
};

std::string_view kind(const Value& value) {
  return std::visit(KindName{}, value.variant());
}

std::string_view trimmed(std::string_view text) {
  constexpr std::string_view blanks = " \t\r\n";
  const std::size_t begin = std::min(text.find_first_not_of(blanks), text.size());
  return text.substr(begin, text.find_last_not_of(blanks) + 1 - begin);
}

bool holds(const Value& outer, const Value& inner) {
  if (const List* list = outer.get_if<List>()) {
    return list->size() <= most_parts && std::find(list->begin(), list->end(), inner) != list->end();
  }
  const Map* map = outer.get_if<Map>();
  return map != nullptr && map->size() <= most_parts &&
         std::any_of(map->begin(), map->end(), [&](const Field& field) { return field.second == inner; });
}

// The fields in which two maps with the same fields differ, if they agree in others. Empty: the maps are not alike.
std::string differing_fields(const Value& one, const Value& other) {
  const Map* a = one.get_if<Map>();
  const Map* b = other.get_if<Map>();
  if (a == nullptr || b == nullptr || a->size() != b->size() || a->size() > most_parts) return "";
  std::string names;
  std::size_t different = 0;
  for (const Field& field : *a) {
    const Value* there = other.find(field.first);
    if (there == nullptr) return "";
    if (*there == field.second) continue;
    names += (different++ == 0 ? "" : " and ") + field.first;
  }
  return different < a->size() ? names : "";
}

}  // namespace

std::string why_not_equal(const Value& one, const Value& other) {
  if (one == other || one.is_nil() || other.is_nil()) return "";
  const std::string a = to_string(one), b = to_string(other);
  if (holds(one, other)) return fmt::format("{} is {} that contains {}", a, kind(one), b);
  if (holds(other, one)) return fmt::format("{} is {} that contains {}", b, kind(other), a);
  if (const std::string fields = differing_fields(one, other); !fields.empty()) {
    return fmt::format("the two values differ in {}", fields);
  }
  if (kind(one) != kind(other)) {
    return unquoted(one) == unquoted(other) ? fmt::format("{} is {} and {} is {}", a, kind(one), b, kind(other)) : "";
  }
  const std::string *text = one.get_if<std::string>(), *other_text = other.get_if<std::string>();
  if (text == nullptr || trimmed(*text) != trimmed(*other_text)) return "";
  return fmt::format("{} and {} differ in whitespace", a, b);
}

}  // namespace ordeal::checker
