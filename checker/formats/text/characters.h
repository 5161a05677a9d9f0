// Classes of ASCII characters. Unlike those of <cctype> they take any char, and do not depend on the locale.  Pure; any
// thread.

#pragma once

#include <string>
#include <string_view>

namespace ordeal::checker {

constexpr bool is_digit(char c) {
  return c >= '0' && c <= '9';
}
constexpr bool is_upper(char c) {
  return c >= 'A' && c <= 'Z';
}
constexpr bool is_letter(char c) {
  return (c >= 'a' && c <= 'z') || is_upper(c);
}
constexpr bool is_space(char c) {
  return c == ' ' || c == '\t' || c == '\r' || c == '\n';
}

inline std::string in_lower_case(std::string_view word) {
  std::string out(word);
  for (char& c : out) c = is_upper(c) ? static_cast<char>(c | 0x20) : c;
  return out;
}

}  // namespace ordeal::checker
