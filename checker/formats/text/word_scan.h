// Looks at eight bytes of a text at once, loaded as one little-endian word.  Pure; any thread.
//
// Each function looks for the first byte of another kind. The arithmetic may disturb the bytes after it by a carry or
// borrow, which therefore does not matter:
//
//   "1234567,"   digits_at_front() is 7, and eight_digits(word << 8) is 1234567
//   "k17\",..."  plain_at_front() is 3

#pragma once

#include <bit>
#include <cstdint>
#include <cstring>

namespace ordeal::checker {

static_assert(std::endian::native == std::endian::little, "the words of a text are read as little-endian numbers");

inline std::uint64_t word_at(const char* text) {
  std::uint64_t word;
  std::memcpy(&word, text, sizeof word);
  return word;
}

constexpr std::uint64_t in_each_byte(unsigned byte) {
  return 0x0101010101010101ULL * byte;
}

// The number of bytes before the first one whose high bit is set.
constexpr unsigned bytes_before(std::uint64_t high_bits) {
  return static_cast<unsigned>(std::countr_zero(high_bits)) / 8;
}

// 0 to 8. Xor with '0' turns a digit into 0 to 9; adding 0x76 sets the high bit of any larger value.
constexpr unsigned digits_at_front(std::uint64_t word) {
  const std::uint64_t distance = word ^ in_each_byte('0');
  return bytes_before(((distance + in_each_byte(0x76)) | distance) & in_each_byte(0x80));
}

// The value of eight digits: first pairs, then fours, then all. Zero bytes in front count as zeros.
constexpr std::uint64_t eight_digits(std::uint64_t word) {
  word &= in_each_byte(0x0f);
  word = (word * 10 + (word >> 8)) & 0x00ff00ff00ff00ffULL;
  word = (word * 100 + (word >> 16)) & 0x0000ffff0000ffffULL;
  return (word * 10000 + (word >> 32)) & 0xffffffffULL;
}

// The number of bytes before the first that ends a string or needs a closer look: a double quote, a backslash, or a
// control character. 0 to 8.
constexpr unsigned plain_at_front(std::uint64_t word) {
  const std::uint64_t quote = word ^ in_each_byte('"'), backslash = word ^ in_each_byte('\\');
  const std::uint64_t special = ((quote - in_each_byte(1)) & ~quote) | ((backslash - in_each_byte(1)) & ~backslash) |
                                ((word - in_each_byte(0x20)) & ~word);
  return bytes_before(special & in_each_byte(0x80));
}

// Keeps the first `bytes` (0 to 7) of the word and clears the others.
constexpr std::uint64_t front_of(std::uint64_t word, unsigned bytes) {
  return word & ((std::uint64_t{1} << 8 * bytes) - 1);
}

inline constexpr std::uint64_t powers_of_ten[] = {1,       10,        100,        1000,       10'000,
                                                  100'000, 1'000'000, 10'000'000, 100'000'000};

// Reads up to 18 digits without a leading zero, so that neither 64 bits nor an Atom can overflow. nullptr: anything
// else.
inline const char* scan_digits(const char* at, std::uint64_t& number) {
  std::uint64_t word = word_at(at);
  unsigned digits = digits_at_front(word);
  // Combined with | instead of ||, since the number of digits is unpredictable and a branch on it would be slow.
  if ((digits == 0) | ((digits > 1) & (*at == '0'))) return nullptr;
  number = eight_digits(word << (64 - 8 * digits));
  if (digits < 8) return at + digits;
  at += 8;
  word = word_at(at);
  digits = digits_at_front(word);
  if (digits == 0) return at;
  number = number * powers_of_ten[digits] + eight_digits(word << (64 - 8 * digits));
  if (digits < 8) return at + digits;
  at += 8;
  word = word_at(at);
  digits = digits_at_front(word);
  if (digits == 0) return at;
  if (digits > 2) return nullptr;
  number = number * powers_of_ten[digits] + eight_digits(word << (64 - 8 * digits));
  return at + digits;
}

}  // namespace ordeal::checker
