// Diagnostics, through spdlog. A message goes to standard error if its level is enabled, and to the log file of the run
// once there is one. A failed write is ignored. Any thread may log; configure the log before other threads start.
//
// Results, tables and progress displays are not diagnostics, and do not depend on the level.

#pragma once

#include <fmt/format.h>

#include <array>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>

namespace ordeal::os {

enum class LogLevel : std::uint8_t { debug, info, warning, error };
inline constexpr std::array log_level_names{"debug", "info", "warning", "error"};

// `redact` is applied to debug messages, since they quote commands and responses.
void configure_log(LogLevel level, std::string (*redact)(std::string_view));
void open_log_file(const std::string& path);  // gets everything from `info` up at any level; throws std::exception

bool is_logged(LogLevel level);
void log_message(LogLevel level, std::string_view text);
void log_to_file(LogLevel level, std::string_view text);  // for what the terminal shows in another form, or not at all

template <typename... Values>
void log_error(fmt::format_string<Values...> format, Values&&... values) {  // "ordeal: error: ..."
  log_message(LogLevel::error, fmt::format(format, std::forward<Values>(values)...));
}

template <typename... Values>
void log_warning(fmt::format_string<Values...> format, Values&&... values) {  // "ordeal: warning: ..."
  log_message(LogLevel::warning, fmt::format(format, std::forward<Values>(values)...));
}

template <typename... Values>
void log_info(fmt::format_string<Values...> format, Values&&... values) {  // "ordeal: ..."
  log_message(LogLevel::info, fmt::format(format, std::forward<Values>(values)...));
}

template <typename... Values>
void log_debug(fmt::format_string<Values...> format, Values&&... values) {  // "ordeal: debug: ..."
  if (is_logged(LogLevel::debug)) log_message(LogLevel::debug, fmt::format(format, std::forward<Values>(values)...));
}

}  // namespace ordeal::os
