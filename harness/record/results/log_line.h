// A line that a node wrote to its log, as the reports show it. Plain values; any thread.

#pragma once

#include <chrono>
#include <cstdint>
#include <string>

namespace ordeal::harness {

struct LogLine {
  enum class Topic : std::uint8_t {
    failure,  // the cause of a crash, or a log alarm
    harness,  // ordeal wrote it: when it started the node, and how that ended
    role,     // the node won an election, stepped down, ...
    election,
    error,
    warning,
    other,
    startup
  };

  std::chrono::nanoseconds earliest{0}, time{0};  // on the history's clock; equal if the line has a timestamp
  std::string node{};                             // "n1"
  std::string file{};                             // in the node's directory: "stderr.log"
  std::uint64_t number = 0;                       // from 1
  std::string text{};                             // printable; without the time if the line begins with it
  Topic topic = Topic::other;
  std::uint64_t repeats = 0;  // later lines that differ only in numbers
  std::chrono::nanoseconds repeated_until{0};

  bool operator==(const LogLine&) const = default;
};

}  // namespace ordeal::harness
