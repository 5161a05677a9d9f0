// The codec of all JSON files that ordeal stores and reads again. It handles any struct that Boost.Describe lists, with
// its fields in that order. Pure; any thread.
//
// Files of other versions must open, so the reader ignores an unknown field, and a missing one keeps its default. Only
// a missing enumerator, such as a verdict, is an error: there a default would be a false statement.
// If a struct has a function complete_stored(T&), the reader calls it last, for migrations and derived members.
//
// A field has the name of its member, plus "_ns" for a duration. Released names must not change, so a renamed member
// needs an entry in stored_name(). An enumerator is stored as its name, with hyphens unless it `keeps_underscores`.

#pragma once

#include <boost/algorithm/string/replace.hpp>
#include <boost/describe.hpp>
#include <boost/json/value.hpp>
#include <boost/mp11/algorithm.hpp>
#include <chrono>
#include <concepts>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "checker/verdict.h"
#include "harness/spec/schema/config_error.h"
#include "os/exit_status.h"

namespace ordeal::harness {

std::string stored_name(const std::string& member, bool is_duration);
template <typename Enum>
inline constexpr bool keeps_underscores = false;

// Calls field("name", &T::member) for each field.
template <typename T>
void for_each_field(auto&& field) {
  boost::mp11::mp_for_each<boost::describe::describe_members<T, boost::describe::mod_public>>([&](auto member) {
    constexpr bool is_duration = std::is_same_v<decltype(member.pointer), std::chrono::nanoseconds T::* const>;
    field(stored_name(member.name, is_duration).c_str(), member.pointer);
  });
}

// What an error message says besides the place within the text.
struct JsonSource {
  std::string file{}, hint{};
};

// A value and the path that leads to it, so that every error can name the place.
class JsonReader {
 public:
  JsonReader(const boost::json::value& value, std::string path, const JsonSource& source)
      : value_(value), path_(std::move(path)), source_(source) {}
  static boost::json::value parse(std::string_view text, const JsonSource& source);

  void read(bool& into) const;
  void read(int& into) const;
  void read(std::int64_t& into) const;
  void read(std::uint64_t& into) const;
  void read(std::chrono::nanoseconds& into) const;
  void read(std::string& into) const { into = text(); }
  void read(os::ExitStatus& into) const { into = text(); }
  void read(checker::Verdict& into) const;
  void read(checker::EventType& into) const;
  void read(checker::Value& into) const;
  void read(checker::Event& into) const;

  template <typename T>
  void read(std::optional<T>& into) const {
    if (value_.is_null()) return into.reset();
    read(into.emplace(T{}));
  }
  template <typename T>
  void read(std::vector<T>& into) const {
    for (const JsonReader& element : elements()) element.read(into.emplace_back());
  }
  template <typename T>
  void read(std::map<std::string, T>& into) const {
    for (const auto& member : object()) field(member.key(), true)->read(into[member.key()]);
  }
  template <typename T>
  void read(T& into) const {
    if constexpr (std::is_enum_v<T>) {
      const std::string name = boost::replace_all_copy(text(), "-", "_");
      if (!boost::describe::enum_from_string(name.c_str(), into)) reject("unknown value `" + text() + "`");
    } else {
      for_each_field<T>([&](const char* name, auto member) { read_field(name, into.*member); });
      if constexpr (requires { complete_stored(into); }) complete_stored(into);
    }
  }

 private:
  [[noreturn]] void reject(const std::string& problem) const;
  std::string text() const;
  const boost::json::object& object() const;
  std::vector<JsonReader> elements() const;
  std::optional<JsonReader> field(std::string_view name, bool is_required) const;

  template <typename T>
  void read_field(std::string_view name, T& into) const {
    if (const std::optional<JsonReader> member = field(name, std::is_enum_v<T>)) member->read(into);
  }

  const boost::json::value& value_;
  std::string path_;
  const JsonSource& source_;
};

struct JsonWriter {
  bool keeps_bytes = false;  // as paths need; otherwise, bytes that are not UTF-8 become U+FFFD

  boost::json::value operator()(std::integral auto number) const { return boost::json::value(number); }
  boost::json::value operator()(double number) const { return boost::json::value(number); }
  boost::json::value operator()(std::chrono::nanoseconds time) const { return (*this)(std::int64_t{time.count()}); }
  boost::json::value operator()(const std::string& bytes) const;
  boost::json::value operator()(const os::ExitStatus& status) const { return (*this)(status.text()); }
  boost::json::value operator()(checker::Verdict verdict) const;
  boost::json::value operator()(const checker::Event& event) const;
  boost::json::value operator()(const checker::Value& value) const;
  boost::json::value operator()(checker::Nil) const { return nullptr; }
  // As a string, since most readers of JSON would round the number.
  boost::json::value operator()(const checker::LargeInteger& number) const { return (*this)(number.digits); }
  boost::json::value operator()(const checker::Map& members) const { return object_of(members); }

  template <typename T>
  boost::json::value operator()(const std::optional<T>& value) const {
    return value.has_value() ? (*this)(*value) : boost::json::value(nullptr);
  }
  template <typename T>
  boost::json::value operator()(const std::vector<T>& elements) const {
    boost::json::array array;
    for (const T& element : elements) array.push_back((*this)(element));
    return array;
  }
  template <typename T>
  boost::json::value operator()(const std::map<std::string, T>& members) const {
    return object_of(members);
  }
  template <typename T>
    requires boost::describe::has_describe_enumerators<T>::value
  boost::json::value operator()(T enumerator) const {
    const std::string name = boost::describe::enum_to_string(enumerator, "");
    return (*this)(keeps_underscores<T> ? name : boost::replace_all_copy(name, "_", "-"));
  }
  template <typename T>
    requires boost::describe::has_describe_members<T>::value
  boost::json::value operator()(const T& fields) const {
    boost::json::object object;
    for_each_field<T>([&](const char* name, auto member) { object[name] = (*this)(fields.*member); });
    return object;
  }

  boost::json::value object_of(const auto& members) const {
    boost::json::object object;
    for (const auto& [name, member] : members) object[(*this)(name).get_string()] = (*this)(member);
    return object;
  }
  static std::string line_of(const boost::json::value& value);
};

// With the line break.
template <typename T>
std::string to_json_line(const T& value, JsonWriter writer = {}) {
  return JsonWriter::line_of(writer(value));
}

// Throws ConfigError reading `FILE: PLACE: what is wrong; hint`. PLACE is a path such as findings[0].verdict, or
// line:column if the text is not JSON.
template <typename T>
T from_json(std::string_view text, const JsonSource& source) {
  T value{};
  JsonReader(JsonReader::parse(text, source), "", source).read(value);
  return value;
}

// nullopt: the text is damaged.
template <typename T>
std::optional<T> try_from_json(std::string_view text) try {
  return from_json<T>(text, {});
} catch (const ConfigError&) {
  return std::nullopt;
}

}  // namespace ordeal::harness
