// Describes what a server does as the JSON lines of docs/reference/raft-events.md. Pure; one thread.
//
// Events wait until the writes before them are durable, as the messages in Effects do. Only a leader's own decisions
// are printed at once, since they do not depend on its disk.

#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <string>
#include <vector>

#include "target-raftd/raft/raft.h"

namespace raftd::raft {

class EventReporter {
 public:
  using Print = std::function<void(const std::string& line)>;

  explicit EventReporter(Print print = {}) : print_(std::move(print)) {}  // without `print`, it does nothing

  void started(const Persisted& found, std::uint64_t state_hash);  // before Raft can reject what was found
  void recovered(const Raft& raft);
  void took(const Raft& raft, const Effects& effects);  // directly after take_effects()
  void writes(std::uint64_t job);                       // the job stores the last effects
  void written(std::uint64_t job);                      // all jobs up to this one are durable; call it before sending
  void applied(LogPosition position, std::uint64_t state_hash);

 private:
  struct Waiting {
    std::uint64_t job = 0;
    std::vector<std::string> lines{};
  };

  void print_in_order(std::string line);
  void report_configuration(const Configuration& configuration);
  void report_votes(const Effects& effects, NodeId self);
  void report_entries(const Effects& effects);

  Print print_;
  std::deque<Waiting> waiting_;
  Status before_;
  std::vector<NodeId> voters_;
};

}  // namespace raftd::raft
