#include "os/log.h"

#include <spdlog/sinks/basic_file_sink.h>
#include <spdlog/sinks/stdout_sinks.h>
#include <spdlog/spdlog.h>

#include <algorithm>
#include <memory>

namespace ordeal::os {
namespace {

spdlog::level::level_enum spdlog_level(LogLevel level) {
  constexpr std::array levels{spdlog::level::debug, spdlog::level::info, spdlog::level::warn, spdlog::level::err};
  return levels.at(static_cast<std::size_t>(level));
}

std::shared_ptr<spdlog::logger> make_logger(spdlog::sink_ptr sink, const char* pattern) {
  auto logger = std::make_shared<spdlog::logger>("ordeal", std::move(sink));
  logger->set_pattern(pattern);
  logger->flush_on(spdlog::level::debug);                // the process may be killed at any time
  logger->set_error_handler([](const std::string&) {});  // a full disk must not end the run
  return logger;
}

struct Loggers {
  std::shared_ptr<spdlog::logger> terminal = make_logger(std::make_shared<spdlog::sinks::stderr_sink_mt>(), "%n: %v");
  std::shared_ptr<spdlog::logger> file;
  std::string (*redact)(std::string_view) = nullptr;
};

Loggers& loggers() {
  static auto* const all = new Loggers;  // never destroyed, since the destructors of other static objects log
  return *all;
}

}  // namespace

void configure_log(LogLevel level, std::string (*redact)(std::string_view)) {
  loggers().terminal->set_level(spdlog_level(level));
  loggers().redact = redact;
}

void open_log_file(const std::string& path) {
  Loggers& all = loggers();
  all.file = make_logger(std::make_shared<spdlog::sinks::basic_file_sink_mt>(path), "%Y-%m-%dT%H:%M:%S.%e %L %v");
  all.file->set_level(std::min(all.terminal->level(), spdlog::level::info));
  spdlog::set_default_logger(all.file);  // spdlog's own default would write among the results on standard output
}

bool is_logged(LogLevel level) {
  return loggers().terminal->should_log(spdlog_level(level));
}

void log_message(LogLevel level, std::string_view text) {
  constexpr std::array labels{"debug: ", "", "warning: ", "error: "};
  std::string redacted;
  if (level == LogLevel::debug && is_logged(level)) text = redacted = loggers().redact(text);
  log_to_file(level, text);
  loggers().terminal->log(spdlog_level(level), "{}{}", labels.at(static_cast<std::size_t>(level)), text);
}

void log_to_file(LogLevel level, std::string_view text) {
  if (loggers().file) loggers().file->log(spdlog_level(level), "{}", text);
}

}  // namespace ordeal::os
