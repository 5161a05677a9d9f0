// Stops nodes, or one program of them, and lets them go on. One thread at a time (that of the nemesis).
//
// Paused is a property of the processes that were paused. They are resumed when the last pause that holds them ends:
//
//   pause 1, of the whole node     |-----------|        from here on only the sentinel stands still
//   pause 2, of its sentinel           |-----------|

#pragma once

#include <sys/types.h>

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "nemesis/inject/cluster.h"
#include "nemesis/inject/findings.h"
#include "nemesis/inject/process/starver.h"

namespace ordeal::nemesis {

class Pauses {
 public:
  using Program = std::optional<std::string>;  // nullopt: every process of the node

  Pauses(Cluster& cluster, Starver& starver) : cluster_(cluster), starver_(starver) {}

  void begin(std::uint64_t id, const Node& node, const Program& program, Findings& findings);
  void end(std::uint64_t id, const Node& node, Findings& findings);
  bool any(const Node& node) const;
  void forget(const Node& node, Findings& findings);  // its processes were killed or told to end
  void resume(const Node& node, const Program& program = std::nullopt) const;  // lets all of it run that no pause holds

 private:
  struct Stopped {
    std::size_t stopped = 0, running = 0;  // number of processes, as last seen
  };

  std::optional<std::uint64_t> holder_of(const Node& node, const Program& program) const;
  std::vector<pid_t> processes_of(const Node& node, const Program& program) const;
  std::vector<pid_t> free_processes_of(const Node& node, const Program& program) const;
  Stopped stop(const Node& node, const Program& program) const;

  Cluster& cluster_;
  Starver& starver_;
  std::map<Node, std::map<std::uint64_t, Program>> held_by_;  // which pauses hold what of a node
};

}  // namespace ordeal::nemesis
