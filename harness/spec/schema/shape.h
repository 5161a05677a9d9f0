// What a YAML value may look like, as a tree. The descriptions of keys (keys.h) yield one shape per kind of file, from
// which the JSON Schema and the reference tables follow. Plain values; any thread.

#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

namespace ordeal::harness {

class Keys;
struct KeyInfo;
using Describe = std::function<void(Keys&)>;

// One of the words that a key accepts, and the integer, boolean or enumerator that it stands for.
struct Keyword {
  Keyword(std::string_view word, auto meaning) : name(word), value(static_cast<std::int64_t>(meaning)) {}
  std::string_view name, help{};
  std::int64_t value;
};

struct Shape {
  enum class Kind : std::uint8_t {
    scalar,   // of the type `name`
    keyword,  // one of `keywords`
    list,     // of parts[0]
    map,      // from names that the user chooses to parts[0]
    section,  // a map with `keys`
    any_of,   // one of `parts`
    root_key  // like the value of the top-level key `name`, for recursion
  };
  Kind kind = Kind::scalar;
  std::string_view name{};
  std::string_view constraints{};    // members of a JSON Schema, such as "minItems":1
  std::int64_t least = 0, most = 0;  // the range of an integer; most is 0 if there is none
  std::vector<Keyword> keywords{};
  std::vector<Shape> parts{};
  Describe describe{};  // for a section, until Keys::expand() replaces it with `keys`
  std::vector<KeyInfo> keys;

  // These are not inline, because hundreds of descriptions would expand them.
  explicit Shape(Kind of_kind, std::string_view type_name = {}, std::string_view json = {});
  Shape(const Shape&);
  Shape& operator=(const Shape&);
  ~Shape();

  const KeyInfo& key(std::string_view key_name) const;  // the key must exist
};

// In alphabetical order, which designated initializers must follow.
struct KeyOptions {
  bool always = false;            // printed even if defaults are omitted
  bool applies = true;            // false: accepted, but neither read into the member nor printed
  bool block = false;             // a section that is printed with one key per line
  std::string_view by_default{};  // for the manual, if the member's initial value does not show the default
  bool hidden = false;            // not printed
  std::string_view hint{};        // if the key is missing; by default "specify the " and the help up to a semicolon
  bool needed = false;            // required because of other keys, which only the reader checks
  bool nullable = false;          // null counts as a missing key
  bool required = false;
  bool shorthand = false;   // its value alone may replace the map: `kill: L` for `kill: {nodes: L}`
  std::string_view word{};  // also accepted, and leaves the member unchanged; printed for nullopt
};

struct KeyInfo {
  std::string_view name;
  Shape shape;
  std::string_view help;  // in Markdown
  KeyOptions options;
  std::string initial{};  // the member's initial value as YAML

  std::string description() const;  // the help, followed by "(required)" or "(default: `5s`)"
};

Shape operator|(const Shape& one, const Shape& other);
Shape list_shape(const Shape& item, bool may_be_empty = false);
Shape map_shape(const Shape& value);
Shape section_shape(Describe describe);
Shape with_one_entry(Shape map);

std::string without_links(std::string_view markdown);

// A JSON Schema (draft 7) for an expanded shape. It checks keys, types and ranges, but not the rules that involve
// several keys. With `extends`, a file may omit required keys and set any key to null.
std::string json_schema(const Shape& file, std::string_view title);

}  // namespace ordeal::harness
