// What simulated programs see of /proc and /sys. A file there is hidden unless it is known to be the same in every run,
// or has a fixed replacement. Only the supervisor's thread.

#pragma once

#include <string>

#include "simulator/supervisor/tasks.h"

namespace ordeal::simulator {

inline constexpr std::uint64_t memory_bytes = std::uint64_t{8} << 30;  // of every host

struct SystemFile {
  enum Kind : std::uint8_t { real, hidden, replaced, random };
  Kind kind;
  std::string content{};  // of a replaced file
};

SystemFile system_file(const std::string& path, Process& reader, Time now, const std::string& data_directory);

}  // namespace ordeal::simulator
