// A line that a node wrote to its log, as the reports show it. Plain values; any thread.

#pragma once

#include <chrono>
#include <cstdint>
#include <string>

namespace ordeal::harness {

struct LogLine {
  std::chrono::nanoseconds time{0};  // on the history's clock; a line without a time has that of the line before
  std::string node;                  // "n1"
  std::string file;                  // in the node's folder: "stderr.log"
  std::uint64_t number = 0;          // from 1
  std::string text;                  // printable; without the time if the line begins with it
  bool by_harness = false;           // ordeal wrote it: when it started the node, and how that ended

  bool operator==(const LogLine&) const = default;
};

}  // namespace ordeal::harness
