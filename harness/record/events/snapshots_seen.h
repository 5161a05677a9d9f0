// Signs of snapshots in the status of nodes. A status does not show who made a snapshot: a log that begins beyond its
// former end was replaced by the leader's snapshot, or has grown and been compacted between two polls. Pure.
//
//   log of n2:  |----------|                  then       |---|
//               1         40                            90  95     n2 has a snapshot that covers 90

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
    installed,     // another node may have sent it
    started_from,  // the node read it when it started
    ahead,         // the node made it, of more than it knew to be committed
  };
  std::chrono::nanoseconds time{0};
  std::string node;
  std::int64_t upto = 0;  // the base of the log; the snapshot may cover more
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
