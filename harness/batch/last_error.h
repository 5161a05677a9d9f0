// Chooses the line of a build's or a shard's log that a message quotes. Pure; any thread.
#pragma once

#include <sstream>
#include <string>
#include <string_view>

namespace ordeal::harness {

// The last error of ordeal, or else the last line.
inline std::string last_error(const std::string& log) {
  constexpr std::string_view prefix = "ordeal: error: ";
  std::string error, last;
  std::istringstream lines(log);
  for (std::string line; std::getline(lines, line);) {
    if (line.starts_with(prefix)) error = line.substr(prefix.size());
    if (!line.empty()) last = line;
  }
  return error.empty() ? last : error;
}

}  // namespace ordeal::harness
