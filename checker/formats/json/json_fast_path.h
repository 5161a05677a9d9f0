// The fast path of JSON Lines, for lines that consist of parts that were seen before (JsonFastPathParts) and of
// numbers. That is nearly every line of a history. Compares 32 bytes at once, without a branch on their content.  Not
// thread-safe.
//
//   {"index":13,"time":1253100400,"process":3,"type":"ok","f":"write","key":"7","value":41,"node":"n2"}\n
//
// Between the known parts stand the process and the value: a whole number from 0, two of them for a cas, or none. Only
// lines that JsonScanner accepted teach it new parts, so it reads a line exactly as JsonScanner does; all others it
// refuses. On a processor without the instructions it refuses every line.

#pragma once

#include <cstddef>
#include <span>

#include "checker/formats/json/json_fast_path_parts.h"

namespace ordeal::checker {

class JsonFastPath {
 public:
  // It may read this many bytes from the start of a line, whatever they contain.
  static constexpr std::size_t reach = 256;

  // Whether this processor has the instructions.
  static bool possible();

  // Reads lines into the front of `out` until one is refused. Returns their number and moves `at` past them. The text
  // must end with a zero byte, with `reach` readable bytes from there on. `ends`, if given, receives the end of each
  // line.
  std::size_t take(const char*& at, std::span<CompactEvent> out, const char** ends = nullptr);

  // Learns the line at which take() stopped, which JsonScanner has read as `event`. At other times it does nothing.
  void learn(const char* line, const CompactEvent& event);

 private:
  JsonFastPathParts parts_;
  bool stopped_ = false;    // take() stopped at a line that has not been learned yet
  std::size_t debt_ = 0;    // the cost of the lines at which it stopped, minus what the others saved
  unsigned let_alone_ = 0;  // calls of take() that were skipped while the debt was too high
};

}  // namespace ordeal::checker
