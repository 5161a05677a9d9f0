// Decodes several varints of binary_format.h at once, from eight bytes of the file that were loaded as one
// little-endian word.  Pure; any thread.
//
//   85 01 0a 07     a number of two bytes and two of one byte; the first byte of the file is the lowest of the word
//
// The last byte of each number has no high bit. The bytes between two such ends are one number: drop their high bits
// and join the remaining seven bits of each.

#pragma once

#include <array>
#include <bit>
#include <cstdint>

#include "checker/formats/text/word_scan.h"

namespace ordeal::checker::binary {

// Joins the low seven bits of each of the eight bytes into one number; the high bits must be zero.
constexpr std::uint64_t joined(std::uint64_t bits) {
  bits = (bits & 0x007f007f007f007fULL) | (bits & 0x7f007f007f007f00ULL) >> 1;
  bits = (bits & 0x00003fff00003fffULL) | (bits & 0x3fff00003fff0000ULL) >> 2;
  return (bits & 0x0fffffffULL) | (bits & 0x0fffffff00000000ULL) >> 4;
}

// A mask of all bits up to and including the lowest one that is set; all bits for 0.
constexpr std::uint64_t up_to(std::uint64_t bits) {
  return bits ^ (bits - 1);
}

constexpr std::uint64_t all_if(bool condition) {
  return std::uint64_t{0} - std::uint64_t{condition};
}

inline constexpr unsigned most_numbers = 3;  // that `Lengths` can count after the first one
inline constexpr std::uint64_t ends_behind_first = in_each_byte(0x80) - 0x80;

// How many bytes the first number and a given count of numbers after it take; 0: more than the word holds. The index
// has a bit for each of the seven bytes after the first, lowest first: set if the byte ends a number.
using Lengths = std::array<std::uint8_t, 128>;
constexpr Lengths lengths_of(unsigned numbers) {
  Lengths lengths = {};
  for (unsigned ends = 0; ends < lengths.size(); ++ends) {
    unsigned left = numbers;
    for (unsigned byte = 0; byte < 7 && left > 0; ++byte) {
      left -= ends >> byte & 1;
      if (left == 0) lengths[ends] = static_cast<std::uint8_t>(byte + 2);
    }
  }
  return lengths;
}
inline constexpr Lengths lengths_of_nothing = {};  // also where the count does not matter
inline constexpr std::array<Lengths, most_numbers + 1> all_lengths = {lengths_of(0), lengths_of(1), lengths_of(2),
                                                                      lengths_of(3)};

// Two ways to pick numbers out of a word. `of` gives the number in the bits of `word` under `mask`, which covers the
// low seven bits of neighbouring bytes, or nothing. `length` looks up in `lengths` how long the event in `word` is.
struct NumberByShifts {
  static std::uint64_t of(std::uint64_t word, std::uint64_t mask) {
    constexpr std::uint64_t top = std::uint64_t{1} << 63;
    return joined((word & mask) >> (std::countr_zero(mask | top) & 56));
  }
  static std::uint64_t length(std::uint64_t word, const Lengths& lengths) {
    return lengths[((~word & ends_behind_first) >> 8) * 0x0004081020408100ULL >> 57];
  }
};

#if defined(__x86_64__)
// Uses the instruction pext: `ordeal check` of 10^6 operations takes 0.07 s of processor time with it, 0.10 s without.
struct NumberByPext {
  static std::uint64_t of(std::uint64_t word, std::uint64_t mask) {
    std::uint64_t number = 0;
    asm("pext %2, %1, %0" : "=r"(number) : "r"(word), "r"(mask));
    return number;
  }
  static std::uint64_t length(std::uint64_t word, const Lengths& lengths) {
    return lengths[of(~word, ends_behind_first)];
  }
};

// Whether the processor has a fast pext; AMD's first two Zen generations emulate it slowly.
inline bool has_pext() {
  static const bool has = __builtin_cpu_supports("bmi") != 0 && __builtin_cpu_supports("bmi2") != 0 &&
                          __builtin_cpu_is("znver1") == 0 && __builtin_cpu_is("znver2") == 0;
  return has;
}
#else
constexpr bool has_pext() {
  return false;
}
#endif

}  // namespace ordeal::checker::binary
