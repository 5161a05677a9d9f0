// The time of an event in JSON Lines that has another name or unit than ours. Pure; any thread.
//
//   {"timestamp":1790000000137000000,...}    {"time":12.25,...}    {"ts":"2026-03-01T10:00:00.123Z",...}

#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <string_view>

namespace ordeal::checker {

struct ForeignTime {
  std::string name{};    // empty: the events have our own field
  long double unit = 1;  // in nanoseconds; with 1, all times are integers

  // `text` is a number, or a string without its quotes. nullopt: it is no time, or does not fit the unit.
  std::optional<std::chrono::nanoseconds> read(std::string_view text) const;
};

// From the complete lines at the start of a file. Throws FormatError.
ForeignTime foreign_time_in(std::string_view lines, const std::string& file_name);

}  // namespace ordeal::checker
