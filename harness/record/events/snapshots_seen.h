// The snapshots that nodes got or began with, as their status shows them: if a log begins beyond its former end, a
// snapshot has replaced it. Pure.
//
//   log of n2:  |----------|                  then       |---|
//               1         40                            90  95     n2 installed a snapshot up to 90

#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "checker/event.h"

namespace ordeal::harness {

struct SnapshotSeen {
  enum class How : std::uint8_t {
    installed,     // another node sent it
    started_from,  // the node read it when it started
    ahead,         // the node made it, of more than it knew to be committed
  };
  std::chrono::nanoseconds time{0};
  std::string node;
  std::int64_t upto = 0;  // the index of the last entry that it covers
  How how = How::installed;
  bool operator==(const SnapshotSeen&) const = default;
};

class SnapshotsSeen {
 public:
  void observe(const checker::Event& event);
  const std::vector<SnapshotSeen>& seen() const { return seen_; }

 private:
  struct Log {
    std::int64_t life = 0, begin = 0, end = 0;
  };
  std::map<std::string, Log> logs_;
  std::vector<SnapshotSeen> seen_;
};

}  // namespace ordeal::harness
