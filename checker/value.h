// A value in a history: whatever JSON and EDN can express. Plain value; any thread.
//
// Numbers are equal if their values are, however they were written: 1, 1.0, 1e0 and 0x1 are all equal. So are maps
// whose fields have another order. But 1 and "1" differ. Whole numbers are exact, whatever their size; fractions are
// rounded to the nearest double.

#pragma once

#include <compare>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

namespace ordeal::checker {

struct Nil {
  auto operator<=>(const Nil&) const = default;
};

// A whole number beyond 64 bits: its digits without leading zeros, after a minus sign if it is negative.
struct LargeInteger {
  std::string digits;
  auto operator<=>(const LargeInteger&) const = default;
};

class Value;
using List = std::vector<Value>;
using Field = std::pair<std::string, Value>;
using Map = std::vector<Field>;  // in the order of the text; names are unique

class Value {
 public:
  using Variant = std::variant<Nil, bool, std::int64_t, double, std::string, List, Map, LargeInteger>;

  Value() = default;
  Value(Nil) {}                                               // NOLINT(google-explicit-constructor): reads as a literal
  Value(bool value) : variant_(value) {}                      // NOLINT
  Value(std::int64_t value) : variant_(value) {}              // NOLINT
  Value(int value) : variant_(std::int64_t{value}) {}         // NOLINT
  Value(double value);                                        // NOLINT: whole ones become whole numbers
  Value(const char* value) : variant_(std::string(value)) {}  // NOLINT
  Value(std::string value) : variant_(std::move(value)) {}    // NOLINT
  Value(List value) : variant_(std::move(value)) {}           // NOLINT
  Value(Map value) : variant_(std::move(value)) {}            // NOLINT
  Value(LargeInteger value) : variant_(std::move(value)) {}   // NOLINT

  const Variant& variant() const { return variant_; }
  bool is_nil() const { return std::holds_alternative<Nil>(variant_); }

  template <typename T>
  const T* get_if() const {
    return std::get_if<T>(&variant_);
  }

  // A field of a map; nullptr if this is no map or has no such field.
  const Value* find(const std::string& field) const {
    const Map* map = get_if<Map>();
    if (map == nullptr) return nullptr;
    for (const Field& entry : *map) {
      if (entry.first == field) return &entry.second;
    }
    return nullptr;
  }

  // The same, but also nullptr if the field holds no T.
  template <typename T>
  const T* find_as(const std::string& field) const {
    const Value* value = find(field);
    return value == nullptr ? nullptr : value->get_if<T>();
  }
  // A copy of it, or `otherwise`.
  template <typename T>
  T field_or(const std::string& field, const T& otherwise = T()) const {
    const T* found = find_as<T>(field);
    return found == nullptr ? otherwise : *found;
  }
  std::string text_at(const std::string& field) const;  // empty: there is no text
  std::optional<std::int64_t> integer_at(const std::string& field) const;

  bool operator==(const Value& other) const;

 private:
  Variant variant_;
};

// Parses a number like -12.50e3: digits, then perhaps a fraction and an exponent. nullopt: a double cannot hold it.
std::optional<Value> decimal_value(std::string_view text);

// As a person writes it: nil, true, 41, 1.5, "text", [1, 2], {"id": 4}. Strings are quoted, with JSON's escapes.
std::string to_string(const Value& value);
// The same, but a string stands for itself: for names of keys and objects.
std::string unquoted(const Value& value);
// For sentences: shortens a long value to its start and its end, since appended elements are at the end.
std::string in_words(const Value& value);

// The approximate memory that the value owns beyond itself.
std::size_t owned_bytes(const Value& value);

struct ValueHash {
  std::size_t operator()(const Value& value) const;
};

}  // namespace ordeal::checker
