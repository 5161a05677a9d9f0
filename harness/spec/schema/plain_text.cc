#include "harness/spec/schema/plain_text.h"

#include <fmt/format.h>

#include "checker/formats/text/utf8.h"
#include "harness/spec/schema/document.h"

namespace ordeal::harness {
namespace {

bool is_control(char c) {
  const auto byte = static_cast<unsigned char>(c);
  return (byte < 0x20 && c != '\n' && c != '\r' && c != '\t') || byte == 0x7F;
}

std::string quotable_up_to(std::size_t most, std::string_view text) {
  std::string result;
  for (std::size_t i = 0; i < text.size();) {
    const std::size_t length = checker::utf8_length(text.substr(i));
    if (result.size() + length > most) return result + "...";
    const bool plain = length > 0 && !is_control(text[i]) && text[i] != '\n' && text[i] != '\r' && text[i] != '\t';
    result +=
        plain ? std::string(text.substr(i, length)) : fmt::format("\\x{:02x}", static_cast<unsigned char>(text[i]));
    i += length == 0 ? 1 : length;
  }
  return result;
}

}  // namespace

bool is_override(std::string_view origin) {
  return origin.starts_with("--set ");
}

void refuse_binary(std::string_view text, const std::string& origin) {
  Place place = is_override(origin) ? Place{origin, 0, 0} : Place{origin, 1, 1};
  if (text.starts_with("\xff\xfe") || text.starts_with("\xfe\xff")) {
    refuse(place, "", "the file is encoded as UTF-16; save it as UTF-8");
  }
  for (std::size_t i = 0; i < text.size();) {
    const std::size_t length = checker::utf8_length(text.substr(i));
    const auto byte = static_cast<unsigned char>(text[i]);
    if (length == 0) refuse(place, "", fmt::format("byte 0x{:02x} is not UTF-8; save the file as UTF-8 text", byte));
    if (is_control(text[i])) {
      refuse(place, "", fmt::format("unexpected control character 0x{:02x}; expected a YAML text file", byte));
    }
    i += length;
    if (place.line == 0) continue;
    place.column = text[i - 1] == '\n' ? 1 : place.column + 1;
    place.line += text[i - 1] == '\n' ? 1 : 0;
  }
}

std::string quotable(std::string_view text) {
  return quotable_up_to(60, text);
}

std::string quotable_path(const std::filesystem::path& path) {
  return quotable_up_to(std::string::npos, path.native());
}

std::string yaml_scalar(const std::string& text) {
  constexpr std::string_view harmless = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789/_.-+<=>! ";
  const bool letter_first = !text.empty() && harmless.find(text.front()) < 52;
  const bool null = text == "null" || text == "Null" || text == "NULL";
  if (letter_first && !null && text.back() != ' ' && text.find_first_not_of(harmless) == std::string::npos) return text;
  std::string quoted;
  for (const char c : text) {
    const auto byte = static_cast<unsigned char>(c);
    if (byte < 0x20 || byte == 0x7F) {
      quoted += fmt::format("\\x{:02x}", byte);
    } else {
      if (c == '"' || c == '\\') quoted += '\\';
      quoted += c;
    }
  }
  return '"' + quoted + '"';
}

std::string yaml_list(const std::vector<std::string>& texts) {
  std::string list;
  for (const std::string& text : texts) list += (list.empty() ? "" : ", ") + yaml_scalar(text);
  return fmt::format("[{}]", list);
}

}  // namespace ordeal::harness
