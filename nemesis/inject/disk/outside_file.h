// A node's use of a file outside its data directory, where no disk fault applies. Plain values; any thread.

#pragma once

#include <chrono>
#include <cstdint>
#include <string>

namespace ordeal::nemesis {

struct OutsideFile {
  enum class Use : std::uint8_t {
    written,    // or opened for writing
    left_over,  // like `written`, but it had contents from before the run
    read_back,  // the node read what it had written before a restart
  };

  std::string node{};
  std::string path{};  // absolute, or relative to the node's directory if it lies there
  Use use = Use::written;
  std::chrono::nanoseconds age{0};  // for `read_back`: the time since the last write before the restart
  bool operator==(const OutsideFile&) const = default;
};

}  // namespace ordeal::nemesis
