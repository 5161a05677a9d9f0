// A follower whose log goes on behind the end of its leader's. Pure; one thread.
//
//   leader     1 1 3          in term 3, all committed
//   follower   1 1 3 2 2      has committed as much: it took the leader's last entry, but kept conflicting ones
//
// A leader that has appended nothing in its term yet proves nothing: what follows its log may still be right.

#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "checker/event.h"

namespace ordeal::harness {

struct KeptEntries {
  std::chrono::nanoseconds time{0};
  std::string node, leader;
  std::int64_t end = 0, leader_end = 0;  // the indexes of their last entries
};

class KeptEntriesFinder {
 public:
  void observe(const checker::Event& event);  // ignores all but what nodes tell of themselves
  const std::optional<KeptEntries>& first() const { return first_; }

 private:
  struct Log {
    std::int64_t term = 0, commit = 0, end = 0;
  };
  std::map<std::string, Log> followers_;  // what a node told when it last did not lead
  std::optional<KeptEntries> first_;
};

std::string words_of(const KeptEntries& kept);

}  // namespace ordeal::harness
