// The recurring parts of a history's lines, as far as they were seen.  Not thread-safe.
//
//   {"index":13,"time":1253100400,"process":3,"type":"ok","f":"write","key":"7","value":41,"node":"n2"}\n
//   |--------- front -----------------------| |--- middle -----------------|           |---- tail -----|
//
// A front stays the same while index and time keep their number of digits. There are few different middles, keys and
// tails, as long as there are few different errors. All parts are short, and found again by a hash of some bytes.

#pragma once

#include <array>
#include <cstddef>
#include <cstdint>

#include "checker/compact_event.h"
#include "checker/formats/text/word_scan.h"

namespace ordeal::checker {

struct JsonFastPathParts {
  // A text of up to 64 bytes. `largest` is the largest value of each byte, `smaller` how much less it may be: 0 for a
  // fixed character, 9 for a digit. A part that was not learned is all zeros, which no valid line matches.
  struct alignas(32) Part {
    static constexpr std::size_t longest = 64;
    std::array<unsigned char, longest> largest = {}, smaller = {};
    std::size_t length = 0;
    std::uint64_t meaning = 0;  // the bits that it contributes to last_word() of the event

    Part() = default;
    Part(const char* text, std::size_t size, std::uint64_t means);
    void allow_digits(std::size_t at, std::size_t digits, bool begin);
  };

  // A hash table by two words of the text. They should lie within the part, since what follows it varies.
  template <unsigned bits>
  class Parts {
   public:
    const Part& of(std::uint64_t one, std::uint64_t other) const { return parts_[place_of(one, other)]; }
    void put(std::uint64_t one, std::uint64_t other, const Part& part);

   private:
    std::size_t place_of(std::uint64_t one, std::uint64_t other) const {
      return (one * by_ + other * also_by_) >> (64 - bits);
    }
    std::array<Part, std::size_t{1} << bits> parts_ = {};
    std::uint64_t by_ = 0x9e3779b97f4a7c15ULL, also_by_ = 0xd1b54a32d192ed03ULL;
    unsigned changes_ = 0;  // how often the multipliers were changed
  };

  // A hash table by the key with its closing quote, up to seven bytes.
  class Keys {
   public:
    static constexpr std::size_t longest = 7;
    struct Key {
      std::uint64_t word = 1;  // as sized() makes it; 1 marks a free place
      KeyId number = no_key;
    };
    // Stores the length of the word in its last byte, which is free.
    static std::uint64_t sized(std::uint64_t word, std::ptrdiff_t size) {
      return word | static_cast<std::uint64_t>(size) << 56;
    }
    const Key& of(std::uint64_t word) const { return keys_[place_of(word)]; }
    void put(std::uint64_t word, std::ptrdiff_t size, KeyId number) {
      keys_[place_of(word)] = {sized(word, size), number};
    }

   private:
    // The multiplier was chosen so that no two of "0" to "998" share a place, and no two of "k0" to "k998".
    static std::size_t place_of(std::uint64_t word) { return word * 0xa8d0c971de5e805fULL >> 52; }
    std::array<Key, 4096> keys_ = {};
  };

  Part front;  // up to the process; its meaning is the value of the index without its last eight digits
  std::size_t index_digits = 0;  // the number of digits of the index in the front
  Parts<6> middles;              // from the process up to the key
  Keys keys;
  Parts<7> tails;  // from the comma after the key or value to the newline

  const Part& middle_at(const char* at) const { return middles.of(word_at(at + 9), word_at(at + 17)); }
  const Part& tail_at(const char* at, const char* next_line) const {
    return tails.of(word_at(at + 6), word_at(next_line - 8));
  }

  // Learns the parts of a line that JsonScanner has read as `event`. Skips parts that the line lacks or that are too
  // long.
  void learn(const char* line, const CompactEvent& event);

 private:
  void learn_front(const char* line, const char* process);
  const char* learn_middle(const char* at, const CompactEvent& event);
  void learn_tail(const char* at, const CompactEvent& event);
};

}  // namespace ordeal::checker
