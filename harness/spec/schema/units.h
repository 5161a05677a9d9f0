// Reads numbers, and reads and writes durations and sizes as people write them. Pure; any thread.
//
//   durations  200ms, 1.5s, 1m30s; units h, m, s, ms, us, ns, each at most once and from large to small
//   sizes      4GiB, 1.5MiB, 800MB, 4096B; units B, KiB, MiB, GiB, TiB (of 1024), kB, MB, GB, TB (of 1000)
//
// Also accepts 60 s, 1min, 90 seconds, and 4G or 4g for 4GiB.

#pragma once

#include <charconv>
#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace ordeal::harness {

// nullopt: the text is not just one number, or the type cannot hold it.
template <typename Number>
std::optional<Number> parse_decimal(std::string_view text) {
  Number number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  if (error != std::errc() || end != text.data() + text.size()) return std::nullopt;
  return number;
}

// nullopt: the text is invalid, has a fraction of a nanosecond or byte, or is too large for the type. Never negative.
std::optional<std::chrono::nanoseconds> parse_duration(std::string_view text);
std::optional<std::uint64_t> parse_size(std::string_view text);

// Uses the largest unit without a fraction: 90s, 1500ms, 2h. Can be read back. `duration` must not be negative.
std::string plan_duration(std::chrono::nanoseconds duration);
std::string size_text(std::uint64_t bytes);

// Regular expressions that match at least what the parsers accept, for JSON Schemas.
std::string duration_pattern();
std::string size_pattern();

}  // namespace ordeal::harness
