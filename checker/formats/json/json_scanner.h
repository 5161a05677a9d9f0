// Parses the lines that our own recorder writes straight into CompactEvents: without allocation, comparing whole words.
// Not thread-safe.
//
//   {"index":13,"time":1253100400,"process":3,"type":"ok","f":"write","key":"7","value":41,"node":"n2","error":"x"}\n
//
// Accepts exactly these fields in this order, of which the last four may be missing, without blanks. Strings must have
// no escapes, and values must be whole numbers, null, strings, or for a cas a list of two of these. It refuses every
// other line, valid or not, and the caller then uses the parser of json_lines.h. So the scanner reports no errors. What
// it accepts it reads as that parser does; a test and a fuzzer compare the two.

#pragma once

#include <array>
#include <chrono>
#include <cstdint>
#include <string_view>

#include "checker/compact_event.h"

namespace ordeal::checker {

class JsonScanner {
 public:
  // Adds new words to `vocabulary`, which must outlive the scanner.
  explicit JsonScanner(Vocabulary& vocabulary) : vocabulary_(vocabulary) {}

  // Parses the line at `at` and returns where the next one begins; nullptr: refused, and `event` is undefined. A zero
  // byte must end the text, and PieceReader::padding bytes from there on must be readable.
  const char* scan(const char* at, CompactEvent& event);

  // Like scan(), but fills a default-constructed Event and needs no vocabulary. Also rejects every cas.
  static const char* scan_in_full(const char* at, Event& event);

  // The fields that a CompactEvent lacks, of the line that scan() has just accepted.
  std::chrono::nanoseconds time() const { return time_; }
  static std::string_view error_in(std::string_view line);

 private:
  // Remembers the numbers of short words. A word of at most seven bytes fits into an integer, which is hash and key.
  template <typename Number>
  class Cache {
   public:
    Number* find(std::uint64_t word) {
      Entry& entry = entries_[word * 0x9e3779b97f4a7c15ULL >> 54];
      return entry.word == word && word != 0 ? &entry.number : nullptr;
    }
    void put(std::uint64_t word, Number number) { entries_[word * 0x9e3779b97f4a7c15ULL >> 54] = {word, number}; }

   private:
    struct Entry {
      std::uint64_t word = 0;  // 0 marks a free place: the empty word is never looked up
      Number number = {};
    };
    std::array<Entry, 1024> entries_;
  };

  const char* scan_f(const char* at, Verb& f);
  const char* scan_key(const char* at, KeyId& key);
  const char* scan_value(const char* at, CompactEvent& event);
  const char* scan_scalar(const char* at, Atom& atom);
  const char* scan_text(const char* at, Atom& atom);

  Vocabulary& vocabulary_;
  std::chrono::nanoseconds time_{0};
  Cache<KeyId> keys_;
  Cache<Atom> texts_;
  Cache<Verb> verbs_;
};

}  // namespace ordeal::checker
