#include "checker/value.h"

#include <fmt/format.h>

#include <algorithm>
#include <boost/container_hash/hash.hpp>
#include <charconv>
#include <cmath>
#include <functional>
#include <string_view>

namespace ordeal::checker {
namespace {

std::string in_quotes(std::string_view text) {
  std::string out = "\"";
  for (const char c : text) {
    if (c == '"' || c == '\\') {
      out += '\\';
      out += c;
    } else if (c == '\n') {
      out += "\\n";
    } else if (static_cast<unsigned char>(c) < 0x20) {
      out += fmt::format("\\u{:04x}", static_cast<unsigned>(static_cast<unsigned char>(c)));
    } else {
      out += c;
    }
  }
  return out + '"';
}

struct Printer {
  std::string operator()(Nil) const { return "nil"; }
  std::string operator()(bool value) const { return value ? "true" : "false"; }
  std::string operator()(std::int64_t value) const { return fmt::format("{}", value); }
  std::string operator()(double value) const { return fmt::format("{}", value); }
  std::string operator()(const LargeInteger& value) const { return value.digits; }
  std::string operator()(const std::string& value) const { return in_quotes(value); }
  std::string operator()(const List& list) const {
    std::string out = "[";
    for (const Value& item : list) out += (out.size() > 1 ? ", " : "") + to_string(item);
    return out + "]";
  }
  std::string operator()(const Map& map) const {
    std::string out = "{";
    for (const Field& field : map) {
      out += (out.size() > 1 ? ", " : "") + in_quotes(field.first) + ": " + to_string(field.second);
    }
    return out + "}";
  }
};

struct Hasher {
  std::size_t operator()(Nil) const { return 0x9e3779b9; }
  std::size_t operator()(bool value) const { return value ? 3 : 5; }
  std::size_t operator()(std::int64_t value) const { return boost::hash_value(value); }
  std::size_t operator()(double value) const { return std::hash<double>()(value); }
  std::size_t operator()(const LargeInteger& value) const { return ~std::hash<std::string>()(value.digits); }
  std::size_t operator()(const std::string& value) const { return std::hash<std::string>()(value); }
  std::size_t operator()(const List& list) const {
    std::size_t seed = list.size();
    for (const Value& item : list) boost::hash_combine(seed, ValueHash()(item));
    return seed;
  }
  std::size_t operator()(const Map& map) const {
    std::size_t sum = ~map.size();  // so that the order of the fields does not matter
    for (const Field& field : map) {
      std::size_t seed = std::hash<std::string>()(field.first);
      boost::hash_combine(seed, ValueHash()(field.second));
      sum += seed;
    }
    return sum;
  }
};

bool have_same_fields(const Map& one, const Map& other) {
  if (one.size() != other.size()) return false;
  if (one == other) return true;
  const auto by_name = [](const Map& map) {
    std::vector<const Field*> fields;
    for (const Field& field : map) fields.push_back(&field);
    std::stable_sort(fields.begin(), fields.end(), [](auto* a, auto* b) { return a->first < b->first; });
    return fields;
  };
  const auto ones = by_name(one), others = by_name(other);
  return std::equal(ones.begin(), ones.end(), others.begin(), [](auto* a, auto* b) { return *a == *b; });
}

constexpr std::size_t most_digits_of_a_double = 309;
constexpr std::int64_t most_exponent = 1'000'000'000;

// `digits` must have no leading zeros.
Value number_of_digits(bool is_negative, std::string digits) {
  if (digits.empty()) return 0;
  if (is_negative) digits.insert(digits.begin(), '-');
  std::int64_t small = 0;
  const auto [end, error] = std::from_chars(digits.data(), digits.data() + digits.size(), small);
  if (error == std::errc()) return small;
  return LargeInteger{std::move(digits)};
}

}  // namespace

// NaN and infinities become texts, as EDN writes them. So they are equal to themselves, and every format can hold them.
Value::Value(double value) {
  if (std::isnan(value)) {
    variant_ = "##NaN";
  } else if (std::isinf(value)) {
    variant_ = value > 0 ? "##Inf" : "##-Inf";
  } else if (value != std::trunc(value)) {
    variant_ = value;
  } else if (std::abs(value) < 0x1p63) {
    variant_ = static_cast<std::int64_t>(value);
  } else {
    *this = *decimal_value(fmt::format("{}", value));
  }
}

std::string Value::text_at(const std::string& field) const {
  return field_or<std::string>(field);
}

std::optional<std::int64_t> Value::integer_at(const std::string& field) const {
  const std::int64_t* integer = find_as<std::int64_t>(field);
  return integer == nullptr ? std::nullopt : std::optional(*integer);
}

bool Value::operator==(const Value& other) const {
  const Map *map = get_if<Map>(), *other_map = other.get_if<Map>();
  if (map != nullptr && other_map != nullptr) return have_same_fields(*map, *other_map);
  return variant_ == other.variant_;
}

std::optional<Value> decimal_value(std::string_view text) {
  const bool is_negative = text.starts_with('-');
  const std::string_view unsigned_text = text.substr(is_negative ? 1 : 0);
  const std::size_t exponent_at = std::min(unsigned_text.find_first_of("eE"), unsigned_text.size());
  const std::string_view mantissa = unsigned_text.substr(0, exponent_at);
  const std::size_t point = std::min(mantissa.find('.'), mantissa.size());
  std::string digits(mantissa.substr(0, point));
  if (point < mantissa.size()) digits += mantissa.substr(point + 1);
  digits.erase(0, std::min(digits.find_first_not_of('0'), digits.size()));
  if (digits.empty()) return 0;

  // The value is digits * 10^scale.
  std::string_view exponent_text = unsigned_text.substr(std::min(exponent_at + 1, unsigned_text.size()));
  if (exponent_text.starts_with('+')) exponent_text.remove_prefix(1);
  std::int64_t exponent = 0;
  const auto read = std::from_chars(exponent_text.data(), exponent_text.data() + exponent_text.size(), exponent);
  const bool is_huge =
      read.ec == std::errc::result_out_of_range || exponent > most_exponent || exponent < -most_exponent;
  std::int64_t scale = exponent - static_cast<std::int64_t>(mantissa.size() - std::min(point + 1, mantissa.size()));
  for (; !is_huge && scale < 0 && digits.back() == '0'; ++scale) digits.pop_back();
  const std::size_t zeros = is_huge || scale < 0 ? 0 : static_cast<std::size_t>(scale);
  if (!is_huge && scale >= 0 && (zeros == 0 || digits.size() + zeros <= most_digits_of_a_double)) {
    return number_of_digits(is_negative, digits + std::string(zeros, '0'));
  }
  double value = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), value);
  if (error != std::errc()) return std::nullopt;
  return Value(value);
}

