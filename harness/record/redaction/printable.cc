#include "harness/record/redaction/printable.h"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>

#include "checker/formats/text/utf8.h"
#include "harness/record/redaction/secrets.h"

namespace ordeal::harness {

namespace {

// The length of the character at the front; 0: it is a control character, or no valid UTF-8.
std::size_t printable_length(std::string_view bytes) {
  const auto first = static_cast<unsigned char>(bytes[0]);
  const bool is_control = (first < 0x20 && first != '\t') || first == 0x7f;
  const std::size_t length = checker::utf8_length(bytes);
  // U+0080 to U+009F affect terminals, too.
  const bool is_c1 = length == 2 && first == 0xc2 && static_cast<unsigned char>(bytes[1]) < 0xa0;
  return is_control || is_c1 ? 0 : length;
}

}  // namespace

std::string printable(std::string_view bytes, std::size_t at_most) {
  std::string text;
  const std::string clean = redacted(bytes);
  std::string_view rest = std::string_view(clean).substr(0, at_most);
  const bool cut = rest.size() < bytes.size();
  while (!rest.empty()) {
    const std::size_t length = printable_length(rest);
    if (length == 0)
      fmt::format_to(std::back_inserter(text), "\\x{:02x}", static_cast<unsigned char>(rest.front()));
    else
      text.append(rest.substr(0, length));
    rest.remove_prefix(length == 0 ? 1 : length);
  }
  return cut ? text + "..." : text;
}

std::string printable_answer(std::string_view answer, std::size_t at_most) {
  return printable(answer.substr(0, answer.find_last_not_of("\r\n") + 1), at_most);
}

std::string without_middle(std::string text, std::size_t limit) {
  if (text.size() <= limit) return text;
  text = redacted(text);
  return fmt::format("{}[... {} bytes omitted ...]{}", text.substr(0, limit / 2), text.size() - limit,
                     text.substr(text.size() - limit / 2));
}

std::string printable_lines(std::string_view text) {
  const std::string clean = redacted(text);  // a secret may span lines
  std::string result;
  for (std::string_view rest = clean; !rest.empty();) {
    const std::string_view line = rest.substr(0, rest.find('\n'));
    rest.remove_prefix(std::min(rest.size(), line.size() + 1));
    result += printable_answer(line, line.size()) + (rest.empty() ? "" : "\n");
  }
  return result;
}

}  // namespace ordeal::harness
