#include "harness/serve/web_address.h"

#include <algorithm>
#include <charconv>

#include "harness/report/text/escape.h"

namespace ordeal::harness {
namespace {

std::optional<std::string> decoded(std::string_view text, bool plus_is_blank) {
  std::string plain;
  for (std::size_t at = 0; at < text.size(); ++at) {
    char c = text[at];
    if (c == '%') {
      const std::string_view digits = text.substr(at + 1, 2);
      unsigned char byte = 0;
      const auto [end, error] = std::from_chars(digits.data(), digits.data() + digits.size(), byte, 16);
      if (digits.size() != 2 || error != std::errc() || end != digits.data() + 2) return std::nullopt;
      c = static_cast<char>(byte);
      at += 2;
    } else if (c == '+' && plus_is_blank) {
      c = ' ';
    }
    plain += c;
  }
  return plain;
}

bool can_be_a_name(const std::string& part) {
  return !part.empty() && part != "." && part != ".." && part.find_first_of(std::string_view("/\0", 2)) == part.npos;
}

// Returns the text before the next `end`, and removes both from `text`.
std::string_view take_until(char end, std::string_view& text) {
  const std::string_view taken = text.substr(0, text.find(end));
  text.remove_prefix(std::min(text.size(), taken.size() + 1));
  return taken;
}

}  // namespace

const std::string& WebAddress::asked(const std::string& name) const {
  static const std::string nothing;
  const auto found = query.find(name);
  return found == query.end() ? nothing : found->second;
}

std::optional<WebAddress> parse_address(std::string_view target) {
  if (!target.starts_with('/')) return std::nullopt;
  target.remove_prefix(1);
  WebAddress address;
  std::string_view path = take_until('?', target);
  address.is_folder = path.empty() || path.ends_with('/');
  while (!path.empty()) {
    const std::optional<std::string> part = decoded(take_until('/', path), /*plus_is_blank=*/false);
    if (!part || !can_be_a_name(*part)) return std::nullopt;
    address.path.push_back(*part);
  }
  while (!target.empty()) {
    std::string_view value = take_until('&', target);
    const std::string_view name = take_until('=', value);
    const auto name_text = decoded(name, /*plus_is_blank=*/true), value_text = decoded(value, /*plus_is_blank=*/true);
    if (!name_text || !value_text) return std::nullopt;
    address.query[*name_text] = *value_text;
  }
  return address;
}

std::string to_string(const WebAddress& address) {
  std::string text;
  for (const std::string& part : address.path) text += "/" + escape_path_segment(part);
  if (address.is_folder || text.empty()) text += '/';
  char mark = '?';
  for (const auto& [name, value] : address.query) {
    if (value.empty()) continue;
    text += mark + escape_path_segment(name) + "=" + escape_path_segment(value);
    mark = '&';
  }
  return text;
}

}  // namespace ordeal::harness
