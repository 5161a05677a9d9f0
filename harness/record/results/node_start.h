// How a node was started. Plain values; any thread.

#pragma once

#include <chrono>
#include <map>
#include <string>

namespace ordeal::harness {

struct NodeStart {
  std::string node{};
  std::chrono::nanoseconds time{0};
  bool upgraded = false;                             // with the target's `upgrade` settings
  std::string version{};                             // empty: unknown
  std::string command{};                             // quoted for a shell
  std::map<std::string, std::string> environment{};  // what the target file sets
  std::map<std::string, std::string> files{};        // contents by path
  bool operator==(const NodeStart&) const = default;
};

}  // namespace ordeal::harness
