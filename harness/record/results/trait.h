// Something that a run did, in a form that other runs can share: a kind of log line, a change of status, a fault or a
// setting. Plain values; any thread.

#pragma once

#include <chrono>
#include <cstdint>
#include <string>

namespace ordeal::harness {

struct Trait {
  std::string text{};  // a log_template(), or the description of an event
  std::uint64_t times = 0;
  // The first occurrence. Only a log line has a `file`, a `line` and an `example`.
  std::chrono::nanoseconds time{0};
  std::string node{}, file{};
  std::uint64_t line = 0;
  std::string example{};
  // Of the passed runs that it was compared with: how many have it, and the most times that one has it.
  std::uint64_t passed_runs = 0, passed_times = 0;
};

// The text of every trait that is no log line begins with this, which no template does.
inline constexpr const char* event_trait_prefix = "- ";
inline bool is_log_template(const std::string& text) {
  return !text.starts_with(event_trait_prefix);
}

}  // namespace ordeal::harness
