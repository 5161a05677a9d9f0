// Where the nodes of a target report Raft events. Plain values; any thread.

#pragma once

#include <string>
#include <vector>

namespace ordeal::harness {

struct RaftLineRule {
  std::string event{};
  std::string pattern{};  // its named groups are the fields of the event
  bool synced = false;
  bool operator==(const RaftLineRule&) const = default;
};

struct RaftEventsSpec {
  std::string log = "stdout";
  std::vector<RaftLineRule> lines{};
  bool operator==(const RaftEventsSpec&) const = default;
};

}  // namespace ordeal::harness
