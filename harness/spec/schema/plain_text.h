// Checks texts that people wrote, and prepares them for messages. Pure; any thread.

#pragma once

#include <filesystem>
#include <string>
#include <string_view>
#include <vector>

namespace ordeal::harness {

// Whether `origin` is a `--set path=value` of the command line and not a file.
bool is_override(std::string_view origin);

// Throws ConfigError, naming the place, for bytes that no editor would show: NUL and other control characters, and
// invalid UTF-8.
void refuse_binary(std::string_view text, const std::string& origin);

// For messages: writes control characters as \xNN, and shortens the text to one line.
std::string quotable(std::string_view text);

// For messages: writes control characters as \xNN, but never shortens, since a shortened path would be useless.
std::string quotable_path(const std::filesystem::path& path);

// YAML that is read back as the same text. Quotes everything that is not obviously safe.
std::string yaml_scalar(const std::string& text);
std::string yaml_list(const std::vector<std::string>& texts);

}  // namespace ordeal::harness
