// The outcome of reading a history, so that two ways of reading can be compared. Pure; any thread.

#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "checker/event.h"
#include "checker/formats/history_reader.h"
#include "checker/formats/history_stream.h"
#include "checker/formats/history_writer.h"

namespace ordeal::checker {

struct Outcome {
  History events;
  std::vector<std::string> warnings;
  std::string error;  // the text of the FormatError; then the other fields do not count
};

// Compares the bytes of the events, so that a NaN equals itself.
bool same(const Outcome& one, const Outcome& other);

Outcome all_events(const HistoryFile& file);
Outcome all_events(HistoryStream& stream);

// The events as a check sees them: without times, nodes, the nemesis, and errors other than "mismatch".
Outcome compact_events(HistoryStream& stream);
Outcome reduced(Outcome outcome);

std::string written(const History& events, WrittenFormat format);

// `read()` returns an Outcome or throws FormatError.
template <typename Read>
Outcome outcome_of(const Read& read) {
  try {
    return read();
  } catch (const FormatError& error) {
    return {{}, {}, error.what()};
  }
}

// Kills the process; that tells a fuzzer that something is wrong.
inline void expect(bool holds) {
  if (!holds) __builtin_trap();
}

// Reads `text` as a whole and in pieces, writes the history in every format, and reads that again.
void expect_same_in_every_format(std::string_view text);

}  // namespace ordeal::checker
