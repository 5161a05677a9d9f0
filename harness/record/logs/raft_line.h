// Turns a line of a node's log into a Raft event. Pure; one thread.

#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "checker/raft/raft_event.h"
#include "harness/spec/target/raft_events_spec.h"

namespace ordeal::harness {

struct RaftLine {
  checker::RaftEvent event{};
  std::string error{};      // if the event is malformed
  bool may_be_cut = false;  // nothing shows that the node wrote the whole line
  std::string group{};      // if the node belongs to several
};

// Whether the line is an event in JSON, which is data for a check and no message for a person. Any thread.
bool is_raft_event(std::string_view line);

class RaftLineParser {
 public:
  explicit RaftLineParser(const std::vector<RaftLineRule>& rules);
  ~RaftLineParser();

  std::optional<RaftLine> parse(std::string_view line);  // nullopt: it is an ordinary line

 private:
  struct State;
  std::unique_ptr<State> state_;
};

}  // namespace ordeal::harness
