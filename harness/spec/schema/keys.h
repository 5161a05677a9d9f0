// Each key of a YAML file is described once, in a function that binds the keys of one map to the members of a value:
//
//   void describe_bursts(Keys& keys, Bursts& bursts) {
//     keys.add("gap", bursts.apart, a_duration_range(), "How long all clients are idle");
//   }
//
// The same function reads the map, prints it, and yields its shape (shape.h). The members' initial values are the
// defaults. A description must add the same keys on every call, and may change the value only while it reads. Keys are
// read in order, so a key can depend on earlier ones. Reading throws ConfigError. Pure; any thread.

#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "harness/spec/schema/reader.h"
#include "harness/spec/schema/shape.h"

namespace ordeal::harness {

using Given = std::optional<Setting>;          // a key's value, while a map that has the key is read
using YamlEntries = std::vector<std::string>;  // "key: value"

inline constexpr std::string_view bare_value{};  // as the name of a key: a value that stands in place of the map

template <typename T>
struct ValueType : Shape {
  std::function<T(const Setting&)> read;
  std::function<std::string(const T&)> print{};

  ValueType read_by(std::function<T(const Setting&)> reader) const { return {*this, std::move(reader), print}; }
};

class Keys {
 public:
  static void read(const Setting& setting, const Describe& describe);
  // With the expanded shape of the section as `defaults`, omits the keys that have their initial value.
  static YamlEntries print(const Describe& describe, const Shape* defaults = nullptr);
  static std::string print_flow(const Describe& describe, const Shape* defaults = nullptr);  // "{a: 1, b: 2}"
  static Shape expand(Shape shape);

  // A key that is bound to a member, which may be optional. An integer converts to any integer or enumeration.
  template <typename Member, typename T>
  Given add(std::string_view name, Member& member, const ValueType<T>& type, std::string_view help,
            const KeyOptions& options = {}) {
    Given given = add(name, type, help, options);
    if constexpr (requires { member.has_value(); }) {
      if (has_value(given)) member = static_cast<typename Member::value_type>(type.read(*given));
      if (shows() && type.print) show(member ? type.print(static_cast<T>(*member)) : std::string(options.word));
    } else {
      if (has_value(given)) member = static_cast<Member>(type.read(*given));
      if (shows() && type.print) show(type.print(static_cast<T>(member)));
    }
    return given;
  }
  // A key that the caller reads from the result, and prints with show().
  Given add(std::string_view name, const Shape& shape, std::string_view help, const KeyOptions& options = {});
  // A map whose keys `describe` binds in place.
  Given add_section(std::string_view name, const Describe& describe, std::string_view help,
                    const KeyOptions& options = {});
  void show(const std::string& yaml);  // sets the printed value of the last key

  bool is_reading() const { return mode_ == Mode::read; }
  bool is_printing() const { return mode_ == Mode::print; }
  bool is_bare() const { return is_bare_; }     // a shorthand or bare value is being read
  const Setting& map() const { return *map_; }  // only while reading

  // These find and reject nothing unless a map is being read.
  Given find(std::string_view name) const;
  bool has(std::string_view name) const { return find(name).has_value(); }
  bool has_word() const;  // whether the value of the last key is its KeyOptions::word
  void require(std::string_view name, std::string_view hint) const;
  void reject(std::initializer_list<std::string_view> names, std::string_view why) const;
  void reject_key_if(bool is_wrong, std::string_view why) const;  // the last key, if the map has it
  void reject_map_if(bool is_wrong, std::string_view why) const;

 private:
  enum class Mode : std::uint8_t { list_names, read, print, expand };

  explicit Keys(Mode mode) : mode_(mode) {}
  bool has_value(const Given& given) const { return given && options_.applies && !has_word(); }
  bool shows() const { return mode_ == Mode::expand || (is_printing() && options_.applies && !options_.hidden); }
  std::string path_to(std::string_view name) const;

  Mode mode_;
  std::string_view name_;                // of the last key
  KeyOptions options_;                   // of the last key
  std::vector<std::string_view> names_;  // that were listed or printed
  bool has_shorthand_ = false, is_bare_ = false;
  const Setting* map_ = nullptr;
  const Shape* defaults_ = nullptr;
  YamlEntries entries_;
  std::vector<KeyInfo> keys_;
};

std::string yaml_block(const YamlEntries& lines, std::string_view prefix = "");  // indented, each after a newline

ValueType<std::string> a_string();
ValueType<std::string> a_string(std::function<std::string(const Setting&)> read);
ValueType<bool> a_boolean();
ValueType<std::int64_t> an_integer(std::int64_t least, std::int64_t most, std::string_view why_most = {});
ValueType<std::uint64_t> a_seed();
ValueType<double> a_number();
ValueType<std::uint64_t> a_size();
ValueType<std::chrono::nanoseconds> a_duration();
ValueType<nemesis::DurationRange> a_duration_range();
ValueType<std::string> a_word(std::string_view noun, const std::vector<std::string_view>& words);
ValueType<std::int64_t> a_choice(std::string_view noun, const std::vector<Keyword>& keywords);

enum class Items : std::uint8_t { at_least_one, any_number, one_or_list };
std::vector<Setting> items_of(const Setting& setting, std::string_view example, Items items);

template <typename T>
ValueType<std::vector<T>> a_list(const ValueType<T>& item, std::string_view example,
                                 Items items = Items::at_least_one) {
  const auto read = [read_item = item.read, example, items](const Setting& setting) {
    std::vector<T> values;
    for (const Setting& one : items_of(setting, example, items)) values.push_back(read_item(one));
    return values;
  };
  const auto print = [print_item = item.print, items](const std::vector<T>& values) {
    std::string text;
    for (const T& value : values) text.append(text.empty() ? "" : ", ").append(print_item(value));
    return items == Items::one_or_list && values.size() == 1 ? text : "[" + text + "]";
  };
  return {items == Items::one_or_list ? item | list_shape(item) : list_shape(item, items == Items::any_number), read,
          print};
}

template <typename T>
Describe bound_to(void (*describe)(Keys&, T&), T& value) {
  return [describe, &value](Keys& keys) { describe(keys, value); };
}

// A map whose keys describe(Keys&, T&) binds to a new T.
template <typename T>
ValueType<T> a_section(auto describe) {
  struct Bound {
    decltype(describe) function;
    T* value;  // nullptr: a new one
    void operator()(Keys& keys) const {
      std::optional<T> initial;
      function(keys, value != nullptr ? *value : initial.emplace());
    }
  };
  const auto read = [describe](const Setting& setting) {
    T value{};
    Keys::read(setting, Bound{describe, &value});
    return value;
  };
  return {section_shape(Bound{describe, nullptr}), read,
          [describe](T value) { return Keys::print_flow(Bound{describe, &value}); }};
}

}  // namespace ordeal::harness
