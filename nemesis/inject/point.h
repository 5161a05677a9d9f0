// A point is a moment at which one part of a node can be stopped: before a file operation, before a message arrives, or
// before a thread runs. Its name describes what happens there, so it also fits other runs. Any thread.

#pragma once

#include <functional>
#include <memory>
#include <string>

namespace ordeal::nemesis {

struct Point {
  std::string node;
  std::string name;      // "sync wal-#.log", "48 bytes" or "2 after futex"
  std::string sender{};  // of a message
  bool operator==(const Point&) const = default;
};

// Something waits until the last copy is destroyed.
using Hold = std::shared_ptr<void>;
inline Hold hold_until_released(std::function<void()> proceed) {
  return {nullptr, [action = std::move(proceed)](void*) { action(); }};
}

// It must be quick, and must drop its copy of the hold before the source of the point is destroyed.
using PointListener = std::function<void(const Point&, const Hold&)>;

}  // namespace ordeal::nemesis
