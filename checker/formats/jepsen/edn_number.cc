#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <cmath>
#include <optional>

#include "checker/formats/jepsen/edn_forms.h"
#include "checker/formats/text/characters.h"

namespace ordeal::checker {
namespace {

bool is_of_number(char c) {
  return is_digit(c) || is_letter(c) || c == '.' || c == '/' || c == '_';
}
bool are_digits(std::string_view text) {
  return !text.empty() && std::all_of(text.begin(), text.end(), is_digit);
}

// 99: not a digit in any radix.
unsigned digit_of(char c) {
  if (is_digit(c)) return static_cast<unsigned>(c - '0');
  return is_letter(c) ? static_cast<unsigned>((c | 0x20) - 'a') + 10 : 99;
}

// Converts digits of any radix to decimal ones: multiplies the number so far by the radix, and adds the next digit.
std::optional<std::string> in_decimal(std::string_view digits, unsigned radix) {
  constexpr std::size_t longest = 1000;  // longer numbers are refused, as the time grows with the square of the length
  if (digits.empty() || digits.size() > longest || radix < 2 || radix > 36) return std::nullopt;
  std::string decimal = "0";  // the lowest digit first
  for (const char c : digits) {
    unsigned carry = digit_of(c);
    if (carry >= radix) return std::nullopt;
    for (char& place : decimal) {
      carry += static_cast<unsigned>(place - '0') * radix;
      place = static_cast<char>('0' + carry % 10);
      carry /= 10;
    }
    for (; carry > 0; carry /= 10) decimal += static_cast<char>('0' + carry % 10);
  }
  std::reverse(decimal.begin(), decimal.end());
  return decimal;
}

std::optional<Value> ratio_of(std::string_view above, std::string_view below) {
  if (!are_digits(above) || !are_digits(below)) return std::nullopt;
  double numerator = 0, denominator = 0;
  std::from_chars(above.data(), above.data() + above.size(), numerator);
  std::from_chars(below.data(), below.data() + below.size(), denominator);
  if (denominator == 0) return std::nullopt;
  return Value(numerator / denominator);
}

// Parses all of the text as [12][.[34]][e[+-]5][N|M].
std::optional<Value> decimal_of(std::string_view text) {
  if (text.ends_with('N') || text.ends_with('M')) text.remove_suffix(1);
  std::string_view rest = text;
  const auto skip_digits = [&] { rest.remove_prefix(std::min(rest.find_first_not_of("0123456789"), rest.size())); };
  skip_digits();
  if (rest.starts_with('.')) {
    rest.remove_prefix(1);
    skip_digits();
  }
  if (rest.starts_with('e') || rest.starts_with('E')) {
    rest.remove_prefix(1);
    if (rest.starts_with('+') || rest.starts_with('-')) rest.remove_prefix(1);
    if (rest.empty()) return std::nullopt;
    skip_digits();
  }
  return rest.empty() ? decimal_value(text) : std::nullopt;
}

std::optional<Value> unsigned_number(std::string_view text) {
  const std::string_view whole = text.ends_with('N') ? text.substr(0, text.size() - 1) : text;
  std::optional<std::string> decimal;
  if (text.starts_with("0x") || text.starts_with("0X")) {
    decimal = in_decimal(whole.substr(2), 16);
  } else if (const std::size_t r = std::min(text.find('r'), text.find('R')); r != text.npos) {
    if (r > 2 || !are_digits(text.substr(0, r))) return std::nullopt;
    const unsigned tens = r == 2 ? digit_of(text[0]) * 10 : 0;
    // In a radix above 23 a final N is a digit, not a suffix.
    decimal = in_decimal(text.substr(r + 1), tens + digit_of(text[r - 1]));
  } else if (whole.size() > 1 && whole[0] == '0' && are_digits(whole)) {
    decimal = in_decimal(whole.substr(1), 8);
  } else if (const std::size_t slash = text.find('/'); slash != text.npos) {
    return ratio_of(text.substr(0, slash), text.substr(slash + 1));
  } else {
    return decimal_of(text);
  }
  return decimal ? decimal_value(*decimal) : std::nullopt;
}

Value negated(const Value& value) {
  const std::string text = to_string(value);
  return *decimal_value(text.starts_with('-') ? text.substr(1) : "-" + text);
}

}  // namespace

Value parse_edn_number(Cursor& cursor) {
  const std::size_t begin = cursor.at();
  const bool is_negative = cursor.take_if('-');
  if (!is_negative) cursor.take_if('+');
  const std::size_t digits_at = cursor.at();
  cursor.take_while(is_of_number);
  // A sign continues a number only after the e of an exponent.
  const std::string_view so_far = cursor.text().substr(digits_at, cursor.at() - digits_at);
  if ((so_far.ends_with('e') || so_far.ends_with('E')) && !so_far.starts_with("0x") &&
      (cursor.peek() == '-' || cursor.peek() == '+') && is_digit(cursor.peek(1))) {
    cursor.take();
    cursor.take_while(is_of_number);
  }
  const std::string_view text = cursor.text().substr(digits_at, cursor.at() - digits_at);
  const std::optional<Value> value = unsigned_number(text);
  if (!value) {
    cursor.fail_at(
        begin,
        fmt::format("the number {}", cursor.text().substr(begin, std::min<std::size_t>(cursor.at() - begin, 40))),
        "an integer, or a number within the range of a double, such as 12, -1.5e3, 0x1f or 3/2");
  }
  return is_negative ? negated(*value) : *value;
}

}  // namespace ordeal::checker
