#include "harness/record/logs/log_time.h"

#include <algorithm>
#include <cstddef>
#include <ctime>
#include <string>
#include <utility>

namespace ordeal::harness {
namespace {

using std::chrono::nanoseconds;

constexpr std::size_t searched = 160;  // a time that comes later in a line is part of its message

// Parses the timestamp that begins at `begin` and has exactly `length` characters before its fraction of a second.
std::optional<DatedLine> parse_timestamp(std::string_view line, std::size_t begin, std::size_t length,
                                         const char* format) {
  const std::string stamp(line.substr(begin, length));
  std::tm fields{};
  if (stamp.size() < length || ::strptime(stamp.c_str(), format, &fields) != stamp.c_str() + length)
    return std::nullopt;
  const std::chrono::seconds since_epoch(::timegm(&fields));
  if (std::chrono::abs(since_epoch) > std::chrono::years(290)) return std::nullopt;  // would overflow in nanoseconds
  nanoseconds time = since_epoch;
  std::string_view rest = line.substr(begin + length);
  if (rest.starts_with('.') || rest.starts_with(',')) {
    rest.remove_prefix(1);
    for (nanoseconds unit(100'000'000); !rest.empty() && rest[0] >= '0' && rest[0] <= '9'; unit /= 10) {
      time += unit * (rest[0] - '0');
      rest.remove_prefix(1);
    }
  }
  if (rest.starts_with('Z')) rest.remove_prefix(1);
  rest.remove_prefix(std::min(rest.find_first_not_of(' '), rest.size()));
  return DatedLine{.time = time, .words = begin > 0 ? line : rest};
}

}  // namespace

std::optional<DatedLine> dated_line(std::string_view line) {
  constexpr std::pair<const char*, std::size_t> formats[] = {
      {"%FT%T", 19}, {"%F %T", 19}, {"%Y/%m/%dT%T", 19}, {"%Y/%m/%d %T", 19}, {"%d %b %Y %T", 20}};
  const std::string_view begin = line.substr(0, searched);
  for (std::size_t colon = begin.find(':'); colon != std::string_view::npos; colon = begin.find(':', colon + 1)) {
    const std::size_t end = colon + std::string_view(":MM:SS").size();
    for (const auto& [format, length] : formats) {
      if (end < length) continue;
      if (const auto found = parse_timestamp(line, end - length, length, format)) return found;
    }
  }
  return std::nullopt;
}

}  // namespace ordeal::harness
