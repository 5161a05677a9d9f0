// Parses JSON into values, and writes strings as JSON.  Pure; any thread.
//
// Also accepts NaN and Infinity, which Python writes; they become text (value.h).

#pragma once

#include <cstddef>
#include <functional>
#include <string>
#include <string_view>

#include "checker/formats/text/cursor.h"
#include "checker/value.h"

namespace ordeal::checker {

// Parses the value at the cursor.
Value parse_json(Cursor& cursor);

// Parses the object at the cursor. Calls `field(name, name_at)` for each field; it must read the value.
void parse_json_fields(Cursor& cursor, const std::function<void(const std::string& name, std::size_t name_at)>& field);

void skip_json_blanks(Cursor& cursor);  // and line ends

// Appends the string in quotes and escaped, also for EDN, whose escapes are the same. Bytes that are not valid UTF-8
// become U+FFFD.
void write_json_string(std::string& out, std::string_view text);

void write_json_value(std::string& out, const Value& value);

}  // namespace ordeal::checker
