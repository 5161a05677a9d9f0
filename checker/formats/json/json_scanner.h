// Parses the usual lines of a history straight into CompactEvents, without allocation. Not thread-safe.
//
//   {"index":13,"time":1253100400,"process":3,"type":"ok","f":"write","key":"7","value":41,"node":"n2","error":"x"}\n
//   {"type": "ok", "process": 3, "f": "cas", "key": 7, "value": [41, 42]}\r\n
//
// Accepts these fields and irrelevant ones (event_fields.h) in any order, with at most one space after a colon or
// comma. Strings must have no escapes, and values must be integers, null, strings, or for a cas a list of two of these.
// It refuses every other line, valid or not, and the caller then uses the parser of json_lines.h. So the scanner
// reports no errors. It reads what it accepts as that parser does; a test and a fuzzer compare the two.

#pragma once

#include <array>
#include <chrono>
#include <cstdint>
#include <string_view>
#include <utility>

#include "checker/compact_event.h"
#include "checker/formats/history_reader.h"
#include "checker/formats/json/foreign_time.h"

namespace ordeal::checker {

class JsonScanner {
 public:
  // Adds new words to `vocabulary`, which must outlive the scanner.
  explicit JsonScanner(Vocabulary& vocabulary, IgnoredFields ignored = {}, ForeignTime time = {})
      : vocabulary_(vocabulary), ignored_(std::move(ignored)), time_(std::move(time)) {}

  // Parses the line at `at` and returns where the next one begins; nullptr: refused, and `event` is undefined. A zero
  // byte must end the text, and PieceReader::padding bytes from there on must be readable.
  const char* scan(const char* at, CompactEvent& event);

  // Like scan(), but fills a default-constructed Event and leaves the vocabulary alone.
  const char* scan_in_full(const char* at, Event& event) const;

  // Views of a line. That of a missing field is null.
  struct Texts {
    std::string_view f, key, node, error;
    std::chrono::nanoseconds time{0};
  };
  const Texts& last() const { return last_; }  // of the line that scan() has just accepted

 private:
  // Remembers the numbers of short words. A word of at most seven bytes fits into an integer, which is hash and key.
  template <typename Number>
  class Cache {
   public:
    Number number_of(std::string_view text, const auto& look_up);

   private:
    struct Entry {
      std::uint64_t word = 0;  // 0 marks a free place: the empty word is never stored
      Number number = {};
    };
    std::array<Entry, 1024> entries_;
  };

  Vocabulary& vocabulary_;
  IgnoredFields ignored_;
  ForeignTime time_;
  Texts last_;
  Cache<KeyId> keys_;
  Cache<Atom> atoms_;
  Cache<Verb> verbs_;
};

}  // namespace ordeal::checker
