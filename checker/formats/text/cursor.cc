#include "checker/formats/text/cursor.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <optional>

#include "checker/formats/text/characters.h"

namespace ordeal::checker {
namespace {

void append_utf8(std::string& out, std::uint32_t code) {
  const auto put = [&](std::uint32_t byte) { out += static_cast<char>(static_cast<unsigned char>(byte)); };
  if (code < 0x80) {
    put(code);
  } else if (code < 0x800) {
    put(0xc0 | code >> 6);
    put(0x80 | (code & 0x3f));
  } else if (code < 0x10000) {
    put(0xe0 | code >> 12);
    put(0x80 | (code >> 6 & 0x3f));
    put(0x80 | (code & 0x3f));
  } else {
    put(0xf0 | code >> 18);
    put(0x80 | (code >> 12 & 0x3f));
    put(0x80 | (code >> 6 & 0x3f));
    put(0x80 | (code & 0x3f));
  }
}

std::uint32_t parse_four_hex_digits(Cursor& cursor) {
  std::uint32_t code = 0;
  for (int i = 0; i < 4; ++i) {
    const char c = cursor.peek();
    const char lower = static_cast<char>(c | 0x20);
    if (is_digit(c)) {
      code = code * 16 + static_cast<std::uint32_t>(c - '0');
    } else if (lower >= 'a' && lower <= 'f') {
      code = code * 16 + static_cast<std::uint32_t>(lower - 'a' + 10);
    } else {
      cursor.fail("four hexadecimal digits after \\u");
    }
    cursor.take();
  }
  return code;
}

void parse_unicode_escape(Cursor& cursor, std::string& out) {
  std::uint32_t code = parse_four_hex_digits(cursor);
  if (code >= 0xd800 && code < 0xdc00) {
    if (cursor.peek() != '\\' || cursor.peek(1) != 'u') cursor.fail("the second half of a surrogate pair");
    cursor.take();
    cursor.take();
    const std::uint32_t low = parse_four_hex_digits(cursor);
    if (low < 0xdc00 || low > 0xdfff) cursor.fail("the second half of a surrogate pair before this");
    code = 0x10000 + ((code - 0xd800) << 10) + (low - 0xdc00);
  } else if (code >= 0xdc00 && code < 0xe000) {
    cursor.fail("the first half of a surrogate pair before this second half");
  }
  append_utf8(out, code);
}

void parse_escape(Cursor& cursor, std::string& out) {
  constexpr std::string_view letters = "\"\\/bfnrt", meanings = "\"\\/\b\f\n\r\t";
  const std::size_t which = cursor.at_end() ? letters.npos : letters.find(cursor.peek());
  if (which != letters.npos) {
    out += meanings[which];
    cursor.take();
  } else if (cursor.take_if('u')) {
    parse_unicode_escape(cursor, out);
  } else {
    cursor.fail("one of \" \\ / b f n r t u after a backslash");
  }
}

}  // namespace

std::string printable(std::string_view text) {
  std::string out;
  for (const char c : text) {
    const auto byte = static_cast<unsigned char>(c);
    if (byte < 0x20 || byte == 0x7f) {
      out += fmt::format("\\x{:02x}", static_cast<unsigned>(byte));
    } else {
      out += c;
    }
  }
  return out;
}

void Cursor::reject_value() const {
  const std::string place = fmt::format("{}:{}", file_name_, line_of(value_at_));
  if (elements_ > most_elements_) reject_for_memory(place, holds_document_ ? "file" : "value", memory_);
  reject_large_item(place, "value");
}

std::size_t Cursor::line_of(std::size_t where) const {
  return lines_before_ + 1 +
         static_cast<std::size_t>(std::count(text_.begin(), text_.begin() + static_cast<std::ptrdiff_t>(where), '\n'));
}

std::string Cursor::found_here() const {
  if (at_end()) return "the end of the input";
  if (peek() == '\n' || peek() == '\r') return "the end of the line";
  const std::string_view rest = text_.substr(at_, 16);
  std::size_t length = std::min(rest.find_first_of(" \t\r\n,", 1), rest.size());
  const auto is_within_character = [&] { return (static_cast<unsigned char>(text_[at_ + length]) & 0xc0) == 0x80; };
  while (length > 1 && at_ + length < text_.size() && is_within_character()) --length;
  return fmt::format("'{}'", printable(rest.substr(0, length)));
}

void Cursor::fail_at(std::size_t where, const std::string& found, std::string_view expected) const {
  throw FormatError(message_at(where, found, expected));
}

std::string Cursor::message_at(std::size_t where, const std::string& found, std::string_view expected) const {
  const std::size_t newline = where == 0 ? std::string_view::npos : text_.rfind('\n', where - 1);
  const std::size_t column = newline == std::string_view::npos ? where + 1 : where - newline;
  return fmt::format("{}:{}:{}: found {}; expected {}", file_name_, line_of(where), column, found, expected);
}

// Most numbers are whole and short. This parses them in one pass.
static std::optional<std::int64_t> take_short_number(Cursor& cursor) {
  constexpr std::size_t most_digits = 18;
  const std::string_view text = cursor.text().substr(cursor.at(), most_digits + 2);
  const std::size_t begin = text.starts_with('-') ? 1 : 0;
  std::size_t at = begin;
  std::uint64_t number = 0;  // may overflow; then there are too many digits, and it is not used
  for (; at < text.size() && is_digit(text[at]); ++at)
    number = number * 10 + static_cast<std::uint64_t>(text[at] - '0');
  const bool goes_on = at < text.size() && (text[at] == '.' || (text[at] | 0x20) == 'e');
  if (at == begin || at - begin > most_digits || goes_on || (text[begin] == '0' && at - begin > 1)) return std::nullopt;
  cursor.jump(cursor.at() + at);
  const auto positive = static_cast<std::int64_t>(number);
  return begin == 1 ? -positive : positive;
}

Value parse_number(Cursor& cursor) {
  if (const auto number = take_short_number(cursor)) return *number;
  const std::size_t begin = cursor.at();
  cursor.take_if('-');
  const std::size_t first_digit = cursor.at();
  const std::string_view whole = cursor.take_while(is_digit);
  if (whole.empty()) cursor.fail("a digit");
  if (whole.size() > 1 && whole[0] == '0') {
    cursor.fail_at(first_digit, fmt::format("the number {}", whole.substr(0, 20)), "a number without leading zeros");
  }
  if (cursor.take_if('.') && cursor.take_while(is_digit).empty()) cursor.fail("a digit after the decimal point");
  if (cursor.peek() == 'e' || cursor.peek() == 'E') {
    cursor.take();
    if (!cursor.take_if('-')) cursor.take_if('+');
    if (cursor.take_while(is_digit).empty()) cursor.fail("a digit in the exponent");
  }
  const std::string_view text = cursor.text().substr(begin, cursor.at() - begin);
  std::int64_t small = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), small);
  if (error == std::errc() && end == text.data() + text.size()) return small;
  if (const std::optional<Value> value = decimal_value(text)) return *value;
  cursor.fail_at(begin, fmt::format("the number {}", text.substr(0, 40)), "a number between -1.8e308 and 1.8e308");
}

std::string parse_string(Cursor& cursor, bool over_lines) {
  if (!cursor.take_if('"')) cursor.fail("a string in double quotes");
  const std::size_t begin = cursor.at();
  const auto is_plain = [](char c) { return c != '"' && c != '\\' && c != '\n' && c != '\r'; };
  std::string out(cursor.take_while(is_plain));
  while (true) {
    if (cursor.take_if('"')) return out;
    if (cursor.at_end()) cursor.fail_at(begin - 1, "an unterminated string", "a closing double quote");
    if (cursor.take_if('\\')) {
      parse_escape(cursor, out);
    } else if (over_lines) {
      out += cursor.take();
    } else {
      cursor.fail("a closing double quote (write a line break in a string as \\n or \\r)");
    }
    out += cursor.take_while(is_plain);
  }
}

}  // namespace ordeal::checker
