// Tells which points of a run are alike, and names each so that another run finds it again. Pure; one thread.
//
// The class of a point is its node, its name, and the name of that node's previous point. The round of a point counts
// how often its class has occurred:
//
//   point   write wal   sync wal   write wal   sync wal   write wal   rename meta
//   round   1           1          1           2          2           1
//
// A file operation is counted from a landmark: the last operation that its node did for the first time. "The second
// write to the log after the snapshot was synced" means the same in real time, and "the eighth write" does not. The
// landmark is part of the class, because an ordinary operation leaves an unusual state on disk after a rare one.

#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "nemesis/plan/event.h"

namespace ordeal::harness::generate {

struct ClassifiedPoint {
  nemesis::Event event;
  std::optional<nemesis::Event> landmark;
  std::string previous;  // the name of its node's previous point
  std::string context;   // its class without the node
  std::size_t round = 0;
};

class PointClassifier {
 public:
  explicit PointClassifier(nemesis::EventKind kind) : kind_(kind) {}

  // Call it for all points of that kind, in their order.
  ClassifiedPoint add(const std::string& node, const std::string& name, const std::string& sender = "");

 private:
  using SenderAndName = std::pair<std::string, std::string>;
  struct Past {
    std::string previous;
    std::set<std::string> names;
    std::optional<nemesis::Event> landmark;
    std::map<SenderAndName, std::int64_t> counts;  // since the landmark
    std::map<SenderAndName, std::size_t> rounds;
  };

  nemesis::EventKind kind_;
  std::map<std::string, Past> pasts_;  // by node
};

}  // namespace ordeal::harness::generate
