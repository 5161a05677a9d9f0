// Reads history.jsonl in pieces from its start, while a recorder may still be writing it. Its memory does not grow with
// the file. Also reads history.jsonl.zst, when nobody writes any more. One thread; the recorder may run in another
// thread or process.

#pragma once

#include <cstddef>
#include <filesystem>
#include <memory>
#include <optional>
#include <string>

#include "checker/event.h"
#include "checker/formats/byte_source.h"
#include "checker/formats/json/json_lines.h"
#include "harness/history/descriptor.h"

namespace ordeal::harness {

class HistoryTail {
 public:
  // Throws std::system_error, naming the file, if it cannot be opened or, later, read.
  explicit HistoryTail(std::filesystem::path file);

  // The events of the next complete lines, a few hundred KiB at a time; empty: no further line is complete yet. Valid
  // until the next call. Throws checker::FormatError, naming the line, if it is not one of ours.
  const checker::History& next();

  // Only when nobody writes any more and next() was empty. Tells about a last line that was cut short, as a killed
  // writer leaves it; nullopt: the file ends with a complete line. A last event that only lacks its newline is in
  // `events`.
  struct Cut {
    checker::History events;
    std::optional<std::string> warning;
  };
  Cut last_line() const;

  void rewind();

 private:
  bool read_more();

  const std::filesystem::path file_;
  const OwnedDescriptor descriptor_;
  const std::unique_ptr<checker::ByteSource> unpacked_;  // only for a compressed file
  std::string text_;                                     // read, but not all of it returned yet
  std::size_t given_ = 0;                                // how much of it belongs to the lines of `events_`
  checker::BeforePiece before_;                          // what was returned before
  checker::History events_;
};

}  // namespace ordeal::harness
