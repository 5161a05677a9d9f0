// Finds the time in a line of a log. Pure; any thread.

#pragma once

#include <chrono>
#include <optional>
#include <string_view>

namespace ordeal::harness {

struct DatedLine {
  std::chrono::nanoseconds time{0};  // since 1970, in the unknown time zone of the log
  std::string_view words;            // the line; without the time if it begins with it
};

// Looks near the beginning of the line for the forms that servers use: "2026-12-24T09:05:18.079", also with a space,
// slashes or a comma, and "24 Dec 2026 09:05:18.079". nullopt: there is none.
std::optional<DatedLine> dated_line(std::string_view line);

}  // namespace ordeal::harness
