// Reads a history in JSON that does not have one object a line: an array of events, or objects that span several lines.
// Pure; any thread.
//
// An array that a killed writer left open is read up to its last complete event, and a warning says so.

#pragma once

#include <string>
#include <string_view>

#include <functional>
#include <optional>
#include "checker/formats/history_reader.h"
#include "checker/formats/text/cursor.h"

namespace ordeal::checker {

// Calls `read()` at each object; it must parse it. Returns where the text was cut short, or nullopt if it is complete.
std::optional<std::string> for_each_json_object(Cursor& cursor, const std::function<void()>& read);

HistoryFile read_json_document(std::string_view text, const std::string& file_name, ReadMemory memory,
                               const IgnoredFields& ignored);

}  // namespace ordeal::checker