std::string to_string(const Value& value) {
  return std::visit(Printer{}, value.variant());
}

std::string unquoted(const Value& value) {
  const std::string* text = value.get_if<std::string>();
  return text != nullptr ? *text : to_string(value);
}

std::string in_words(const Value& value) {
  constexpr std::size_t longest = 160, first = 60, last = 80;
  const std::string text = to_string(value);
  if (text.size() <= longest) return text;
  const auto is_inside = [&](std::size_t at) { return (static_cast<unsigned char>(text[at]) & 0xc0) == 0x80; };
  std::size_t end = first, begin = text.size() - last;
  while (is_inside(end)) --end;  // never cuts a character of several bytes
  while (is_inside(begin)) ++begin;
  return text.substr(0, end) + " ... " + text.substr(begin);
}

std::size_t owned_bytes(const Value& value) {
  std::size_t bytes = 0;
  if (const std::string* text = value.get_if<std::string>()) bytes += text->capacity();
  if (const LargeInteger* large = value.get_if<LargeInteger>()) bytes += large->digits.capacity();
  if (const List* list = value.get_if<List>()) {
    bytes += list->capacity() * sizeof(Value);
    for (const Value& item : *list) bytes += owned_bytes(item);
  }
  if (const Map* map = value.get_if<Map>()) {
    bytes += map->capacity() * sizeof(Field);
    for (const Field& field : *map) bytes += field.first.capacity() + owned_bytes(field.second);
  }
  return bytes;
}

std::size_t ValueHash::operator()(const Value& value) const {
  return std::visit(Hasher{}, value.variant());
}

}  // namespace ordeal::checker
