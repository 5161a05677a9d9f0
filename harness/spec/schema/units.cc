#include "harness/spec/schema/units.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <limits>
#include <span>
#include "checker/formats/text/characters.h"

namespace ordeal::harness {
namespace {

__extension__ using Wide = unsigned __int128;

struct Unit {
  std::string_view name;  // as we write it
  std::uint64_t factor;
  std::string_view others;  // other ways to write it, separated by blanks
};

constexpr std::array<Unit, 6> duration_units{{{"h", 3'600'000'000'000, "hr hour hours"},
                                              {"m", 60'000'000'000, "min mins minute minutes"},
                                              {"s", 1'000'000'000, "sec secs second seconds"},
                                              {"ms", 1'000'000, "msec millisecond milliseconds"},
                                              {"us", 1'000, "\u00b5s \u03bcs usec microsecond microseconds"},
                                              {"ns", 1, "nsec nanosecond nanoseconds"}}};
constexpr std::array<Unit, 9> size_units{{{"TiB", std::uint64_t{1} << 40, "T t Ti tib"},
                                          {"GiB", std::uint64_t{1} << 30, "G g Gi gib"},
                                          {"MiB", std::uint64_t{1} << 20, "M m Mi mib"},
                                          {"KiB", std::uint64_t{1} << 10, "K k Ki kib"},
                                          {"B", 1, "byte bytes"},
                                          {"TB", 1'000'000'000'000, "tb"},
                                          {"GB", 1'000'000'000, "gb"},
                                          {"MB", 1'000'000, "mb"},
                                          {"kB", 1'000, "KB kb"}}};
constexpr std::size_t most_digits = 19;  // 10^19 fits into 64 bits
constexpr std::size_t binary_sizes = 5;  // how many of size_units size_text() uses

void skip_blanks(std::string_view& text) {
  text.remove_prefix(std::min(text.find_first_not_of(' '), text.size()));
}

bool is_called(const Unit& unit, std::string_view name) {
  return name == unit.name || fmt::format(" {} ", unit.others).find(fmt::format(" {} ", name)) != std::string::npos;
}

// Takes a number with its unit, and the blanks around, from the start of `text`. nullopt: there is no exact result.
std::optional<std::uint64_t> take_quantity(std::string_view& text, std::span<const Unit> units, const Unit*& unit) {
  std::uint64_t digits = 0;
  std::uint64_t divisor = 1;
  std::size_t length = 0;
  bool point = false;
  skip_blanks(text);
  for (; length < text.size() && (checker::is_digit(text[length]) || (text[length] == '.' && !point)); ++length) {
    if (text[length] == '.') {
      point = true;
      continue;
    }
    if (length >= most_digits + (point ? 1 : 0)) return std::nullopt;
    digits = digits * 10 + static_cast<std::uint64_t>(text[length] - '0');
    if (point) divisor *= 10;
  }
  if (length == 0 || !checker::is_digit(text[0]) || !checker::is_digit(text[length - 1])) return std::nullopt;
  text.remove_prefix(length);
  skip_blanks(text);
  const std::string_view name = text.substr(0, text.find_first_of("0123456789. "));
  text.remove_prefix(name.size());
  skip_blanks(text);
  for (const Unit& candidate : units) {
    if (!is_called(candidate, name)) continue;
    unit = &candidate;
    const Wide product = Wide{digits} * candidate.factor;
    if (product % divisor != 0 || product / divisor > std::numeric_limits<std::int64_t>::max()) return std::nullopt;
    return static_cast<std::uint64_t>(product / divisor);
  }
  return std::nullopt;
}

std::string in_largest_unit(std::uint64_t amount, std::span<const Unit> units, const Unit& of_zero) {
  if (amount == 0) return fmt::format("0{}", of_zero.name);
  for (const Unit& unit : units) {
    if (amount % unit.factor == 0) return fmt::format("{}{}", amount / unit.factor, unit.name);
  }
  return fmt::format("{}{}", amount, units.back().name);
}

std::string quantity_pattern(std::span<const Unit> units) {
  std::string names;
  for (const Unit& unit : units) names += fmt::format(" {} {}", unit.name, unit.others);
  std::ranges::replace(names, ' ', '|');
  return fmt::format(" *([0-9]+([.][0-9]+)? *({}) *)", names.substr(1));
}

}  // namespace

std::string duration_pattern() {
  return quantity_pattern(duration_units) + "+";
}

std::string size_pattern() {
  return quantity_pattern(size_units);
}

std::optional<std::chrono::nanoseconds> parse_duration(std::string_view text) {
  std::uint64_t total = 0;
  const Unit* previous = nullptr;
  do {
    const Unit* unit = nullptr;
    const std::optional<std::uint64_t> part = take_quantity(text, duration_units, unit);
    if (!part || (previous != nullptr && unit <= previous)) return std::nullopt;
    total += *part;  // both are below 2^63, so the sum cannot overflow
    if (total > std::numeric_limits<std::int64_t>::max()) return std::nullopt;
    previous = unit;
  } while (!text.empty());
  return std::chrono::nanoseconds(static_cast<std::int64_t>(total));
}

std::optional<std::uint64_t> parse_size(std::string_view text) {
  const Unit* unit = nullptr;
  const std::optional<std::uint64_t> bytes = take_quantity(text, size_units, unit);
  return text.empty() ? bytes : std::nullopt;
}

std::string plan_duration(std::chrono::nanoseconds duration) {
  return in_largest_unit(static_cast<std::uint64_t>(duration.count()), duration_units, duration_units[2]);
}

std::string size_text(std::uint64_t bytes) {
  return in_largest_unit(bytes, std::span(size_units).first(binary_sizes), size_units[binary_sizes - 1]);
}

}  // namespace ordeal::harness
