#include "checker/formats/json/foreign_time.h"

#include <algorithm>
#include <charconv>
#include <cmath>
#include <cstdint>
#include <set>

#include "checker/formats/foreign/record_words.h"
#include "checker/formats/json/json_value.h"
#include "checker/formats/text/word_scan.h"

namespace ordeal::checker {
namespace {

constexpr long double latest_time = 9.2e18L;

// moment_in() accepts these too, but would take most of the time of a check.
std::optional<long double> plain_decimal(std::string_view text) {
  const char* const end = text.data() + text.size();
  std::uint64_t whole = 0, fraction = 0;
  const auto [point, error] = std::from_chars(text.data(), end, whole);
  if (error != std::errc()) return std::nullopt;
  if (point == end) return whole;
  const std::ptrdiff_t digits = end - point - 1;
  if (*point != '.' || digits < 1 || digits > 9 || std::from_chars(point + 1, end, fraction).ptr != end)
    return std::nullopt;
  return whole + static_cast<long double>(fraction) / (10 * powers_of_ten[digits - 1]);
}

}  // namespace

std::optional<std::chrono::nanoseconds> ForeignTime::read(std::string_view text) const {
  std::optional<long double> time = plain_decimal(text);
  if (!time) time = moment_in(std::string(text));
  if (!time || *time < 0 || *time * unit > latest_time) return std::nullopt;
  const std::int64_t rounded = std::llrint(*time * unit);
  if (unit == 1 && rounded != *time) return std::nullopt;
  return std::chrono::nanoseconds(rounded);
}

ForeignTime foreign_time_in(std::string_view lines, const std::string& file_name) {
  std::set<std::string> names;
  long double largest = 0;
  bool has_fraction = false;
  Cursor cursor(lines, file_name);
  const auto is_before_event = [](char c) { return c != '{'; };
  for (cursor.take_while(is_before_event); !cursor.at_end(); cursor.take_while(is_before_event)) {
    parse_json_fields(cursor, [&](const std::string& name, std::size_t) {
      const Value value = parse_json(cursor);
      if (meaning_of_name(name).role != Role::time || value.is_nil()) return;
      names.insert(name);
      largest = std::max(largest, moment_in(value).value_or(0));
      has_fraction |= value.get_if<double>() != nullptr || unquoted(value).find_first_of(".:") != std::string::npos;
    });
  }
  if (names.size() != 1 || (*names.begin() == "time" && !has_fraction)) return {};
  // As in a log of another program, fractions count seconds, or else the largest unit that does not overflow.
  ForeignTime time{*names.begin(), has_fraction ? 1e9L : 1};
  while (largest * time.unit > latest_time) time.unit /= 1000;
  return time;
}

}  // namespace ordeal::checker
