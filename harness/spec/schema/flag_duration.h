// Reads a duration from the command line. Pure; any thread.
#pragma once

#include <fmt/format.h>

#include "harness/spec/schema/config_error.h"
#include "harness/spec/schema/units.h"

namespace ordeal::harness {

// The value of a flag that takes a duration. Throws ConfigError, which names `flag` and shows `example`.
inline std::chrono::nanoseconds duration_of_flag(const char* flag, const std::string& text, const char* example) {
  const auto duration = parse_duration(text);
  if (!duration)
    throw ConfigError(fmt::format("{} {}: invalid duration; expected a value such as {}", flag, text, example));
  return *duration;
}

}  // namespace ordeal::harness
