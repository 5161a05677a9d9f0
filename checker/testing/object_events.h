// For tests: a history of one object, an event a line.
//
//   history_of("s", {{0, call, "add", 1}, {0, ok, "add", 1}, {1, call, "read", {}}, {1, ok, "read", List{1}}})

#pragma once

#include <optional>
#include <string>
#include <vector>

#include "checker/event.h"

namespace ordeal::checker {

inline constexpr EventType call = EventType::invoke, ok = EventType::ok, fail = EventType::fail, info = EventType::info;

struct Line {
  Process process;
  EventType type;
  const char* f;
  Value value;
};

inline History history_of(const std::optional<std::string>& key, const std::vector<Line>& lines) {
  History history;
  for (const Line& line : lines) {
    history.push_back({.index = history.size(),
                       .process = line.process,
                       .type = line.type,
                       .f = line.f,
                       .key = key,
                       .value = line.value});
  }
  return history;
}

inline History history_of(const std::vector<Line>& lines) {
  return history_of(std::nullopt, lines);
}

}  // namespace ordeal::checker
