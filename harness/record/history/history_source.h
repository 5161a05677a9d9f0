// Reads a run's history.jsonl or history.jsonl.zst, in memory that does not grow with the file. One thread; the
// recorder may still be writing.

#pragma once

#include <filesystem>
#include <functional>
#include <memory>

#include "checker/formats/json/json_lines_stream.h"
#include "harness/record/directory/run_directory.h"
#include "harness/record/history/open_bytes.h"

namespace ordeal::harness {

struct RunHistory {
  // Throws std::system_error if the file cannot be opened.
  explicit RunHistory(const std::filesystem::path& file) : bytes(open_bytes(file)), events(*bytes, file) {}

  std::unique_ptr<checker::ByteSource> bytes;
  checker::JsonLinesStream events;
};

inline void for_each_event(const std::filesystem::path& file, const std::function<void(const checker::Event&)>& visit) {
  RunHistory(file).events.for_all(visit);
}

// For reports: the run's history, followed by the operations of its test commands.
inline void for_each_event(const RunDirectory& run, const std::function<void(const checker::Event&)>& visit) {
  for_each_event(run.history(), visit);
  if (exists(run.operations())) for_each_event(run.operations(), visit);
}

}  // namespace ordeal::harness
