// Evaluates the files that nodes wrote outside their data directories, where no disk fault applies. Pure; one thread at
// a time.
//
// Such a file is state if a node wrote it after the load began and read it after a restart:
//
//   wal          written under load, read after a restart    state
//   server.log   never read                                  only named
//   server.conf  written before the load, or at each start   only named
//   server.pid   describes a process, not its data           only named

#pragma once

#include <chrono>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "checker/event.h"
#include "checker/verdict.h"

namespace ordeal::harness {

class OutsideFiles {
 public:
  void observe(const checker::Event& event);  // only the events of the harness matter

  // `not_exercised` if a disk fault targeted a node that keeps state outside its data directory. nullopt: no node was
  // seen to write there.
  std::optional<checker::Finding> finding() const;

 private:
  std::vector<std::string> warnings() const;

  std::optional<std::chrono::nanoseconds> load_began_;
  std::set<std::string> written_, left_over_;
  std::map<std::string, std::set<std::string>> state_;  // by node
  std::set<std::string> targeted_nodes_;
};

}  // namespace ordeal::harness
