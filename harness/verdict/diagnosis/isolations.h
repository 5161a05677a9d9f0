// When partitions kept a node from learning anything from a majority of the voters, even through other nodes. Pure; one
// thread.
//
//   n1 n2 | n3 n4 n5          n1 and n2 are isolated
//   n1 - n2 - n3 - n4 - n5    nobody is: n2 may pass on what the others have acknowledged

#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <string>
#include <utility>

#include "checker/event.h"
#include "nemesis/plan/links.h"

namespace ordeal::harness {

class Isolations {
 public:
  explicit Isolations(nemesis::Nodes voters) : nodes_(voters), voters_(std::move(voters)) {}

  void observe(const checker::Event& event);  // all events, in the order of the history
  // Call it after the last event: a partition starts to heal before that is recorded. False while the voters are
  // unknown.
  bool throughout(const std::string& node, std::chrono::nanoseconds from, std::chrono::nanoseconds to) const;

 private:
  bool is_isolated(const std::string& node) const;

  nemesis::Nodes nodes_, voters_;
  std::map<std::int64_t, nemesis::Grudge> partitions_;                       // the active ones, by id
  std::map<std::string, std::map<std::chrono::nanoseconds, bool>> changes_;  // whether a node is isolated from then on
};

}  // namespace ordeal::harness
