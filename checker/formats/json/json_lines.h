// Our own history format: one JSON object a line, with the fields in this order and without empty ones.  Pure; any
// thread.
//
//   {"index":12,"time":1250034100,"process":3,"type":"invoke","f":"write","key":"7","value":41,"node":"n2"}
//
// The reader accepts any order, and numbers the events that lack an index. A further field throws NeedsMapping.

#pragma once

#include <string>
#include <string_view>

#include "checker/event.h"
#include "checker/formats/event_fields.h"
#include "checker/formats/history_reader.h"
#include "checker/formats/json/foreign_time.h"
#include "checker/formats/text/cursor.h"

namespace ordeal::checker {

// Without the newline. Bytes that are not valid UTF-8 become U+FFFD, so that the line is JSON whatever a node answered.
std::string write_json_line(const Event& event);

// Parses the object at the cursor. `next_index` is for an event without an index. Throws FormatError.
Event parse_json_event(Cursor& cursor, std::uint64_t next_index, const IgnoredFields& ignored,
                       const ForeignTime& time = {});

// The same, but nothing may follow the object.
Event parse_json_line(Cursor& cursor, std::uint64_t next_index, const IgnoredFields& ignored,
                      const ForeignTime& time = {});

// The warning for a last line that was cut short and is left out.
std::string cut_line_warning(const FormatError& error, std::size_t line, std::size_t events);

}  // namespace ordeal::checker
