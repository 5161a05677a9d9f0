// Prepares requests, command lines and configuration files for reports that are sent to other people. Any thread.

#pragma once

#include <cstddef>
#include <string>
#include <string_view>

namespace ordeal::harness {

// Redacts the known secrets (secrets.h), and also what looks like one: PEM private keys, passwords in URLs, and the
// value after a name such as `password` or `token`. A target file may contain those without declaring them.
// In prose, such as "token expired", only a value after `=` or `:` counts.
std::string without_credentials(std::string_view text, bool is_prose = false);
bool names_credential(const std::string& name);  // "DB_PASSWORD"

// Replaces the middle of a text of more than `limit` bytes with a note. The end is kept, because a padded value has its
// digits there. No part of a known secret survives the cut.
std::string without_middle(std::string text, std::size_t limit);

// Like printable(), but keeps line breaks and does not cut.
std::string printable_lines(std::string_view text);

}  // namespace ordeal::harness
