#include "harness/report/text/escape.h"

#include <fmt/format.h>

#include <cstddef>
#include <functional>

#include "checker/formats/text/utf8.h"

namespace ordeal::harness {
namespace {

constexpr std::string_view replacement = "\xEF\xBF\xBD";  // U+FFFD

// Whether XML 1.0 forbids this well-formed character altogether.
bool forbidden_in_xml(std::string_view character) {
  if (character.size() == 1) {
    const auto byte = static_cast<unsigned char>(character[0]);
    return (byte < 0x20 && byte != '\t' && byte != '\n') || byte == 0x7F;
  }
  return character == "\xEF\xBF\xBE" || character == "\xEF\xBF\xBF";
}

std::string_view escaped(std::string_view character) {
  if (forbidden_in_xml(character)) return replacement;
  switch (character[0]) {
    case '&':
      return "&amp;";
    case '<':
      return "&lt;";
    case '>':
      return "&gt;";
    case '"':
      return "&quot;";
    case '\'':
      return "&#39;";
    default:
      return character;
  }
}

// Each character as `rewrite` returns it, and U+FFFD for each byte that is no part of one.
std::string rewritten(std::string_view text, auto rewrite) {
  std::string result;
  result.reserve(text.size());
  while (!text.empty()) {
    const std::size_t length = checker::utf8_length(text);
    result += length == 0 ? replacement : rewrite(text.substr(0, length));
    text.remove_prefix(length == 0 ? 1 : length);
  }
  return result;
}

}  // namespace

std::string valid_utf8(std::string_view text) {
  return rewritten(text, std::identity());
}

std::string escape_markup(std::string_view text) {
  return rewritten(text, escaped);
}

std::string escape_path_segment(std::string_view segment) {
  const bool only_dots = segment.find_first_not_of('.') == std::string_view::npos;
  std::string path;
  for (const char c : segment) {
    const bool plain = (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '-' ||
                       c == '_' || (c == '.' && !only_dots);
    path += plain ? std::string(1, c) : fmt::format("%{:02X}", static_cast<unsigned char>(c));
  }
  return path;
}

}  // namespace ordeal::harness
