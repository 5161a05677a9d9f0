// Finds a value in a response as a target file describes it: by a JSON field or by a regular expression. Any thread.

#pragma once

#include <boost/json/value.hpp>
#include <optional>
#include <string>
#include <string_view>

namespace re2 {
class RE2;
}

namespace ordeal::harness {

// Null if the text is not JSON.
boost::json::value json_or_null(std::string_view text);

// `name` is a key such as `role`, or a JSON pointer such as `/header/raft_term`. nullptr: there is no such field.
const boost::json::value* field_of(const boost::json::value& answer, std::string_view name);

// The field if it is a string.
std::optional<std::string_view> string_field(const boost::json::value& answer, std::string_view name);

// The value as a person would write it into YAML: 6, "6", true, ["http://10.77.0.6:2380"]. Empty for nullptr.
std::string as_text(const boost::json::value* value);

// Compiles each pattern once and keeps it for ever, so use it only for the patterns of a target file.
const re2::RE2& compiled_pattern(const std::string& pattern);

}  // namespace ordeal::harness
